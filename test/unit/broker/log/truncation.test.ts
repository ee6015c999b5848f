import { beforeEach, describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import {
  appendAll,
  batchOf,
  bytesOfLog,
  createLog,
  DIRECTORY,
  file,
  find,
  flush,
  killAndLoad,
  load,
  logFile,
  replicate,
  text,
  valuesOf,
} from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { DiskError } from '../../../../src/world/disk.ts'

const settings = { 'segment.bytes': '600', 'index.interval.bytes': '0' }
const value = (offset: number): string => String(offset).padEnd(100, '.')
const values = (count: number, from = 0): string[] => Array.from({ length: count }, (_, index) => value(from + index))

let machine: SimulatedMachine
let log: PartitionLog

/** A log of ten records, one a batch, in segments that begin at 0, 3, 6 and 9; a new leader at 5. */
beforeEach(async () => {
  machine = new SimulatedMachine()
  log = createLog(machine, settings)
  for (let offset = 0; offset < 10; offset++) {
    const sent = { values: [value(offset)], timestamp: 1000 + offset, producerId: 7, producerEpoch: 0 }
    appendAll(log, [{ ...sent, baseSequence: offset }], offset < 5 ? 0 : 1)
  }
  await machine.syncDirectory('')
})

const bases = (): number[] => log.segments.map(({ baseOffset }) => baseOffset)

it('keeps the only snapshot of its producers through a shutdown on a full disk', async () => {
  log.moveStart(10)
  await flush(machine, log)
  log.removeBelow(10)
  machine.node.disk.capacityBytes = 1
  await machine.run(log.prepareClose())
  machine.node.disk.repair()
  const loaded = await killAndLoad(machine, { settings, startOffset: 10 })
  expect(loaded.producers.entries()).toMatchObject([{ producerId: 7 }])
})

describe('a truncation', () => {
  it.each([
    [10, [0, 3, 6, 9]],
    [9, [0, 3, 6, 9]],
    [8, [0, 3, 6]],
    [6, [0, 3, 6]],
    [5, [0, 3]],
    [0, [0]],
  ])('to %i keeps the segments %j', async (endOffset, segments) => {
    await machine.run(log.truncate(endOffset))
    expect(log.endOffset).toBe(endOffset)
    expect(log.flushedEnd).toBeLessThanOrEqual(endOffset)
    expect(bases()).toEqual(segments)
    expect(await valuesOf(machine, log)).toEqual(values(endOffset))
  })

  it('forgets the producers, epochs and timestamps of the removed records', async () => {
    await machine.run(log.truncate(5))
    expect(log.epochs.entries).toEqual([{ epoch: 0, startOffset: 0 }])
    expect(log.producers.entries()[0]!.batches.at(-1)).toMatchObject({ lastSequence: 4, lastOffset: 4 })
    expect(await find(machine, log, -1)).toEqual({ offset: 4, timestamp: 1004 })
    expect(await find(machine, log, 1005)).toBeUndefined()
    expect(machine.names(DIRECTORY).filter((name) => name.endsWith('.snapshot'))).toEqual([
      '00000000000000000003.snapshot',
    ])
    expect(text(machine.peek(file('leader-epoch-checkpoint')))).toBe('0\n1\n0 0\n')
  })

  it('ends before a batch that reaches past the end asked for', async () => {
    appendAll(log, [{ values: ['a', 'b', 'c', 'd'] }], 1)
    await machine.run(log.truncate(12))
    expect(log.endOffset).toBe(10)
  })

  it('leaves an empty log at the start offset if that is inside the removed batch', async () => {
    machine = new SimulatedMachine()
    log = createLog(machine, settings)
    appendAll(log, [{ values: ['a', 'b', 'c', 'd', 'e'] }, { values: ['f'] }])
    log.moveStart(2)
    await machine.run(log.truncate(4))
    expect([log.startOffset, log.endOffset]).toEqual([2, 2])
    expect(bases()).toEqual([2])
    appendAll(log, [{ values: ['x'] }])
    expect(await valuesOf(machine, log)).toEqual(['x'])
  })

  it('is reported once it is durable', async () => {
    const truncated = log.truncate(4)
    const isTold = () => machine.events.some(({ type }) => type === 'LogTruncated')
    expect(isTold()).toBe(false)
    await machine.run(truncated)
    expect(machine.events.slice(-2)).toEqual([
      { type: 'LogTruncated', partition: DIRECTORY, endOffset: 4 },
      { type: 'SegmentsCut', partition: DIRECTORY },
    ])
  })

  it.each([10, 11])('to %i, at or above the end, forgets only an epoch without records', async (endOffset) => {
    log.beginEpoch(2)
    await machine.run(log.truncate(endOffset))
    expect(machine.events.some(({ type }) => type === 'LogTruncated')).toBe(false)
    expect(log.endOffset).toBe(10)
    expect(log.epochs.latest).toBe(1)
  })

  it('of a compacted log ends where it was asked to, also between two batches', async () => {
    machine = new SimulatedMachine()
    log = createLog(machine, settings)
    replicate(log, [{ baseOffset: 4, values: [value(4)] }, { baseOffset: 20 }, { baseOffset: 40 }])
    await flush(machine, log)
    await machine.run(log.truncate(30))
    expect(log.endOffset).toBe(30)
    await machine.run(log.truncate(15))
    expect([log.endOffset, log.flushedEnd]).toEqual([15, 15])
    expect(await valuesOf(machine, log)).toEqual([value(4)])
    appendAll(log, [{ values: ['x'] }])
    expect(log.endOffset).toBe(16)
  })

  it('lets the log grow again, from its new end', async () => {
    await machine.run(log.truncate(4))
    appendAll(log, [{ values: ['again'], timestamp: 5000 }], 2)
    await flush(machine, log)
    expect(log.flushedEnd).toBe(5)
    expect(log.epochs.entries.at(-1)).toEqual({ epoch: 2, startOffset: 4 })
    const loaded = await killAndLoad(machine, { settings })
    expect(await valuesOf(machine, loaded)).toEqual([...values(4), 'again'])
  })

  it('is not undone by a power loss', async () => {
    await flush(machine, log)
    await machine.run(log.truncate(4))
    machine.crash('powerLoss')
    machine.startProcess()
    const loaded = await load(machine, { settings, recoveryPoint: 4 })
    expect(await valuesOf(machine, loaded)).toEqual(values(4))
    expect(loaded.epochs.entries).toEqual([{ epoch: 0, startOffset: 0 }])
  })

  it('persists the recovery point below the new end before anything is cut', async () => {
    const machine = new SimulatedMachine()
    const points: number[] = []
    const bytes: number[] = []
    const log = createLog(machine, settings, (of, done) => {
      points.push(of.recoveryPoint)
      bytes.push(bytesOfLog(of))
      done(undefined)
    })
    appendAll(
      log,
      Array.from({ length: 8 }, (_, index) => ({ values: [value(index)] })),
    )
    await flush(machine, log)
    const before = bytesOfLog(log)
    await machine.run(log.truncate(4))
    expect(points).toEqual([4])
    expect(bytes).toEqual([before])
  })

  it('waits for a flush under way, and answers flushes that were asked for meanwhile', async () => {
    let flushes = 0
    log.flush(() => flushes++)
    const truncated = log.truncate(4)
    await machine.runEvents(2)
    log.flush(() => flushes++)
    await machine.run(truncated)
    await machine.runAll()
    expect(flushes).toBe(2)
    expect(log.flushedEnd).toBe(4)
  })

  it('does not wait for a backlog of flushes, which continues afterwards', async () => {
    appendAll(
      log,
      values(90, 10).map((each) => ({ values: [each] })),
      1,
    )
    await machine.run(log.truncate(95))
    expect(log.flushedEnd).toBeLessThan(10)
    await machine.runAll()
    expect([log.flushedEnd, log.recoveryPoint]).toEqual([95, 95])
    machine.crash('powerLoss')
    machine.startProcess()
    expect(await valuesOf(machine, await load(machine, { settings, recoveryPoint: 95 }))).toEqual(values(95))
  })

  it('admits no append and no second truncation meanwhile, and delays retention', async () => {
    const truncated = log.truncate(4)
    expect(() => log.append(batchOf(), 1)).toThrow('nothing is appended to a log while it is truncated or removed')
    await expect(log.truncate(3)).rejects.toThrow('only one truncation runs at a time')
    expect(log.retainedStart(2 ** 50, 10)).toBe(0)
    await machine.run(truncated)
    appendAll(log, [{}], 1)
  })

  it('below the log start fails an assertion', async () => {
    log.moveStart(3)
    await expect(log.truncate(2)).rejects.toThrow('a truncation ends at or above the start')
  })

  it('keeps producers from expiring until it ends, because it may reopen their transactions', async () => {
    const truncated = log.truncate(5)
    log.expireProducers(Number.MAX_SAFE_INTEGER, 1)
    expect(log.producers.size).toBe(1)
    await machine.run(truncated)
    log.expireProducers(Number.MAX_SAFE_INTEGER, 1)
    expect(log.producers.size).toBe(0)
  })
})

describe('a log that restarts', () => {
  it('does not wait for a backlog of flushes, and is durable without it', async () => {
    log.flush()
    await machine.runAll()
    appendAll(
      log,
      values(90, 10).map((each) => ({ values: [each] })),
      1,
    )
    const flushedEnds: number[] = []
    log.onFlushed(() => flushedEnds.push(log.flushedEnd))
    await machine.run(log.beginAt(200))
    expect(flushedEnds.filter((end) => end < 200)).toEqual([])
    machine.crash('powerLoss')
    machine.startProcess()
    const loaded = await load(machine, { settings, recoveryPoint: 200, startOffset: 200 })
    expect(loaded.segments.map(({ baseOffset, endOffset }) => [baseOffset, endOffset])).toEqual([[200, 200]])
  })

  it('loses all records, and continues from the new offset', async () => {
    await machine.run(log.beginAt(50))
    expect([log.startOffset, log.endOffset, log.flushedEnd, bases()]).toEqual([50, 50, 50, [50]])
    expect([log.epochs.entries, log.producers.entries()]).toEqual([[], []])
    appendAll(log, [{ values: ['x'] }], 3)
    expect(await valuesOf(machine, log)).toEqual(['x'])
  })

  it('shows readers the new start with the new segment, and checkpoints it only once that is durable', async () => {
    const seen = new Set<string>()
    const look = (): void => {
      seen.add(`segment ${bases()[0]}, start ${log.startOffset}, checkpoint ${log.startToCheckpoint}`)
      if (!log.isOpen) machine.world.clock.setTimer(1, look)
    }
    const restarted = log.beginAt(50)
    look()
    await machine.run(restarted)
    look()
    expect([...seen]).toEqual([
      'segment 0, start 0, checkpoint 0',
      'segment 50, start 50, checkpoint 0',
      'segment 50, start 50, checkpoint 50',
    ])
  })

  it('at the base offset of its empty last segment keeps the file of that segment', async () => {
    log.moveStart(10)
    expect(bases()).toEqual([0, 3, 6, 9, 10])
    await flush(machine, log)
    await machine.run(log.beginAt(10))
    // The snapshot at that offset told of records that may never have been committed.
    expect(log.producers.entries()).toEqual([])
    appendAll(log, [{ values: ['x'] }], 3)
    await flush(machine, log)
    const loaded = await killAndLoad(machine, { settings, startOffset: 10 })
    expect(await valuesOf(machine, loaded)).toEqual(['x'])
  })

  it('at its old end announces that first, and then checkpoints its new start', async () => {
    machine = new SimulatedMachine()
    const checkpoints: string[] = []
    log = createLog(machine, settings, (of, done) => {
      checkpoints.push(`start ${of.startOffset}, restart ${of.announcedRestart ?? 'none'}`)
      done(undefined)
    })
    replicate(log, [{ baseOffset: 0, values: ['a', 'b', 'c'] }])
    await machine.run(log.beginAt(3))
    expect(checkpoints).toEqual(['start 0, restart none', 'start 0, restart 3', 'start 3, restart 3'])
  })

  it('fails the log directory if its new start cannot be checkpointed', async () => {
    machine = new SimulatedMachine()
    log = createLog(machine, settings, ({ startOffset }, done) =>
      done(startOffset === 3 ? new DiskError('IO', 'checkpoint', 'the disk fails') : undefined),
    )
    replicate(log, [{ baseOffset: 0, values: ['a', 'b', 'c'] }])
    await expect(machine.run(log.beginAt(3))).rejects.toMatchObject({ code: 'IO' })
    expect(machine.halts).toHaveLength(1)
    expect(() => appendAll(log, [{}])).toThrow('not appended: failed')
  })

  it('lowers the recovery point to its old start before it removes several segments', async () => {
    machine = new SimulatedMachine()
    const checkpoints: unknown[] = []
    log = createLog(machine, settings, ({ recoveryPoint }, done) => {
      checkpoints.push({ recoveryPoint, bases: bases() })
      done(undefined)
    })
    appendAll(
      log,
      values(8).map((one) => ({ values: [one] })),
    )
    log.moveStart(1)
    await machine.run(log.beginAt(50))
    expect(checkpoints).toEqual([
      { recoveryPoint: 1, bases: [0, 3, 6] },
      { recoveryPoint: 50, bases: [50] },
    ])
  })

  it('may restart below its end while it is empty, and persists its recovery point first', async () => {
    machine = new SimulatedMachine()
    const points: number[] = []
    log = createLog(machine, settings, (of, done) => {
      points.push(of.recoveryPoint)
      done(undefined)
    })
    await machine.run(log.beginAt(105))
    await machine.run(log.beginAt(100))
    expect([log.startOffset, log.endOffset, points]).toEqual([100, 100, [105, 100, 100]])
    replicate(log, [{ baseOffset: 100, values: ['a', 'b', 'c', 'd', 'e', 'f', 'g'] }])
    log.moveStart(105)
    expect(await valuesOf(machine, log)).toEqual(['f', 'g'])
    await machine.run(log.beginAt(100))
    expect([log.startOffset, log.endOffset]).toEqual([100, 100])
  })
})

describe('a truncation that the disk does not carry out', () => {
  it('leaves the log as it was if the recovery point cannot be persisted', async () => {
    const machine = new SimulatedMachine()
    const log = createLog(machine, settings, (_of, done) => {
      machine.node.disk.capacityBytes = 1
      try {
        machine.world.disk.open('full', { create: true }).append([new Uint8Array(9)])
      } catch (error) {
        done(error as Parameters<typeof done>[0])
      }
    })
    appendAll(
      log,
      Array.from({ length: 8 }, (_, index) => ({ values: [value(index)] })),
    )
    await expect(machine.run(log.truncate(4))).rejects.toMatchObject({ code: 'FULL' })
    expect(log.endOffset).toBe(8)
    expect(await valuesOf(machine, log)).toEqual(values(8))
    machine.node.disk.repair()
    appendAll(log, [{}])
    await flush(machine, log)
    expect([log.flushedEnd, log.recoveryPoint]).toEqual([9, 9])
    expect(machine.halts).toEqual([])
  })

  it('waits for space if the leader epochs do not fit', async () => {
    let failures = 2
    machine.node.disk.injector = ({ kind, path }) =>
      kind === 'append' && path.includes('leader-epoch') && failures-- > 0 ? { kind: 'full' } : undefined
    await machine.run(log.truncate(4))
    expect([failures < 0, log.endOffset, machine.halts]).toEqual([true, 4, []])
  })

  it('waits for space if the segment at which the log restarts does not fit', async () => {
    const { disk } = machine.node
    let failures = 2
    disk.injector = ({ kind, path }) =>
      kind === 'create' && path.endsWith('50.timeindex') && failures-- > 0 ? { kind: 'full' } : undefined
    await machine.run(log.beginAt(50))
    expect([failures < 0, log.startOffset, log.endOffset, machine.halts]).toEqual([true, 50, 50, []])
    expect([...disk.openFiles].filter(({ path }) => path === logFile(50))).toHaveLength(1)
  })

  it('halts the broker if it cannot be made durable', async () => {
    await flush(machine, log)
    machine.node.disk.injector = ({ kind, path }) =>
      kind === 'sync' && path === logFile(3) ? { kind: 'error' } : undefined
    log.truncate(4).catch(() => undefined)
    await machine.runAll()
    expect(machine.halts).toMatchObject([{ code: 'IO' }])
  })
})
