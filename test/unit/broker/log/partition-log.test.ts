import { beforeEach, describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import {
  appendAll,
  batchOf,
  configOf,
  createLog,
  DIRECTORY,
  file,
  find,
  flush,
  indexFile,
  killAndLoad,
  logFile,
  read,
  replicate,
  text,
  timeIndexFile,
  valuesOf,
} from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { batchBytes, readBatchHeader } from '../../../../src/protocol/record-batch.ts'
import { writeCrc } from '../../../../src/protocol/record-batch-patch.ts'
import { decodeRecords } from '../../../../src/protocol/records.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'

/** Of a batch with one value of 100 bytes. */
const BATCH_BYTES = 170
const value = (offset: number): string => String(offset).padEnd(100, '.')

let machine: SimulatedMachine

beforeEach(() => {
  machine = new SimulatedMachine()
})

function logOf(count: number, settings: Readonly<Record<string, string>> = {}): PartitionLog {
  const log = createLog(machine, settings)
  for (let offset = 0; offset < count; offset++) appendAll(log, [{ values: [value(offset)], timestamp: 1000 + offset }])
  return log
}

const bases = (log: PartitionLog): number[] => log.segments.map(({ baseOffset }) => baseOffset)

describe('an append', () => {
  it('gives a batch its offsets and its leader epoch, in place', () => {
    const log = logOf(3)
    const batch = batchOf({ values: ['a', 'b'] })
    expect(log.append(batch, 6)).toEqual({ kind: 'appended', baseOffset: 3, endOffset: 5, timestamp: -1 })
    expect(readBatchHeader(batch, 0)).toMatchObject({ baseOffset: 3, lastOffset: 4, leaderEpoch: 6 })
    expect(log.epochs.entries).toEqual([
      { epoch: 0, startOffset: 0 },
      { epoch: 6, startOffset: 3 },
    ])
  })

  it('stamps records with the time of the append if the topic is configured so', () => {
    const log = logOf(0, { 'message.timestamp.type': 'LogAppendTime' })
    const batch = batchOf({ values: ['a', 'b'] })
    const nowMs = machine.world.clock.wallMs()
    expect(log.append(batch, 0)).toMatchObject({ kind: 'appended', timestamp: nowMs })
    expect(decodeRecords(batch, 0).map(({ timestamp }) => timestamp)).toEqual([nowMs, nowMs])
  })

  it('that does not fit on the disk fails, and the log goes on once there is space', async () => {
    const log = logOf(2)
    machine.node.disk.capacityBytes = machine.node.disk.usedBytes + 100
    expect(log.append(batchOf({ values: [value(2)] }), 0)).toMatchObject({ kind: 'failed', error: { code: 'FULL' } })
    expect(log.endOffset).toBe(2)
    machine.node.disk.repair()
    appendAll(log, [{ values: [value(2)] }])
    expect(await valuesOf(machine, log)).toEqual([value(0), value(1), value(2)])
    expect(machine.halts).toEqual([])
  })

  it('that fails part-way halts the broker, and the next start truncates the partial batch', async () => {
    const log = logOf(2)
    machine.node.disk.injector = ({ kind }) => (kind === 'append' ? { kind: 'torn' } : undefined)
    expect(log.append(batchOf({ values: [value(2)] }), 0).kind).toBe('failed')
    expect(log.append(batchOf({ values: [value(2)] }), 0).kind).toBe('failed')
    expect(machine.halts).toMatchObject([{ code: 'IO', torn: true }])
    machine.node.disk.injector = undefined
    expect((await killAndLoad(machine)).endOffset).toBe(2)
  })
})

describe('an append of a batch from the leader', () => {
  it('keeps its offsets and its epoch, even after a gap', async () => {
    const log = logOf(2)
    replicate(
      log,
      [
        { baseOffset: 2, values: ['c'] },
        { baseOffset: 7, values: ['h', 'i'] },
      ],
      4,
    )
    expect(log.endOffset).toBe(9)
    expect(log.epochs.entries.at(-1)).toEqual({ epoch: 4, startOffset: 2 })
    expect(await valuesOf(machine, log)).toEqual([value(0), value(1), 'c', 'h', 'i'])
    expect(() => replicate(log, [{ baseOffset: 8 }], 4)).toThrow('a batch lies at or above the end of the log')
  })

  it('remembers its producer, and refuses nothing', () => {
    const log = logOf(0)
    const sent = { producerId: 7, producerEpoch: 3 }
    replicate(log, [
      { ...sent, baseSequence: 4 },
      { ...sent, baseSequence: 9 },
      { ...sent, producerEpoch: 2, baseSequence: 1 },
    ])
    expect(log.endOffset).toBe(3)
    expect(log.producers.entries()).toMatchObject([{ epoch: 2, batches: [{ firstSequence: 1, lastOffset: 2 }] }])
  })

  it('starts a new segment at the end of the previous one, unless the offset is too far for its indexes', () => {
    const log = logOf(2, { 'segment.bytes': String(2 * BATCH_BYTES) })
    const far = 2 ** 31 + 50
    replicate(log, [{ baseOffset: 40 }, { baseOffset: far }])
    expect(bases(log)).toEqual([0, 2, far])
    machine = new SimulatedMachine()
    const empty = createLog(machine)
    replicate(empty, [{ baseOffset: far }])
    expect(bases(empty)).toEqual([0, far])
  })
})

describe('an epoch that begins', () => {
  it('is known before it has records, and persisted by the next flush', async () => {
    const log = logOf(2)
    log.beginEpoch(5)
    expect(log.epochs.entries.at(-1)).toEqual({ epoch: 5, startOffset: 2 })
    await flush(machine, log)
    expect(text(machine.peek(file('leader-epoch-checkpoint')))).toBe('0\n2\n0 0\n5 2\n')
  })

  it('without records is replaced by the next', () => {
    const log = logOf(2)
    log.beginEpoch(5)
    log.beginEpoch(6)
    appendAll(log, [{}], 6)
    expect(log.epochs.entries).toEqual([
      { epoch: 0, startOffset: 0 },
      { epoch: 6, startOffset: 2 },
    ])
  })

  it('without records is forgotten at a restart', async () => {
    const log = logOf(2)
    log.beginEpoch(5)
    await flush(machine, log)
    expect((await killAndLoad(machine)).epochs.latest).toBe(0)
    expect((await killAndLoad(machine, { isClean: true })).epochs.latest).toBe(0)
  })
})

describe('a roll', () => {
  it('happens before a batch that would make the segment larger than segment.bytes', () => {
    expect(bases(logOf(5, { 'segment.bytes': String(2 * BATCH_BYTES) }))).toEqual([0, 2, 4])
    machine = new SimulatedMachine()
    expect(bases(logOf(5, { 'segment.bytes': String(2 * BATCH_BYTES - 1) }))).toEqual([0, 1, 2, 3, 4])
  })

  it('happens if an index is full', () => {
    const settings = { 'index.interval.bytes': '0', 'segment.index.bytes': '30' }
    // An entry for each batch but the first. Two fit into the time index, and one of them is for the end of the segment.
    const log = logOf(9, settings)
    expect(bases(log)).toEqual([0, 2, 4, 6, 8])
    for (const { times } of log.segments) expect(times.bytes).toBeLessThanOrEqual(24)
  })

  it('always has room for the largest timestamp of the segment that ends', () => {
    const log = createLog(machine, { 'index.interval.bytes': String(BATCH_BYTES), 'segment.index.bytes': '24' })
    // The entry comes with the third batch; the largest timestamp is that of the fourth, and of no entry yet.
    const timestamps = [1000, 2000, 3000, 4000]
    appendAll(
      log,
      timestamps.map((timestamp, offset) => ({ values: [value(offset)], timestamp })),
    )
    for (const { times, maxTimestamp } of log.segments.slice(0, -1)) {
      expect([times.lastKey, times.bytes <= 24]).toEqual([maxTimestamp, true])
    }
  })

  it('happens if a record is segment.ms newer than the first records of the segment', () => {
    const log = createLog(machine, { 'segment.ms': '500' })
    appendAll(log, [{ timestamp: 1000 }, { timestamp: 900 }, { timestamp: 1500 }, { timestamp: 1501 }])
    expect(bases(log)).toEqual([0, 3])
  })

  it('does not happen for records without a timestamp, unless the segment has been open for segment.ms', async () => {
    const log = createLog(machine, { 'segment.ms': '500' })
    appendAll(log, [{ timestamp: -1 }, { timestamp: -1 }, { timestamp: 9000 }, { timestamp: -1 }])
    expect(bases(log)).toEqual([0])
    machine.node.clock.jump(501)
    appendAll(log, [{ timestamp: -1 }])
    expect(bases(log)).toEqual([0, 4])
  })

  it('writes the largest timestamp of the segment, and a snapshot of its producers', () => {
    const log = createLog(machine, { 'segment.bytes': '150' })
    appendAll(log, [{ timestamp: 3000 }, { timestamp: 2000 }, { timestamp: 1000 }])
    expect(bases(log)).toEqual([0, 2])
    const view = new DataView(machine.peek(timeIndexFile(0)).buffer)
    expect([view.getBigInt64(0), view.getInt32(8)]).toEqual([3000n, 0])
    expect(machine.names(DIRECTORY)).toContain('00000000000000000002.snapshot')
  })
})

describe('indexes', () => {
  it('get an entry once more than index.interval.bytes were appended since the last entry', () => {
    logOf(6, { 'index.interval.bytes': String(2 * BATCH_BYTES - 1) })
    const view = new DataView(machine.peek(indexFile(0)).buffer)
    const entries = [0, 1].map((entry) => [view.getInt32(8 * entry), view.getInt32(8 * entry + 4)])
    expect(entries).toEqual([
      [2, 2 * BATCH_BYTES],
      [4, 4 * BATCH_BYTES],
    ])
    expect(machine.peek(indexFile(0)).length).toBe(16)
  })
})

describe('a read', () => {
  const all = { upTo: 1000, maxBytes: 10_000, atLeastOne: true }
  const offsets = (bytes: Uint8Array): number[] => {
    const found: number[] = []
    for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) found.push(readBatchHeader(bytes, at).baseOffset)
    return found
  }

  it.each(['0', '4096'])(
    'gives whole batches from the one that holds the offset (index interval %s)',
    async (interval) => {
      const log = createLog(machine, { 'index.interval.bytes': interval })
      appendAll(log, [{ values: ['a', 'b', 'c'] }, { values: ['d'] }, { values: ['e', 'f'] }])
      expect(offsets(await read(machine, log, { offset: 0, ...all }))).toEqual([0, 3, 4])
      expect(offsets(await read(machine, log, { offset: 2, ...all }))).toEqual([0, 3, 4])
      expect(offsets(await read(machine, log, { offset: 3, ...all }))).toEqual([3, 4])
      expect(offsets(await read(machine, log, { offset: 5, ...all }))).toEqual([4])
      expect(offsets(await read(machine, log, { offset: 6, ...all }))).toEqual([])
    },
  )

  it('gives no batch that reaches past the offset it is limited to', async () => {
    const log = createLog(machine)
    appendAll(log, [{ values: ['a', 'b', 'c'] }, { values: ['d', 'e'] }])
    expect(offsets(await read(machine, log, { offset: 0, ...all, upTo: 4 }))).toEqual([0])
    expect(offsets(await read(machine, log, { offset: 0, ...all, upTo: 2 }))).toEqual([])
  })

  it('respects the limit of bytes, unless the first batch must be returned', async () => {
    const log = logOf(5)
    const limited = (maxBytes: number, atLeastOne: boolean) =>
      read(machine, log, { offset: 1, upTo: 5, maxBytes, atLeastOne }).then(offsets)
    expect(await limited(2 * BATCH_BYTES, true)).toEqual([1, 2])
    expect(await limited(2 * BATCH_BYTES - 1, true)).toEqual([1])
    expect(await limited(1, true)).toEqual([1])
    expect(await limited(BATCH_BYTES - 1, false)).toEqual([])
    expect(await limited(BATCH_BYTES, false)).toEqual([1])
  })

  it('gives a batch that is far larger than the limit', async () => {
    const log = logOf(1)
    appendAll(log, [{ values: ['v'.repeat(300_000)] }])
    const bytes = await read(machine, log, { offset: 1, upTo: 2, maxBytes: 10, atLeastOne: true })
    expect(decodeRecords(bytes, 0)[0]!.value!.length).toBe(300_000)
  })

  it('stays within a segment', async () => {
    const log = logOf(5, { 'segment.bytes': String(2 * BATCH_BYTES) })
    expect(offsets(await read(machine, log, { offset: 1, ...all }))).toEqual([1])
    expect(offsets(await read(machine, log, { offset: 2, ...all }))).toEqual([2, 3])
  })

  it('continues in later segments if compaction left nothing more in the one that holds the offset', async () => {
    const log = createLog(machine, { 'segment.bytes': '80' })
    replicate(log, [{ baseOffset: 0 }, { baseOffset: 20 }, { baseOffset: 40 }])
    // What compaction takes from the end of a segment.
    log.segments[1]!.cut(0)
    expect(offsets(await read(machine, log, { offset: 1, ...all }))).toEqual([40])
    expect(offsets(await read(machine, log, { offset: 1, ...all, upTo: 40 }))).toEqual([])
    expect(offsets(await read(machine, log, { offset: 41, ...all }))).toEqual([])
  })

  it('fails if the disk fails', async () => {
    const log = logOf(3)
    machine.node.disk.breakReads(logFile(0), { from: 0, to: 10, once: true })
    await expect(read(machine, log, { offset: 0, ...all })).rejects.toMatchObject({ code: 'IO' })
    expect(offsets(await read(machine, log, { offset: 0, ...all }))).toEqual([0, 1, 2])
  })
})

