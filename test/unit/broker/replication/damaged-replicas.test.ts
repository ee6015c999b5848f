import { describe, expect, it } from 'vitest'
import { CLEAN_SHUTDOWN_MARKER } from '../../../../src/broker/log/directory/file-names.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { batchOf, file, hex, logFile } from '../../../../src/properties/fixtures/log-fixture.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { LOST_DIRECTORY } from '../../../../src/protocol/uuid.ts'
import { everyNth } from '../../../support/amount.ts'

const RECORDS = 9
const BATCH_BYTES = 170

/** Three segments of three records on each of three replicas. */
async function withRecords(minInSync = '2') {
  const cluster = await BrokerCluster.start()
  const settings = { 'min.insync.replicas': minInSync, 'internal.segment.bytes': '600', 'index.interval.bytes': '0' }
  await cluster.create('orders', 3, settings)
  const { id: topicId, partitions } = cluster.broker(1).image.topic('orders')!
  const [victim, ...others] = partitions[0]!.replicas as [number, number, number]
  for (let sent = 0; sent < RECORDS; sent++) {
    const records = batchOf({ values: [String(sent).repeat(100)], timestamp: cluster.clientWorld.clock.wallMs() })
    const topicData = [{ topicId, partitionData: [{ index: 0, records }] }]
    await cluster.ask(victim, apis.produce, { acks: -1, timeoutMs: 9000, topicData })
  }
  await cluster.until('all know', () => cluster.ids.every((id) => cluster.partition(id)!.highWatermark === RECORDS))
  const diskOf = (id: number) => cluster.machines.node(id).disk
  const segmentsOf = (id: number) =>
    diskOf(id)
      .files()
      .filter((path) => /^orders-0\/.*\.log$/.test(path))
      .sort()
  const bytesOf = (id: number) =>
    segmentsOf(id)
      .map((path) => hex(diskOf(id).peek(path)))
      .join('')
  const whole = bytesOf(victim)
  const stateAt = (id: number) => cluster.broker(id).image.topic('orders')!.partitions[0]!
  return {
    cluster,
    victim,
    others,
    diskOf,
    stateAt,
    bytesOf,
    whole,
    /** The victim gives up its leadership last. */
    async stopAll() {
      for (const id of [...others, victim]) await cluster.run(cluster.broker(id).leave())
      await cluster.run(Promise.all(cluster.ids.map((id) => cluster.broker(id).stop())))
      for (const id of cluster.ids) cluster.end(id, 'kill')
    },
    remove(path: string, id = victim) {
      const { disk } = cluster.machines.node(id).startProcess()
      disk.remove(path)
      cluster.machines.node(id).kill()
    },
    async expectRepair() {
      const isOver = () => cluster.ids.every((id) => stateAt(id).isr.length === 3 && bytesOf(id) === whole)
      await cluster.until('all replicas are whole and in sync', isOver)
      const changes = cluster.events.filter(
        ({ node, event }) =>
          node !== victim &&
          'partition' in event &&
          event.partition === 'orders-0' &&
          /Truncated|LogBegun|StartMoved/.test(event.type),
      )
      expect(changes).toEqual([])
    },
    async fetchAt(id: number, fetchOffset: number) {
      const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 }] }]
      return (await cluster.ask(id, apis.fetch, { maxWaitMs: 0, minBytes: 0, topics })).responses[0]!.partitions[0]!
    },
  }
}

describe.each(['2', '1'])('with min.insync.replicas=%s, a replica that was the last to lead', (minInSync) => {
  it.each([
    ['the length of the last batch of a sealed segment', logFile(0), 2 * BATCH_BYTES + 9],
    ['the last record of the log', logFile(6), 3 * BATCH_BYTES - 5],
    ['its log start offset', 'log-start-offset-checkpoint', 13],
    ['its topic id', file('partition.metadata'), 30],
  ])('takes nothing from the others if a bit has flipped in %s', async (_where, path, position) => {
    const { cluster, victim, diskOf, stopAll, expectRepair } = await withRecords(minInSync)
    await stopAll()
    expect(diskOf(victim).rot(path, position, 2)).toBe(true)
    await cluster.restart(...cluster.ids)
    await expectRepair()
  })

  it.each([0, 3, 6])('takes nothing from the others if its segment %i is gone', async (base) => {
    const { cluster, remove, stopAll, expectRepair } = await withRecords(minInSync)
    await stopAll()
    remove(logFile(base))
    await cluster.restart(...cluster.ids)
    await expectRepair()
  })
})

it('a replica that is killed before its repair remembers the damage that a read has found in a flushed segment', async () => {
  const { cluster, diskOf, stateAt, stopAll, fetchAt, bytesOf, whole } = await withRecords()
  await stopAll()
  await cluster.restart(...cluster.ids)
  await cluster.until('all are in sync', () => cluster.ids.every((id) => stateAt(id).isr.length === 3))
  const { leader } = stateAt(1)
  diskOf(leader).rot(logFile(0), BATCH_BYTES + 100, 0)
  await fetchAt(leader, 1)
  await cluster.until('it is withdrawn', () => stateAt(leader).directories.includes(LOST_DIRECTORY))
  cluster.end(leader, 'kill')
  expect(bytesOf(leader)).toHaveLength(whole.length)
  await cluster.restart(leader)
  await cluster.until('it is in sync again', () => stateAt(leader).isr.includes(leader))
  expect(bytesOf(leader)).toBe(whole)
})

