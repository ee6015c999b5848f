import { describe, expect, it } from 'vitest'
import { formatDirectory } from '../../../../src/broker/format.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { METADATA_PARTITION } from '../../../../src/protocol/constants.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { type Uuid, ZERO_UUID } from '../../../../src/protocol/uuid.ts'

const clusterId = 'c2ltdWxhdGVkLWNsdXN0ZQ'
const listenersOf = (id: number, port = 9093) => [{ name: 'CONTROLLER', host: `node-${id}`, port }]

/** Three nodes, whose snapshots are taken after `snapshotBytes`. */
class Quorum extends BrokerCluster {
  static async of(voters: readonly number[], settingsOf = (_id: number) => ({}), snapshotBytes = 500): Promise<Quorum> {
    const settings = {
      'controller.quorum.voters': '',
      'controller.quorum.bootstrap.servers': 'node-1:9093,node-2:9093,node-3:9093',
      'metadata.log.max.record.bytes.between.snapshots': String(snapshotBytes),
    }
    const quorum = new Quorum({ settings, settingsOf, counters: true })
    const initialVoters = voters.map((id) => ({
      voterId: id,
      voterDirectoryId: topicIdOf(id),
      endpoints: listenersOf(id),
    }))
    for (const nodeId of voters) {
      const world = quorum.machines.node(nodeId).startProcess()
      quorum.machines.loop.mark()
      await quorum.run(formatDirectory(world, { nodeId, clusterId, initialVoters }))
      quorum.end(nodeId, 'powerLoss')
    }
    await quorum.restart(1, 2, 3)
    return quorum
  }

  async describe(via = 1) {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const response = await this.ask(via, apis.describeQuorum, { topics })
    const { leaderId, currentVoters, observers } = response.topics[0]!.partitions[0]!
    const byId = (all: typeof observers) => new Map(all.map((one) => [one.replicaId, one.replicaDirectoryId]))
    return { leaderId, voters: byId(currentVoters), observers: byId(observers), nodes: response.nodes }
  }

  async add(voterId: number, voterDirectoryId: Uuid, more = {}): Promise<string> {
    const body = { clusterId, timeoutMs: 1000, voterId, voterDirectoryId, listeners: listenersOf(voterId), ...more }
    return errorName((await this.ask(2, apis.addRaftVoter, body)).errorCode)
  }

  async remove(voterId: number, voterDirectoryId: Uuid, via = 2): Promise<string> {
    return errorName((await this.ask(via, apis.removeRaftVoter, { clusterId, voterId, voterDirectoryId })).errorCode)
  }
}

it('a standalone controller hands the quorum to two others, which keep it after a crash', async () => {
  const quorum = await Quorum.of([1])
  for (const observer of (await quorum.describe()).observers) expect(await quorum.add(...observer)).toBe('NONE')
  expect(await quorum.remove(1, topicIdOf(1))).toBe('NONE')
  await quorum.create('orders', 2)
  expect((await quorum.describe()).leaderId).not.toBe(1)
  for (const id of quorum.ids) quorum.end(id, 'kill')
  await quorum.restart(2, 3)
  expect([...(await quorum.describe(2)).voters.keys()]).toEqual([2, 3])
})

it('invalid changes are refused with the codes of Kafka', async () => {
  const quorum = await Quorum.of([1])
  const second = (await quorum.describe()).observers.get(2)!
  expect(await quorum.add(1, second)).toBe('DUPLICATE_VOTER')
  expect(await quorum.add(2, topicIdOf(9))).toBe('REQUEST_TIMED_OUT')
  expect(await quorum.add(2, second, { listeners: listenersOf(2, 9999) })).toBe('REQUEST_TIMED_OUT')
  expect(await quorum.add(2, second, { listeners: [] })).toBe('INVALID_REQUEST')
  expect(await quorum.add(2, ZERO_UUID)).toBe('INVALID_REQUEST')
  expect(await quorum.add(2, second, { clusterId: 'other' })).toBe('INCONSISTENT_CLUSTER_ID')
  expect(await quorum.remove(2, second)).toBe('VOTER_NOT_FOUND')
  expect(await quorum.remove(1, topicIdOf(1))).toBe('VOTER_NOT_FOUND')
  expect([...(await quorum.describe()).voters.keys()]).toEqual([1])
})

it.each(['disk', 'metadata log'])('a voter that has lost its %s is an observer until it is replaced', async (lost) => {
  const quorum = await Quorum.of([1, 2, 3])
  await quorum.run(quorum.broker(3).stop())
  quorum.end(3, 'kill')
  const machine = quorum.machines.node(3)
  if (lost === 'disk') machine.disk.wipe()
  else {
    const { disk } = machine.startProcess()
    for (const { name } of disk.list(METADATA_PARTITION)) disk.remove(`${METADATA_PARTITION}/${name}`)
    machine.kill()
  }
  await quorum.restart(3)
  const { voters, observers } = await quorum.describe()
  expect(voters.get(3)).toBe(topicIdOf(3))
  expect(await quorum.remove(3, topicIdOf(3))).toBe('NONE')
  expect(await quorum.add(3, observers.get(3)!)).toBe('NONE')
  quorum.end(1, 'kill')
  await quorum.pass(3000)
  expect((await quorum.describe(2)).voters.get(3)).toBe(observers.get(3))
})

