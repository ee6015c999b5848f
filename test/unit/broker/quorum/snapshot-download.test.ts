import { beforeEach, describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { LogDirectory } from '../../../../src/broker/log/directory/log-directory.ts'
import { logRules } from '../../../../src/broker/log/rules.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { EventQueue } from '../../../../src/broker/quorum/event-queue.ts'
import type { SnapshotReceiver } from '../../../../src/broker/quorum/quorum.ts'
import { QuorumNode } from '../../../../src/broker/quorum/quorum-node.ts'
import type { PeerAnswer, PeerRequest } from '../../../../src/broker/quorum/raft/raft-events.ts'
import type { RaftState } from '../../../../src/broker/quorum/raft/raft-state.ts'
import { quorumRules } from '../../../../src/broker/quorum/rules.ts'
import { downloadSnapshot, type SnapshotPiece } from '../../../../src/broker/quorum/snapshot-download.ts'
import { SnapshotReplacement } from '../../../../src/broker/quorum/snapshot-replacement.ts'
import { snapshotRules } from '../../../../src/broker/quorum/snapshots/rules.ts'
import { type SnapshotId, snapshotFileName } from '../../../../src/broker/quorum/snapshots/snapshot-id.ts'
import { writeSnapshot } from '../../../../src/broker/quorum/snapshots/snapshot-writer.ts'
import { quorumTimeouts } from '../../../../src/broker/quorum/timeouts.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { METADATA_PARTITION } from '../../../../src/protocol/constants.ts'
import type { MetadataRecord, MetadataRecordInput } from '../../../../src/protocol/metadata-records/table.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { METADATA_TOPIC_ID, ZERO_UUID } from '../../../../src/protocol/uuid.ts'

const id = { endOffset: 40, epoch: 1 }
const name = snapshotFileName(id)
const LEADER = 2
const PIECE_BYTES = 100

const topic = (index: number): MetadataRecordInput => ({
  type: 'TopicRecord',
  version: 0,
  name: `topic-${index}`,
  topicId: METADATA_TOPIC_ID,
})

/** The bytes of the snapshot as the leader has them, made on a machine of its own. */
async function snapshotBytes(): Promise<Uint8Array> {
  const machine = new SimulatedMachine()
  const { world } = machine
  world.disk.makeDirectory(METADATA_PARTITION)
  const records = Array.from({ length: 20 }, (_, index) => topic(index)).values()
  const place = { world, rules: snapshotRules, directory: METADATA_PARTITION, name }
  const write = (done: () => void) => writeSnapshot(place, { epoch: 1, lastContainedTimestamp: 5, records }, done)
  await machine.run(new Promise<void>((resolve) => write(() => resolve(world.promises.mark()))))
  return machine.peek(`${METADATA_PARTITION}/${name}`)
}

/** A node that is no voter, and follows a leader who has nothing left but this snapshot. Each try gets the next bytes. */
class Follower {
  readonly machine = new SimulatedMachine()
  readonly lines: string[] = []
  /** The records of each snapshot that was loaded whole. */
  readonly loaded: (readonly MetadataRecord[])[] = []
  tries = 0
  quorum!: QuorumNode
  readonly #offered: readonly Uint8Array[]

  constructor(offered: readonly Uint8Array[]) {
    this.#offered = offered
  }

  async start(): Promise<void> {
    const { world } = this.machine
    const observer = new Observer(world.trace, (_level, message) => this.lines.push(message))
    const directory = await this.machine.run(
      LogDirectory.open({ world, observer, rules: logRules, nodeId: 1, mayFound: true }),
    )
    this.quorum = new QuorumNode({
      world,
      observer,
      settings: new BrokerSettings(),
      rules: quorumRules,
      directory,
      voters: [LEADER],
      timeouts: quorumTimeouts(new BrokerSettings()),
      snapshotRules,
      askForPiece: (_to, { position }, done) => world.clock.setTimer(1000, () => done(this.#piece(position))),
      send: (_to, request, done) => world.clock.setTimer(1000, () => done(this.#answer(request))),
    })
    this.quorum.listen({ snapshotBegun: () => this.#receiver(), committed: () => undefined })
    await this.machine.run(directory.start(() => this.quorum.start()))
  }

  /** Lets time run until something is so; at most a minute. */
  async runUntil(condition: () => boolean): Promise<void> {
    const { loop } = this.machine.machines
    const limitUs = loop.nowUs + 60_000_000
    while (!condition() && loop.nowUs < limitUs) await this.machine.runEvents(1)
    expect(condition(), 'what is waited for comes about').toBe(true)
  }

  get files(): readonly string[] {
    return this.machine.names(METADATA_PARTITION).filter((file) => file.includes('.checkpoint'))
  }

  #receiver(): SnapshotReceiver {
    const records: MetadataRecord[] = []
    return { records: (more) => records.push(...more), complete: () => this.loaded.push(records) }
  }

  #piece(position: number): SnapshotPiece {
    if (position === 0) this.tries++
    const bytes = this.#offered[Math.min(this.tries, this.#offered.length) - 1]!
    return { bytes: bytes.slice(position, position + PIECE_BYTES), position, size: bytes.length }
  }

  #answer(request: PeerRequest): PeerAnswer {
    const known = { error: 0, leaderId: LEADER, epoch: 1 } as const
    if (request.kind !== 'fetch') return known
    const isBehind = request.offset < id.endOffset
    return {
      ...known,
      fetched: { highWatermark: id.endOffset, logStartOffset: id.endOffset, ...(isBehind ? { snapshot: id } : {}) },
    }
  }
}

let whole: Uint8Array

beforeEach(async () => {
  whole = await snapshotBytes()
  expect(whole.length).toBeGreaterThan(3 * PIECE_BYTES)
})

function flipped(at: number): Uint8Array {
  const bytes = whole.slice()
  bytes[at]! ^= 8
  return bytes
}

describe('a snapshot that a follower fetches', () => {
  it('is loaded once it is complete, and the log continues after it', async () => {
    const follower = new Follower([whole])
    await follower.start()
    await follower.runUntil(() => follower.loaded.length === 1)
    expect(follower.loaded[0]).toHaveLength(20)
    expect([follower.tries, follower.files, follower.quorum.logEndOffset]).toEqual([1, [name], 40])
  })

  it('tells the listeners that the committed records have grown, although no batch follows', async () => {
    const follower = new Follower([whole])
    await follower.start()
    const ends: number[] = []
    follower.quorum.listen({ advanced: () => ends.push(follower.quorum.highWatermark) })
    await follower.runUntil(() => follower.loaded.length === 1)
    expect(ends).toEqual([40])
  })

  it.each([
    ['in its middle', () => flipped(Math.floor(whole.length / 2))],
    ['in its first batch', () => flipped(30)],
    ['in its footer', () => flipped(whole.length - 5)],
    ['in the size of a batch', () => flipped(11)],
    ['at its end, which is missing', () => whole.slice(0, -20)],
  ])(
    'with a fault %s is refused with a clear message, replaces nothing, and is fetched again',
    async (_where, damaged) => {
      const follower = new Follower([damaged(), damaged(), whole])
      await follower.start()
      await follower.runUntil(() => follower.lines.length > 0)
      expect(follower.lines[0]).toMatch(
        /^the snapshot that node 2 sent cannot be used: .*; nothing was replaced, it is fetched again$/,
      )
      expect(follower.files).not.toContain(name)
      expect([follower.loaded, follower.quorum.logEndOffset, follower.quorum.highWatermark]).toEqual([[], 0, 0])

      await follower.runUntil(() => follower.loaded.length === 1)
      expect(follower.loaded[0]).toHaveLength(20)
      expect([follower.tries, follower.files, follower.lines.length]).toEqual([3, [name], 2])
      expect(follower.machine.halts).toEqual([])
    },
  )

  it('takes no space between the attempts if it does not fit, and is loaded once it does', async () => {
    const follower = new Follower([whole])
    await follower.start()
    const { disk } = follower.machine.node
    await follower.runUntil(() => follower.tries === 1)
    disk.othersBytes += disk.freeBytes - PIECE_BYTES
    await follower.runUntil(() => follower.files.length === 0)
    expect([follower.tries, follower.loaded]).toEqual([1, []])
    disk.othersBytes = 0
    await follower.runUntil(() => follower.loaded.length === 1)
  })

  it('with an unknown record halts the node, without losing any data', async () => {
    const { crc32c } = new SimulatedMachine().world.codecs
    const value = Uint8Array.of(1, 99, 0)
    const header = whole.slice(0, 12 + new DataView(whole.buffer, whole.byteOffset).getInt32(8))
    const unknown = encodeBatch(
      { baseOffset: 1, leaderEpoch: 1, records: [{ timestamp: 0, key: null, value }] },
      crc32c,
    )
    const follower = new Follower([Uint8Array.from([...header, ...unknown])])
    await follower.start()
    await follower.runUntil(() => follower.machine.halts.length > 0)
    expect(follower.machine.halts[0]!.message).toMatch(/was it written by a newer version/)
    expect([follower.loaded, follower.tries]).toEqual([[], 1])
    follower.machine.startProcess()
    expect(follower.files).not.toContain(name)
  })

  it('but never receives does not keep this node from taking its own snapshot at the same offset', async () => {
    const machine = new SimulatedMachine()
    const { world } = machine
    world.disk.makeDirectory(METADATA_PARTITION)
    const place = { world, rules: snapshotRules, directory: METADATA_PARTITION, name }
    const ends: unknown[] = []
    let answer: (piece: SnapshotPiece) => void = () => undefined
    downloadSnapshot({
      id,
      place: { ...place, isDownloaded: true },
      isWanted: () => true,
      onPiece: () => undefined,
      ask: (_id, position, done) => {
        if (position > 0) answer = done
        else world.clock.setTimer(1, () => done({ bytes: whole.slice(0, 90), position, size: whole.length }))
      },
      onEnd: (outcome) => ends.push(outcome),
    })
    await machine.runAll()
    const records = [topic(1)].values()
    writeSnapshot(place, { epoch: 1, lastContainedTimestamp: 5, records }, (error) => ends.push(error ?? 'written'))
    await machine.runAll()
    const own = machine.peek(`${METADATA_PARTITION}/${name}`).slice()
    answer(undefined)
    await machine.runAll()
    expect([ends, machine.peek(`${METADATA_PARTITION}/${name}`)]).toEqual([['written', 'given-up'], own])
    expect(machine.names(METADATA_PARTITION)).toEqual([name])
  })

  it('is not installed once it is no longer wanted', async () => {
    const follower = new SimulatedMachine()
    const { world } = follower
    world.disk.makeDirectory(METADATA_PARTITION)
    const ends: unknown[] = []
    let isWanted = true
    downloadSnapshot({
      id,
      place: { world, rules: snapshotRules, directory: METADATA_PARTITION, name, isDownloaded: true },
      ask: (_id, position, done) =>
        world.clock.setTimer(1, () => done({ bytes: whole.slice(position), position, size: whole.length })),
      isWanted: () => isWanted,
      // The last piece has come, and is being checked.
      onPiece: () =>
        world.clock.setTimer(0, () => {
          isWanted = false
        }),
      onEnd: (outcome) => ends.push(outcome),
    })
    await follower.runAll()
    expect([ends, follower.names(METADATA_PARTITION).includes(name)]).toEqual([['given-up'], false])
  })
})

it('a node that stops during retention waits until no snapshot is open', async () => {
  const follower = new Follower([whole])
  const { machine } = follower
  await follower.start()
  await follower.runUntil(() => follower.loaded.length === 1)
  const older = { endOffset: 30, epoch: 1 }
  await machine.place(`${METADATA_PARTITION}/${snapshotFileName(older)}`, whole)
  follower.quorum.snapshotTaken(older)
  const openSnapshots = () => [...machine.node.disk.openFiles].filter(({ path }) => path.endsWith('.checkpoint')).length
  machine.node.disk.injector = ({ kind }) => (kind === 'read' ? { kind: 'delay', us: 1_000_000 } : undefined)
  follower.quorum.retain({ bytesMax: -1, ageMaxMs: -1 })
  expect(openSnapshots()).toBe(1)
  let openAtStop: number | undefined
  follower.quorum.stop(() => {
    openAtStop = openSnapshots()
  })
  await follower.runUntil(() => openAtStop !== undefined)
  expect(openAtStop).toBe(0)
})

describe('a downloaded snapshot that waits for a delivery', () => {
  /** Downloads the snapshot in turn 1, and then ends the delivery with the node in the given state. */
  async function outcome(after: { readonly turn: number; readonly startOffset: number; readonly end: number }) {
    const machine = new SimulatedMachine()
    const { world } = machine
    const observer = new Observer(world.trace)
    const directory = await machine.run(LogDirectory.open({ world, observer, rules: logRules, nodeId: 1 }))
    world.disk.makeDirectory(METADATA_PARTITION)
    const installed: SnapshotId[] = []
    const registered: SnapshotId[] = []
    const node = { turn: 1, startOffset: 0, end: 0, isUnderWay: true, election: { epoch: 1 } }
    const queue: EventQueue = new EventQueue(() => queue.release())
    queue.release()
    new SnapshotReplacement({
      world,
      observer,
      directory,
      queue,
      rules: snapshotRules,
      self: { id: 1, directoryId: ZERO_UUID },
      askForPiece: (_to, _asked, done) =>
        world.clock.setTimer(1, () => done({ bytes: whole, position: 0, size: whole.length })),
      state: () => node as unknown as RaftState,
      delivery: node,
      log: Object.assign(node, { addSnapshot: (added: SnapshotId) => registered.push(added) }),
      replaceBy: async (replacing) => void installed.push(replacing),
      onFailed: (error) => world.halt(error),
    }).fetch({ type: 'fetch-snapshot', snapshot: id, from: LEADER, turn: 1 })
    await machine.runEvents(50)
    expect(machine.names(METADATA_PARTITION)).toEqual([name])
    Object.assign(node, after, { isUnderWay: false })
    await machine.runAll()
    expect(machine.halts).toEqual([])
    return { installed, registered, files: machine.names(METADATA_PARTITION) }
  }

  it('is installed when the delivery ends', async () => {
    expect(await outcome({ turn: 1, startOffset: 0, end: 30 })).toEqual({
      installed: [id],
      registered: [],
      files: [name],
    })
  })

  it('is deleted if the role has changed', async () => {
    expect(await outcome({ turn: 2, startOffset: 0, end: 30 })).toEqual({ installed: [], registered: [], files: [] })
  })

  it('is left to retention if its records have been delivered from the log', async () => {
    expect(await outcome({ turn: 2, startOffset: 0, end: 40 })).toEqual({
      installed: [],
      registered: [id],
      files: [name],
    })
  })

  it('is deleted if the log starts after it', async () => {
    expect(await outcome({ turn: 2, startOffset: 50, end: 60 })).toEqual({ installed: [], registered: [], files: [] })
  })
})

it('a download that cannot discard an earlier attempt leaves no file open', async () => {
  const machine = new SimulatedMachine()
  await machine.place(`${METADATA_PARTITION}/${name}.part`, Uint8Array.of(1))
  machine.node.disk.injector = ({ kind }) => (kind === 'truncate' ? { kind: 'error' } : undefined)
  const place = { world: machine.world, rules: snapshotRules, directory: METADATA_PARTITION, name }
  const outcome = await new Promise((onEnd) =>
    downloadSnapshot({ place, id, onEnd, ask: () => undefined, isWanted: () => true, onPiece: () => undefined }),
  )
  expect(outcome).toMatchObject({ code: 'IO' })
  expect(machine.node.disk.openFiles.size).toBe(0)
})
