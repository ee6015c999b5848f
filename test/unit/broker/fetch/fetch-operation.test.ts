/** Many fetches that share few bytes, over partitions whose reads are finished by the test. */

import { beforeEach, describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { ByteBudget } from '../../../../src/broker/delayed/byte-budget.ts'
import { Purgatory } from '../../../../src/broker/delayed/purgatory.ts'
import { type FetchLimits, FetchOperation } from '../../../../src/broker/fetch/fetch-operation.ts'
import type { FetchServices } from '../../../../src/broker/fetch/fetch-services.ts'
import type { FetchTarget } from '../../../../src/broker/fetch/fetch-sessions.ts'
import type { Fetched } from '../../../../src/broker/fetch/fetched.ts'
import type { LogRead, ReadDone } from '../../../../src/broker/log/segments/log-read.ts'
import type { FetchProblem } from '../../../../src/broker/replication/fetch-problem.ts'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { ZERO_UUID } from '../../../../src/protocol/uuid.ts'
import { BufferPool } from '../../../../src/world/buffer-pool.ts'
import { DiskError } from '../../../../src/world/disk.ts'

let machine: SimulatedMachine
let budget: ByteBudget
let reads: { readonly read: LogRead; readonly done: ReadDone }[]
let indexReads: ((error: DiskError | undefined, aborted: readonly never[]) => void)[]
let rewrites: number
let startOffset: number
let readableEnd: number
let problem: FetchProblem | undefined
let firstRefused: number

beforeEach(() => {
  rewrites = 0
  startOffset = 0
  readableEnd = 10
  problem = undefined
  firstRefused = 0
  machine = new SimulatedMachine()
  budget = new ByteBudget(1000)
  reads = []
  indexReads = []
})

/** A fetch of so many partitions with so many bytes each at most; `answers` gets the bytes of each partition. */
function fetch(
  partitions: number,
  answers: number[][],
  maxBytes = 600,
  given: Partial<FetchLimits> = {},
): FetchOperation {
  const log = {
    get startOffset() {
      return startOffset
    },
    endOffset: 10,
    config: { compressionType: 'producer' },
    // Less than what would be read while it is sent.
    segments: [{ baseOffset: 0, endOffset: 10, bytes: 1000, positionOf: () => ({ from: 0, until: 1000 }) }],
    read: (read: LogRead, done: ReadDone) => reads.push({ read, done }),
    abortedTransactions: (_from: number, _end: number, done: (typeof indexReads)[number]) => indexReads.push(done),
    watchRewrites:
      (_offset: number, before = rewrites) =>
      () =>
        rewrites !== before,
  }
  const led = () => ({
    log,
    highWatermark: 10,
    readableEnd: () => readableEnd,
    endOfRead: () => readableEnd,
    fetchProblem: ({ partition }: FetchTarget) => (partition >= firstRefused ? problem : undefined),
    codeOfFailedRead: () => errorCode.KAFKA_STORAGE_ERROR,
    asLeader: { replicaInRack: () => undefined },
  })
  const parts = {
    world: machine.world,
    fetchBytes: budget,
    buffers: new BufferPool({ idleBytesMax: 0 }),
    settings: new BrokerSettings({}),
    partitions: { led, fetches: new Purgatory(machine.world.clock) },
  }
  const services = parts as unknown as FetchServices
  const targets = Array.from({ length: partitions }, (_, partition): FetchTarget => {
    const { currentLeaderEpoch, lastFetchedEpoch } = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 }
    return {
      topic: 't',
      topicId: ZERO_UUID,
      partition,
      currentLeaderEpoch,
      fetchOffset: partition,
      lastFetchedEpoch,
      maxBytes,
      logStartOffset: -1,
    }
  })
  const consumer = { reader: 'uncommitted', asksAnyReplica: false, replicaId: -1, rack: '' } as const
  const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 100 * maxBytes, usesTopicIds: false, ...consumer, ...given }
  const done = (fetched: readonly Fetched[]): void => void answers.push(fetched.map(({ records }) => records.length))
  const operation = new FetchOperation(services, targets, limits, new Map(), done)
  operation.start()
  return operation
}

const finishRead = (bytes: number): void => reads.shift()!.done(undefined, new Uint8Array(bytes))

it('a partition whose transaction index cannot be read leaves the first batch to the next partition', () => {
  const answers: number[][] = []
  const batch = encodeBatch({ baseOffset: 0, records: [{ timestamp: 0, key: null, value: null }] }, crc32c)
  fetch(2, answers, 10, { reader: 'committed' })
  reads.shift()!.done(undefined, batch)
  indexReads.shift()!(new DiskError('IO', 't-0/0.txnindex', 'the disk reports an error'), [])
  expect(reads[0]?.read.atLeastOne).toBe(true)
  reads.shift()!.done(undefined, batch)
  indexReads.shift()!(undefined, [])
  expect(answers).toEqual([[0, batch.length]])
})

