import { beforeEach, describe, expect, it, vi } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { LogDirectory } from '../../../../src/broker/log/directory/log-directory.ts'
import { logRules } from '../../../../src/broker/log/rules.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { LogEffects } from '../../../../src/broker/quorum/log-effects.ts'
import { MetadataLog } from '../../../../src/broker/quorum/metadata-log.ts'
import { readQuorumState } from '../../../../src/broker/quorum/quorum-state.ts'
import type { Fetched, PeerAnswer, PeerRequest } from '../../../../src/broker/quorum/raft/raft-events.ts'
import { quorumRules } from '../../../../src/broker/quorum/rules.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { METADATA_PARTITION } from '../../../../src/protocol/constants.ts'
import { encodeMetadataRecord } from '../../../../src/protocol/metadata-records/table.ts'
import { readBatchHeader } from '../../../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { ZERO_UUID } from '../../../../src/protocol/uuid.ts'
import type { DiskOperation, DiskVerdict } from '../../../../src/sim/devices/sim-disk/disk-faults.ts'

const vote = { epoch: 4, leaderId: -1, votedFor: { id: 2, directoryId: ZERO_UUID } }

let machine: SimulatedMachine
let lines: string[]
let directory: LogDirectory
let log: MetadataLog
let effects: LogEffects

beforeEach(async () => {
  machine = new SimulatedMachine()
  lines = []
  const { world } = machine
  const observer = new Observer(world.trace, (_level, message) => lines.push(message))
  directory = await machine.run(LogDirectory.open({ world, observer, rules: logRules, nodeId: 1, mayFound: true }))
  log = await machine.run(
    MetadataLog.open({ world, observer, settings: new BrokerSettings(), rules: quorumRules, directory }),
  )
  effects = new LogEffects({ world, observer, directory, log })
})

/** From now on the disk answers such operations with this verdict. */
function inject(matches: (operation: DiskOperation) => boolean, verdict: DiskVerdict): void {
  machine.node.disk.injector = (operation) => (matches(operation) ? verdict : undefined)
}

/** Lets time run until `start` has called back, or nothing is left to happen. */
async function isDone(start: (then: () => void) => void): Promise<boolean> {
  let done = false
  start(() => {
    done = true
  })
  expect(done, 'a completion comes in an event of its own').toBe(false)
  await machine.runAll()
  return done
}

const batch = (at: number, epoch: number): Uint8Array => {
  const value = encodeMetadataRecord({ type: 'NoOpRecord', version: 0 })
  const records = [{ timestamp: 5, key: null, value }]
  return encodeBatch({ baseOffset: at, leaderEpoch: epoch, records }, machine.world.codecs.crc32c)
}

describe('a vote', () => {
  it('is durable and reported before the step resumes', async () => {
    expect(await isDone((then) => effects.persist(vote, then))).toBe(true)
    expect(machine.events).toContainEqual({ type: 'VotePersisted', epoch: 4, votedFor: 2 })
    machine.crash('powerLoss')
    const world = machine.startProcess()
    expect(await machine.run(readQuorumState(world))).toMatchObject({ epoch: 4, votedFor: { id: 2 } })
  })

  it.each(['append', 'sync', 'rename', 'syncDirectory'] as const)(
    'that cannot be persisted because the %s fails halts the node, and the step never resumes',
    async (kind) => {
      inject((operation) => operation.kind === kind, { kind: 'error' })
      expect(await isDone((then) => effects.persist(vote, then))).toBe(false)
      expect(machine.halts).toHaveLength(1)
      expect(machine.events).not.toContainEqual(expect.objectContaining({ type: 'VotePersisted' }))
    },
  )

  it('waits for space on a full disk, without halting the node', async () => {
    const { clock } = machine.world
    const fullUntilUs = clock.monotonicUs() + 2_500_000
    inject(({ kind }) => kind === 'append' && clock.monotonicUs() < fullUntilUs, { kind: 'full' })
    expect(await isDone((then) => effects.persist(vote, then))).toBe(true)
    expect(clock.monotonicUs()).toBeGreaterThan(fullUntilUs)
    expect(machine.halts).toEqual([])
  })
})

describe('the first record of an epoch', () => {
  it('is appended with that epoch, and the new log end is reported', () => {
    expect(effects.openEpoch(4, [1, 2])).toEqual({ type: 'log-moved' })
    expect([log.endOffset, log.lastEpoch]).toEqual([1, 4])
  })

  it('that does not fit on the disk makes the leader resign, without halting the node', () => {
    inject(({ kind }) => kind === 'append', { kind: 'full' })
    expect(effects.openEpoch(4, [1, 2])).toEqual({ type: 'resign', epoch: 4 })
    expect([log.endOffset, machine.halts]).toEqual([0, []])
  })
})