it('a replica that led last takes nothing from the others if all were killed', async () => {
  for (const damaged of [1, 2, 3]) {
    const { cluster, diskOf, stateAt } = await withRecords()
    for (const id of cluster.ids) cluster.end(id, 'kill')
    diskOf(damaged).rot(logFile(0), 100, 0)
    await cluster.restart(...cluster.ids)
    await cluster.until('all are in sync', () => stateAt(1).isr.length === 3)
    await cluster.pass(2000)
    const logs = cluster.ids.map((id) => cluster.partition(id)!.log)
    expect(logs.map(({ endOffset, damage }) => [endOffset, damage.from])).toEqual(Array(3).fill([RECORDS, undefined]))
  }
})

it('a leader that meets damage while it serves hands over, and its consumer retries', async () => {
  const { victim, others, diskOf, stateAt, fetchAt, expectRepair, cluster } = await withRecords()
  diskOf(victim).rot(logFile(3), 100, 0)
  expect((await fetchAt(victim, 3)).errorCode).toBe(errorCode.KAFKA_STORAGE_ERROR)
  await cluster.until('another leads', () => cluster.partition(others[0])!.isLeader)
  expect((await fetchAt(others[0], 3)).records).toHaveLength(BATCH_BYTES)
  await expectRepair()
  expect(stateAt(victim).directories).toEqual(
    stateAt(victim).replicas.map((id) => cluster.broker(1).image.broker(id)!.logDirs[0]),
  )
})

it('a replica that is killed during its repair cannot lead before it has caught up', async () => {
  const { victim, others, diskOf, stateAt, fetchAt, expectRepair, cluster } = await withRecords()
  diskOf(victim).rot(logFile(0), 100, 0)
  await fetchAt(victim, 0)
  await cluster.until('it has truncated', () => cluster.partition(victim)!.log.endOffset === 0)
  cluster.end(victim, 'kill')
  const { isr, eligibleLeaderReplicas } = stateAt(others[0])
  expect([...isr, ...eligibleLeaderReplicas]).not.toContain(victim)
  await cluster.restart(victim)
  await expectRepair()
})

it('a withdrawn replica without a leader returns to service once no other replica is eligible', async () => {
  const { cluster, victim, others, diskOf, remove, stopAll, stateAt } = await withRecords()
  const isWithdrawn = () => stateAt(victim).directories.includes(LOST_DIRECTORY)
  await stopAll()
  diskOf(victim).rot(logFile(6), 3 * BATCH_BYTES - 5, 2)
  remove(CLEAN_SHUTDOWN_MARKER, others[1])
  await cluster.restart(victim, others[0])
  await cluster.pass(3000)
  expect([stateAt(victim).leader, isWithdrawn()]).toEqual([-1, true])
  await cluster.restart(others[1])
  await cluster.until('it is in service, and one leads', () => !isWithdrawn() && stateAt(victim).leader >= 0)
})

describe('replicas that are damaged at different offsets', () => {
  /** The one that leads last lacks the last offset of a segment, and the others that of an earlier one. */
  async function withScatteredDamage() {
    const scene = await withRecords()
    const { cluster, victim, others, diskOf, bytesOf, stateAt, whole } = scene
    await scene.stopAll()
    for (const [id, base] of [
      [victim, 6],
      [others[0], 0],
      [others[1], 3],
    ] as const)
      for (const byte of [5, 6]) diskOf(id).rot(logFile(base), 3 * BATCH_BYTES - byte, 4)
    const keptBy = (id: number) =>
      diskOf(id)
        .files()
        .filter((path) => path.endsWith('.kept'))
    const isHealed = () =>
      cluster.ids.every((id) => stateAt(id).isr.length === 3 && bytesOf(id) === whole && keptBy(id).length === 0)
    return { keptBy, isHealed, ...scene }
  }

  it('repair each other, and delete what they have kept meanwhile', async () => {
    const { cluster, isHealed } = await withScatteredDamage()
    await cluster.restart(...cluster.ids)
    await cluster.until('all replicas are whole and in sync', isHealed)
  })

  it.each(
    everyNth(
      7,
      Array.from({ length: 42 }, (_, at) => [at % 2 ? 'kill' : 'powerLoss', at >> 1] as const),
    ),
  )('do so after a %s at disk operation %i of a repair', async (how, operations) => {
    const { cluster, others, diskOf, keptBy, isHealed } = await withScatteredDamage()
    const [id] = others
    let seen = 0
    diskOf(id).injector = () => {
      if (seen > 0 || keptBy(id).length > 0) seen++
    }
    await cluster.restart(...cluster.ids)
    await cluster.until('it has come that far', () => seen > 2 * operations)
    cluster.end(id, how)
    await cluster.restart(id)
    await cluster.until('all replicas are whole and in sync', isHealed)
  })

  it('keep their own copies, and log the problem once, if all lack the same batch', async () => {
    const { cluster, victim, others, diskOf, stopAll, whole } = await withRecords()
    await stopAll()
    for (const id of cluster.ids) diskOf(id).rot(logFile(3), 3 * BATCH_BYTES - 5, 4)
    await cluster.restart(...cluster.ids)
    await cluster.pass(20_000)
    expect(cluster.partition(victim)!.log.endOffset).toBe(RECORDS)
    for (const id of others) {
      expect(hex(diskOf(id).peek(`${logFile(6)}.9.kept`))).toBe(whole.slice(-6 * BATCH_BYTES))
      expect(cluster.lines.filter((line) => line.includes(`${id} error orders-0 cannot replicate`))).toHaveLength(1)
    }
  })
})