describe('a look-up by time', () => {
  it('finds the first record, in offset order, whose timestamp is at least the target', async () => {
    const log = createLog(machine, { 'index.interval.bytes': '0', 'segment.bytes': '250' })
    const timestamps = [1000, 3000, 2000, 2500, 4000, 3500]
    appendAll(
      log,
      timestamps.map((timestamp) => ({ timestamp })),
    )
    for (const timestamp of [0, 1000, 1001, 2999, 3000, 3001, 3999, 4000, 4001]) {
      const offset = timestamps.findIndex((each) => each >= timestamp)
      const expected = offset < 0 ? undefined : { offset, timestamp: timestamps[offset] }
      expect(await find(machine, log, timestamp), `at ${timestamp}`).toEqual(expected)
    }
    expect(await find(machine, log, -1)).toEqual({ offset: 4, timestamp: 4000 })
  })

  it('skips segments that are deleted and not removed yet', async () => {
    const log = createLog(machine, { 'segment.bytes': '80' })
    appendAll(log, [{ timestamp: 5000 }, { timestamp: 2000 }, { timestamp: 3000 }])
    log.moveStart(1)
    expect(await find(machine, log, 1000)).toEqual({ offset: 1, timestamp: 2000 })
    expect(await find(machine, log, 4000)).toBeUndefined()
    expect(await find(machine, log, -1)).toEqual({ offset: 2, timestamp: 3000 })
  })

  it('of an empty log finds nothing', async () => {
    const log = createLog(machine)
    expect(await find(machine, log, 0)).toBeUndefined()
    expect(await find(machine, log, -1)).toBeUndefined()
  })

  it('in records that cannot be decoded returns the start of their batch', async () => {
    const log = createLog(machine)
    const compressed = batchOf({ values: ['a', 'b'], timestamp: 2000 })
    compressed[22] = 1
    writeCrc(compressed, 0, simCodecs.crc32c)
    appendAll(log, [{ timestamp: 1000 }])
    expect(log.append(compressed, 0).kind).toBe('appended')
    expect(await find(machine, log, 1500)).toEqual({ offset: 1, timestamp: 2000 })
  })
})