it('records that are deleted while they are read leave their memory to the next partition', () => {
  const answers: number[][] = []
  fetch(2, answers)
  startOffset = 1
  finishRead(600)
  expect(reads).toHaveLength(1)
  finishRead(500)
  expect(answers).toEqual([[0, 500]])
  expect(budget.taken).toBe(0)
})

describe('a fetch that finds too little memory left', () => {
  it('is answered with what it has read', () => {
    const answers: number[][] = []
    fetch(2, answers)
    finishRead(600)
    expect(answers).toEqual([[600, 0]])
    expect(budget.taken).toBe(0)
  })

  it('waits for its turn if it has nothing yet', async () => {
    const answers: number[][] = []
    fetch(1, answers)
    fetch(1, answers)
    await machine.runAll()
    expect(reads).toHaveLength(1)
    finishRead(500)
    await machine.runAll()
    finishRead(400)
    expect(answers).toEqual([[500], [400]])
    expect(budget.taken).toBe(0)
  })

  it('reads no more than its share when its turn has come', async () => {
    const MIB = 1_048_576
    budget = new ByteBudget(64 * MIB)
    const answers: number[][] = []
    const occupant = budget.tryTake(64 * MIB)!
    const waiting = [fetch(1, answers, 50 * MIB), fetch(1, answers, 50 * MIB)]
    budget.give(occupant)
    await machine.runAll()
    expect(reads.map(({ read }) => read.maxBytes)).toEqual(waiting.map(() => MIB))
  })

  it('gives up its turn if its client has gone, and lets the next one read', async () => {
    const answers: number[][] = []
    const gone = fetch(1, answers)
    const first = fetch(1, answers)
    fetch(1, answers)
    first.abandon()
    finishRead(600)
    await machine.runAll()
    finishRead(300)
    expect(answers).toEqual([[600], [300]])
    gone.abandon()
    expect(budget.taken).toBe(0)
  })
})

describe('a fetch', () => {
  it('reserves only the bytes that it has read, so that others can read at the same time', () => {
    const answers: number[][] = []
    fetch(2, answers)
    finishRead(100)
    expect(budget.taken).toBe(700)
    finishRead(50)
    expect([answers, budget.taken]).toEqual([[[100, 50]], 0])
  })

  it('whose client disconnects during the read releases all its memory, and is not answered', () => {
    const answers: number[][] = []
    fetch(1, answers).abandon()
    finishRead(600)
    expect([answers, budget.taken]).toEqual([[], 0])
  })
})

describe('a read_committed fetch whose log is rewritten', () => {
  const batch = () => encodeBatch({ baseOffset: 0, records: [{ timestamp: 0, key: null, value: null }] }, crc32c)
  const finishBoth = (): void => {
    reads.shift()!.done(undefined, batch())
    indexReads.shift()!(undefined, [])
  }

  it('reads its records again, even if it needs all the memory for that', () => {
    const answers: number[][] = []
    fetch(1, answers, 1000, { reader: 'committed' })
    rewrites++
    finishBoth()
    expect(answers).toEqual([])
    finishBoth()
    expect([answers, budget.taken]).toEqual([[[batch().length]], 0])
  })

  it('returns no records if that happens every time', () => {
    const answers: number[][] = []
    fetch(1, answers, 600, { reader: 'committed' })
    while (reads.length > 0 && ++rewrites < 100) finishBoth()
    expect([answers, budget.taken]).toEqual([[[0]], 0])
  })
})

describe('a fetch that has read too little', () => {
  const waiting = { maxWaitMs: 500, minBytes: 900 }

  it('waits if nothing has changed', () => {
    const answers: number[][] = []
    fetch(1, answers, 600, waiting)
    finishRead(100)
    expect([answers, reads]).toEqual([[], []])
  })

  it('responds at once if its leader epoch was fenced during the read', () => {
    const answers: number[][] = []
    fetch(1, answers, 600, waiting)
    problem = { errorCode: errorCode.FENCED_LEADER_EPOCH }
    finishRead(100)
    expect(answers).toEqual([[0]])
  })

  it('waits if the error that made it read has ended before the turn of its partition', () => {
    const answers: number[][] = []
    problem = { errorCode: errorCode.OFFSET_OUT_OF_RANGE }
    firstRefused = 1
    fetch(2, answers, 400, waiting)
    problem = undefined
    finishRead(100)
    finishRead(100)
    expect([answers, reads]).toEqual([[], []])
  })

  it('reads again at once if enough has become readable during the read', () => {
    readableEnd = 1
    fetch(2, [], 600, waiting)
    const first = reads.shift()!
    readableEnd = 10
    first.done(undefined, new Uint8Array(100))
    finishRead(300)
    expect(reads.map(({ read }) => read.upTo)).toEqual([10])
  })
})