describe('a batch from the leader', () => {
  it('is appended if it continues the log, and the new log end is reported', () => {
    expect(effects.appendFetched(Uint8Array.from([...batch(0, 3), ...batch(1, 4)]), 4)).toEqual({ type: 'log-moved' })
    expect([log.endOffset, log.lastEpoch]).toEqual([2, 4])
  })

  it('is refused with a message if it does not continue the log or is damaged, and nothing is appended', () => {
    const damaged = batch(0, 3)
    damaged[damaged.length - 1]! ^= 1
    expect(effects.appendFetched(batch(5, 3), 4)).toEqual({ type: 'append-refused' })
    expect(effects.appendFetched(damaged, 4)).toEqual({ type: 'append-refused' })
    expect(effects.appendFetched(batch(0, 5), 4)).toEqual({ type: 'append-refused' })
    expect([log.endOffset, lines.length, machine.halts]).toEqual([0, 3, []])
  })

  it('is dropped if the disk is full, without halting the node', () => {
    inject(({ kind }) => kind === 'append', { kind: 'full' })
    expect(effects.appendFetched(batch(0, 3), 4)).toEqual({ type: 'append-refused' })
    expect(machine.halts).toEqual([])
  })
})

describe('a truncation', () => {
  beforeEach(() => effects.appendFetched(Uint8Array.from([...batch(0, 3), ...batch(1, 3), ...batch(2, 4)]), 4))

  it('is durable before the step resumes', async () => {
    expect(await isDone((then) => effects.truncate(2, then))).toBe(true)
    expect([log.endOffset, log.lastEpoch, log.heldEnd]).toEqual([2, 3, 2])
  })

  it('that fails on the disk halts the node, and the step never resumes', async () => {
    inject(({ kind, path }) => kind === 'truncate' && path.startsWith(METADATA_PARTITION), { kind: 'error' })
    expect(await isDone((then) => effects.truncate(2, then))).toBe(false)
    expect(machine.halts).toHaveLength(1)
  })
})

describe('the answer to a fetch', () => {
  const request = (offset: number): PeerRequest => ({
    kind: 'fetch',
    replica: { id: 3, directoryId: ZERO_UUID },
    epoch: 4,
    offset,
    lastEpoch: 3,
    highWatermark: -1,
  })
  const answer = (more: Partial<Fetched> = {}): PeerAnswer => ({
    error: 0,
    leaderId: 1,
    epoch: 4,
    fetched: { highWatermark: 0, logStartOffset: 0, ...more },
  })
  const filled = async (asked: PeerRequest, from: PeerAnswer): Promise<PeerAnswer | undefined> => {
    let whole: PeerAnswer | undefined
    effects.fillIn(asked, from, (given) => {
      whole = given
    })
    await machine.runAll()
    return whole
  }

  beforeEach(() => effects.appendFetched(Uint8Array.from([...batch(0, 3), ...batch(1, 3)]), 4))

  it('has the records from the fetch offset on, as they are stored in the log', async () => {
    const { records } = (await filled(request(1), answer()))!.fetched!
    expect(readBatchHeader(records!, 0).baseOffset).toBe(1)
    expect(records).toHaveLength(batch(1, 3).length)
  })

  it.each<[string, PeerRequest, PeerAnswer]>([
    ['at the end of the log', request(2), answer()],
    ['if the logs have diverged', request(1), answer({ diverging: { epoch: 2, endOffset: 1 } })],
    ['if a snapshot replaces the records', request(0), answer({ snapshot: { epoch: 3, endOffset: 1 } })],
    ['if the fetch was refused', request(1), { error: 6, leaderId: 2, epoch: 5 }],
  ])('is unchanged %s, and sent at once', (_where, asked, given) => {
    let whole: PeerAnswer | undefined
    effects.fillIn(asked, given, (one) => {
      whole = one
    })
    expect(whole).toBe(given)
  })

  it('is given up without a halt if its segment is closed', async () => {
    await machine.run(directory.stop())
    const done = vi.fn()
    effects.fillIn(request(0), answer(), done)
    await machine.runAll()
    expect([done.mock.calls, machine.halts]).toEqual([[[undefined]], []])
  })

  it('that cannot be read halts the node, and no response is sent', async () => {
    inject(({ kind }) => kind === 'read', { kind: 'error' })
    expect(await filled(request(0), answer())).toBeUndefined()
    expect(machine.halts).toHaveLength(1)
  })
})