describe('a flush', () => {
  it('moves the flushed end to what was appended before it', async () => {
    const log = logOf(3)
    let flushed = -1
    log.flush(() => {
      flushed = log.flushedEnd
    })
    appendAll(log, [{}])
    await machine.runAll()
    expect(flushed).toBe(3)
    await flush(machine, log)
    expect(log.flushedEnd).toBe(4)
  })

  it('serves requests that overlap as one', async () => {
    const log = logOf(3)
    let syncs = 0
    machine.node.disk.injector = ({ kind, path }) => {
      if (kind === 'sync' && path === logFile(0)) syncs++
      return undefined
    }
    const done: number[] = []
    for (let index = 0; index < 5; index++) {
      log.flush(() => done.push(index))
      appendAll(log, [{}])
    }
    await machine.runAll()
    expect(done).toEqual([0, 1, 2, 3, 4])
    expect(syncs).toBe(2)
    expect(log.flushedEnd).toBe(7)
  })

  it('is triggered by flush.messages and by flush.ms', async () => {
    const byCount = logOf(1, { 'flush.messages': '2' })
    await machine.runAll()
    expect(byCount.flushedEnd).toBe(0)
    appendAll(byCount, [{}])
    await machine.runAll()
    expect(byCount.flushedEnd).toBe(2)
    machine = new SimulatedMachine()
    const byTime = logOf(1, { 'flush.ms': '50' })
    await machine.runAll()
    expect(byTime.flushedEnd).toBe(1)
    expect(machine.machines.loop.nowUs).toBeGreaterThanOrEqual(50_000)
  })

  it.each([{}, { 'flush.ms': '3600000' }])(
    'follows a lowered flush.ms without another append (before: %j)',
    async (before) => {
      const log = logOf(1, before)
      log.configure(configOf({ 'flush.ms': '50' }))
      await machine.runAll()
      expect(log.flushedEnd).toBe(1)
      expect(machine.machines.loop.nowUs).toBeLessThan(1_000_000)
    },
  )

  it('that fails is not retried, and halts the broker', async () => {
    const log = logOf(3)
    machine.node.disk.injector = ({ kind }) => (kind === 'sync' ? { kind: 'error' } : undefined)
    let isDone = false
    log.flush(() => {
      isDone = true
    })
    await machine.runAll()
    expect(isDone).toBe(false)
    expect(log.flushedEnd).toBe(0)
    expect(machine.halts).toMatchObject([{ code: 'IO' }])
  })
})

it('a new start offset hides the records below it, even within a batch', async () => {
  const log = createLog(machine)
  appendAll(log, [{ values: ['a', 'b', 'c'] }, { values: ['d'] }])
  log.moveStart(2)
  expect(await valuesOf(machine, log)).toEqual(['c', 'd'])
  expect(log.epochs.entries).toEqual([{ epoch: 0, startOffset: 2 }])
  expect(() => log.read({ offset: 1, upTo: 4, maxBytes: 1, atLeastOne: true }, () => undefined)).toThrow(
    'reads lie within the log',
  )
})