it('a leader that crashes with its own uncommitted removal is elected once more, to commit it', async () => {
  const quorum = await Quorum.of([1])
  await quorum.add(3, (await quorum.describe()).observers.get(3)!)
  quorum.end(3, 'kill')
  expect(await quorum.remove(1, topicIdOf(1))).toBe('NOT_LEADER_OR_FOLLOWER')
  quorum.end(1, 'kill')
  await quorum.restart(1, 3)
  const { leaderId, voters } = await quorum.describe()
  expect([leaderId, ...voters.keys()]).toEqual([3, 3])
})

it('an uncommitted voter set is in effect until it is truncated', async () => {
  const quorum = await Quorum.of([1, 2, 3], undefined, 1_000_000)
  const { leaderId } = await quorum.describe()
  const followers = quorum.ids.filter((id) => id !== leaderId)
  const votersAtLeader = () => quorum.broker(leaderId).monitored!.quorum.voterSet.voters
  for (const id of followers) quorum.end(id, 'kill')
  await quorum.ask(leaderId, apis.removeRaftVoter, {
    clusterId,
    voterId: leaderId,
    voterDirectoryId: topicIdOf(leaderId),
  })
  expect(votersAtLeader()).toEqual(followers)
  quorum.end(leaderId, 'kill')
  await quorum.restart(...followers)
  await quorum.restart(leaderId)
  expect(votersAtLeader()).toEqual([1, 2, 3])
})

it('a voter that cannot read an index of its metadata log after a crash rebuilds it, and keeps running', async () => {
  const quorum = await Quorum.of([1, 2, 3], () => ({ 'metadata.max.idle.interval.ms': '10' }), 1_000_000)
  // An index gets its first entry after 4 kB.
  await quorum.pass(1500)
  quorum.end(3, 'kill')
  const { disk } = quorum.machines.node(3)
  disk.injector = ({ kind, path }) => {
    if (kind !== 'read' || !path.startsWith(METADATA_PARTITION) || !path.endsWith('.timeindex')) return undefined
    disk.injector = undefined
    return { kind: 'error' }
  }
  await quorum.restart(3)
  expect(disk.injector).toBeUndefined()
  await quorum.pass(1000)
  expect((await quorum.describe(3)).voters.size).toBe(3)
})

it('a voter that moves to another port updates its entry', async () => {
  let port = 9093
  const quorum = await Quorum.of([1, 2, 3], (id) => ({
    listeners: `PLAINTEXT://node-${id}:9092,CONTROLLER://node-${id}:${port}`,
  }))
  quorum.end(3, 'kill')
  port = 9094
  await quorum.restart(3)
  await quorum.pass(2000)
  expect((await quorum.describe()).nodes[2]).toEqual({ nodeId: 3, listeners: listenersOf(3, 9094) })
})

it('voters that advertise addresses at which they do not listen keep their entries', async () => {
  let isWrong = false
  const quorum = await Quorum.of([1, 2, 3], (id) => ({
    listeners: `PLAINTEXT://node-${id}:9092,CONTROLLER://node-${id}:9093`,
    'advertised.listeners': `PLAINTEXT://node-${id}:9092,CONTROLLER://node-${id}:${isWrong ? 9999 : 9093}`,
  }))
  const { leaderId, nodes } = await quorum.describe()
  const followers = quorum.ids.filter((id) => id !== leaderId)
  isWrong = true
  for (const id of followers) {
    quorum.end(id, 'kill')
    await quorum.restart(id)
  }
  await quorum.pass(3000)
  expect(await quorum.describe()).toMatchObject({ leaderId, nodes })
})

it('the unregistration of a voter lets no upgrade pass it', async () => {
  const quorum = await Quorum.of([1, 2, 3])
  const { leaderId } = await quorum.describe()
  const controllerId = leaderId === 3 ? 2 : 3
  const upgrade = async (feature: string, maxVersionLevel: number, upgradeType = 1) =>
    await quorum.ask(leaderId, apis.updateFeatures, { featureUpdates: [{ feature, maxVersionLevel, upgradeType }] })
  await quorum.pass(1000)
  expect([await upgrade('metadata.version', 33), await upgrade('group.version', 0, 2)]).toMatchObject([
    { errorCode: 0 },
    { errorCode: 0 },
  ])
  quorum.end(controllerId, 'kill')
  expect((await quorum.ask(leaderId, apis.unregisterController, { controllerId })).errorCode).toBe(0)
  expect((await upgrade('group.version', 1)).errorMessage).toContain(`controller ${controllerId} has not registered`)
  expect(await quorum.remove(controllerId, topicIdOf(controllerId), leaderId)).toBe('NONE')
  expect((await upgrade('group.version', 1)).errorCode).toBe(0)
})