describe('a replica that has lost its whole log', () => {
  it('leaves the leadership to an eligible replica', async () => {
    const { cluster, remove, stopAll, expectRepair } = await withRecords()
    await stopAll()
    remove(file('partition.metadata'))
    await cluster.restart(...cluster.ids)
    await expectRepair()
  })

  it('does not lead even if it is the only candidate, and an unclean election then picks an intact one', async () => {
    const { cluster, victim, remove, stopAll, stateAt, expectRepair } = await withRecords('1')
    await stopAll()
    remove(file('partition.metadata'))
    await cluster.restart(...cluster.ids)
    await cluster.pass(3000)
    expect(stateAt(victim).leader).toBe(-1)
    expect(cluster.lines).toContainEqual(expect.stringContaining(`${victim} warn orders-0 has no leader`))
    const topicPartitions = [{ topic: 'orders', partitions: [0] }]
    await cluster.ask(victim, apis.electLeaders, { electionType: 1, topicPartitions, timeoutMs: 5000 })
    await expectRepair()
  })
})

it('a follower that must truncate committed records logs an error, and saves them', async () => {
  const { cluster, victim, others, diskOf, stopAll, whole } = await withRecords('1')
  await stopAll()
  for (const path of diskOf(victim)
    .files()
    .filter((each) => /^orders-0\/0+6\.|^recovery-point/.test(each))) {
    const { disk } = cluster.machines.node(victim).startProcess()
    disk.remove(path)
    cluster.machines.node(victim).kill()
  }
  await cluster.restart(...cluster.ids)
  await cluster.pass(3000)
  for (const id of others) {
    expect(cluster.lines).toContainEqual(
      expect.stringContaining(`${id} error orders-0 loses the committed records from offset 6 to 8`),
    )
    expect(hex(diskOf(id).peek(`${logFile(6)}.stray`))).toBe(whole.slice(-6 * BATCH_BYTES))
  }
})

it('a follower whose high watermark is out of date saves what its leader has lost after a kill of all', async () => {
  const { cluster, victim, others, diskOf, remove, stopAll, whole } = await withRecords('1')
  await stopAll()
  for (const id of cluster.ids)
    for (const path of diskOf(id)
      .files()
      .filter((each) => /offset-checkpoint$/.test(each)))
      remove(path, id)
  remove(logFile(6))
  await cluster.restart(...cluster.ids)
  await cluster.pass(3000)
  expect(cluster.partition(victim)!.log.endOffset).toBe(6)
  expect(
    others
      .filter((id) =>
        diskOf(id)
          .files()
          .includes(`${logFile(6)}.stray`),
      )
      .map((id) => hex(diskOf(id).peek(`${logFile(6)}.stray`))),
  ).toContain(whole.slice(-6 * BATCH_BYTES))
})

describe('damaged metadata', () => {
  const metadata = (name: string) => `__cluster_metadata-0/${name}`
  const segment = metadata('00000000000000000000.log')

  it.each([
    ['a record', segment, 200, /__cluster_metadata-0 is corrupt at offset/],
    ['a leader epoch', segment, 15, /__cluster_metadata-0 is corrupt at offset/],
    ['the vote', metadata('quorum-state'), '"leaderEpoch":', /quorum-state cannot be read/],
  ])('in %s keeps a controller from starting, each time, and stays as it is', async (_what, path, where, refusal) => {
    const { cluster, victim, diskOf, stopAll } = await withRecords()
    await stopAll()
    const disk = diskOf(victim)
    const position =
      typeof where === 'number' ? where : new TextDecoder().decode(disk.peek(path)).indexOf(where) + where.length
    disk.rot(path, position, 2)
    const damaged = hex(disk.peek(path))
    for (let starts = 0; starts < 2; starts++) {
      await expect(cluster.restart(victim)).rejects.toThrow(refusal)
      cluster.end(victim, 'kill')
    }
    expect(hex(disk.peek(path))).toBe(damaged)
  })

  it('whose end is missing keeps a controller from starting', async () => {
    const { cluster, victim, stopAll } = await withRecords()
    await stopAll()
    const opened = cluster.machines.node(victim).startProcess().disk.open(segment, { create: false })
    opened.truncate(opened.size >> 1)
    cluster.machines.node(victim).kill()
    await expect(cluster.restart(victim)).rejects.toThrow(/is corrupt at offset/)
  })
})