it('a voter that has led and moved is called at its new address when only it can give a majority', async () => {
  const ports = new Map<number, number>()
  const quorum = await Quorum.of([1, 2, 3], (id) => ({
    listeners: `PLAINTEXT://node-${id}:9092,CONTROLLER://node-${id}:${ports.get(id) ?? 9093}`,
  }))
  const moved = (await quorum.describe()).leaderId
  quorum.end(moved, 'kill')
  await quorum.pass(3000)
  ports.set(moved, 9094)
  await quorum.restart(moved)
  await quorum.pass(2000)
  const successor = (await quorum.describe(moved)).leaderId
  for (const id of quorum.ids) if (id !== successor) quorum.end(id, 'kill')
  // The successor appends a record that the other lacks, so only it can win.
  await quorum.pass(3000)
  await quorum.restart(moved)
  expect((await quorum.describe(moved)).leaderId).toBe(successor)
})

describe('a controller whose settings name only itself', () => {
  const listeners = 'PLAINTEXT://node-1:9092,CONTROLLER://node-1:9093'
  const forms: Record<string, object> = {
    'as bootstrap server': { listeners, 'controller.quorum.bootstrap.servers': 'node-1:9093' },
    'as voter': { listeners, 'controller.quorum.voters': '1@node-1:9093' },
    'by default': { listeners, 'controller.quorum.bootstrap.servers': '' },
  }
  const leaders = (quorum: Quorum) =>
    quorum.events.filter(({ event }) => event.type === 'ControllerElected').map(({ node }) => node)

  /** Node 1 has founded a quorum of three, has fetched from another leader, and is down. */
  async function grown(settings: object): Promise<Quorum> {
    const quorum = await Quorum.of([1], (id) => (id === 1 ? settings : {}), 1_000_000)
    for (const observer of (await quorum.describe()).observers) await quorum.add(...observer)
    quorum.end(1, 'kill')
    await quorum.pass(3000)
    await quorum.restart(1)
    await quorum.run(quorum.broker(1).stop())
    quorum.end(1, 'kill')
    quorum.events.length = 0
    return quorum
  }

  function removeMetadata(quorum: Quorum, pattern: RegExp): void {
    const { disk } = quorum.machines.node(1).startProcess()
    for (const { name } of disk.list(METADATA_PARTITION))
      if (pattern.test(name)) disk.remove(`${METADATA_PARTITION}/${name}`)
    quorum.end(1, 'kill')
  }

  async function expectReplaceable(quorum: Quorum): Promise<void> {
    await quorum.until('node 1 has started', () => quorum.broker(1) !== undefined)
    expect(leaders(quorum)).not.toContain(1)
    const { observers } = await quorum.describe(2)
    expect(await quorum.remove(1, topicIdOf(1))).toBe('NONE')
    expect(await quorum.add(1, observers.get(1)!)).toBe('NONE')
  }

  it.each([
    ['as bootstrap server', /./],
    ['as bootstrap server', /^(?!.*checkpoint)/],
    ['as voter', /./],
    ['by default', /./],
  ])('%s waits for its quorum, however long, after the loss of the files %s', async (form, pattern) => {
    const quorum = await grown(forms[form]!)
    expect(quorum.lines.join('\n')).toContain('could start a second quorum')
    removeMetadata(quorum, pattern)
    for (const id of [2, 3]) quorum.end(id, 'kill')
    for (let start = 0; start < 2; start++) {
      quorum.end(1, 'kill')
      void quorum.launch(1)
      await quorum.pass(6000)
    }
    expect(leaders(quorum)).toEqual([])
    await quorum.restart(2, 3)
    await expectReplaceable(quorum)
  })

  it('joins the running quorum after the loss of its whole disk', async () => {
    const quorum = await grown(forms['as bootstrap server']!)
    quorum.machines.node(1).disk.wipe()
    void quorum.launch(1)
    await expectReplaceable(quorum)
  })

  it.each(Object.keys(forms))('%s starts a new cluster on an empty disk', async (form) => {
    const quorum = new Quorum({ brokers: 1, settings: { 'controller.quorum.voters': '', ...forms[form] } })
    await quorum.restart(1)
    expect(leaders(quorum)).toEqual([1])
  })
})

it('a static quorum becomes dynamic with kraft.version 1, and never static again', async () => {
  const quorum = new Quorum({})
  await quorum.restart(1, 2, 3)
  const update = async (maxVersionLevel: number, upgradeType: number, validateOnly = false) => {
    const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel, upgradeType }]
    return errorName((await quorum.ask(2, apis.updateFeatures, { featureUpdates, validateOnly })).errorCode)
  }
  expect(await update(1, 1, true)).toBe('NONE')
  expect(await quorum.remove(3, topicIdOf(3))).toBe('UNSUPPORTED_VERSION')
  expect(await update(1, 1)).toBe('NONE')
  expect(await update(0, 3)).toBe('INVALID_UPDATE_VERSION')
  expect(await quorum.remove(3, (await quorum.describe()).voters.get(3)!)).toBe('NONE')
  for (const id of quorum.ids) quorum.end(id, 'kill')
  await quorum.restart(1, 2, 3)
  expect([...(await quorum.describe()).voters.keys()]).toEqual([1, 2])
})
