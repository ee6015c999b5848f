import { beforeEach, describe, expect, it } from 'vitest'
import { UncleanableError } from '../../../../../src/broker/log/cleaner/batch-reader.ts'
import type { PartitionLog } from '../../../../../src/broker/log/partition-log.ts'
import {
  appendAll,
  createLog,
  DIRECTORY,
  find,
  flush,
  hex,
  logFile,
  markerOf,
  read,
  valuesOf,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { readBatchHeader } from '../../../../../src/protocol/record-batch.ts'
import {
  appendKeyed,
  beginCleaning,
  clean,
  contentOf,
  keyed,
  smallSegments,
} from '../../../../support/broker/cleaner-fixture.ts'

const HOUR_MS = 3_600_000

let machine: SimulatedMachine
let log: PartitionLog

beforeEach(() => {
  machine = new SimulatedMachine()
  log = createLog(machine, { ...smallSegments, 'delete.retention.ms': String(HOUR_MS) })
})

/** From now on segments may be larger, so that a cleaner makes one of several. */
function allowLargeSegments(): void {
  log.configure({ ...log.config, segmentBytes: 10_000 })
}

function pass(ms: number): Promise<void> {
  const { clock, promises } = machine.world
  return machine.run(new Promise((resolve) => void clock.setTimer(ms * 1000, () => resolve(promises.mark()))))
}

const names = (suffix: string) => machine.names(DIRECTORY).filter((name) => name.endsWith(suffix))

describe('a cleaned log', () => {
  it('keeps the last record of each key at its offset, and its active segment unchanged', async () => {
    appendKeyed(log, ['a=1 b=1', 'a=2', 'c=1', 'b=2 a=3', 'a=4'])
    expect(await clean(machine, log)).toBe(true)
    expect(contentOf(machine, log)).toEqual([['0–1 empty'], ['2–2 empty'], ['3 c=1'], ['4 b=2, 5 a=3'], ['6 a=4']])
    expect([log.cleanedTo, log.endOffset]).toEqual([6, 7])
  })

  it('finds the largest timestamp among its records, although an emptied batch has a larger one', async () => {
    const records = [{ timestamp: 9000, key: Uint8Array.of(97), value: Uint8Array.of(49) }]
    appendKeyed(log, ['a=1'], { records })
    appendKeyed(log, ['a=2', 'b=1'])
    await clean(machine, log)
    expect(contentOf(machine, log)[0]).toEqual(['0–0 empty'])
    expect(await find(machine, log, -1)).toEqual({ offset: 1, timestamp: 1000 })
  })

  it('keeps the header of each batch that its producer may retry, for replicas that copy the log', async () => {
    for (let baseSequence = 0; baseSequence < 7; baseSequence++) {
      appendKeyed(log, ['a=1'], { producerId: 7, producerEpoch: 0, baseSequence })
    }
    appendKeyed(log, ['a=2', 'b=1'])
    allowLargeSegments()
    await clean(machine, log)
    expect(contentOf(machine, log)[0]).toEqual([...[2, 3, 4, 5, 6].map((at) => `${at}–${at} empty`), '7 a=2'])
  })

  it('has one segment in place of several small ones, whose last offset stays known', async () => {
    appendKeyed(log, ['a=1 b=1', 'c=1', 'a=2', 'b=2', 'd=1'])
    allowLargeSegments()
    await clean(machine, log)
    expect(contentOf(machine, log)).toEqual([['2 c=1', '3 a=2', '4 b=2'], ['5 d=1']])
    expect(log.segments.map(({ baseOffset, endOffset }) => [baseOffset, endOffset])).toEqual([
      [0, 5],
      [5, 6],
    ])
    expect(await valuesOf(machine, log)).toEqual(['1', '2', '2', '1'])
  })

  it('is recorded in the checkpoint, so that the next cleaning begins there', async () => {
    appendKeyed(log, ['a=1', 'b=1', 'c=1'])
    await clean(machine, log)
    expect(log.cleanedTo).toBe(2)
    expect(await clean(machine, log)).toBeUndefined()
    appendKeyed(log, ['a=2', 'd=1'])
    await clean(machine, log)
    expect(contentOf(machine, log).flat()).toEqual(['0–0 empty', '1 b=1', '2 c=1', '3 a=2', '4 d=1'])
  })

  it('takes several cleanings if its keys do not fit in memory, and is right after each', async () => {
    appendKeyed(log, ['a=1', 'b=1', 'c=1', 'a=2', 'b=2', 'c=2', 'd=1'])
    const ends: number[] = []
    while ((await clean(machine, log, { mapBytesMax: 72 })) !== undefined) ends.push(log.cleanedTo)
    expect(ends).toEqual([2, 4, 6])
    allowLargeSegments()
    expect(
      contentOf(machine, log)
        .flat()
        .filter((batch) => !batch.endsWith('empty')),
    ).toEqual([...['3 a=2', '4 b=2', '5 c=2', '6 d=1']])
  })

  it('drops records without a key, which were written before the topic was compacted', async () => {
    appendAll(log, [{ values: ['without a key'] }])
    appendKeyed(log, ['a=1', 'b=1'])
    await clean(machine, log)
    expect(await valuesOf(machine, log)).toEqual(['1', '1'])
  })
})

describe('a tombstone', () => {
  it('stays for delete.retention.ms after its first cleaning, and removes earlier values at once', async () => {
    appendKeyed(log, ['a=1 b=1', 'a', 'c=1'])
    await clean(machine, log)
    expect(contentOf(machine, log).flat()).toEqual(['1 b=1', '2 a', '3 c=1'])
    const horizonMs = readBatchHeader(machine.peek(logFile(2)), 0).baseTimestamp
    expect(horizonMs - machine.world.clock.wallMs()).toBeGreaterThan(HOUR_MS - 1000)
    await pass(HOUR_MS / 2)
    appendKeyed(log, ['d=1'])
    await clean(machine, log)
    expect(contentOf(machine, log).flat()).toContain('2 a')
    await pass(HOUR_MS / 2)
    appendKeyed(log, ['e=1'])
    await clean(machine, log)
    expect(contentOf(machine, log).flat()).toEqual(['1 b=1', '2–2 empty', '3 c=1', '4 d=1', '5 e=1'])
  })

  it('stays beyond its horizon while a replica is out of sync, and goes with the first cleaning after that', async () => {
    appendKeyed(log, ['a=1 b=1', 'a', 'c=1'])
    await clean(machine, log, { areAllInSync: false })
    await pass(2 * HOUR_MS)
    appendKeyed(log, ['b=2', 'd=1'])
    await clean(machine, log, { areAllInSync: false })
    expect(contentOf(machine, log).flat()).toEqual(['0–1 empty', '2 a', '3 c=1', '4 b=2', '5 d=1'])
    appendKeyed(log, ['e=1'])
    await clean(machine, log)
    expect(contentOf(machine, log).flat()).not.toContain('2 a')
  })
})

describe('transactions in a cleaned log', () => {
  const of = (producerId: number, baseSequence = 0) => ({
    producerId,
    producerEpoch: 0,
    baseSequence,
    isTransactional: true,
  })
  const end = (type: 'ABORT' | 'COMMIT', producerId: number) => log.append(markerOf(type, producerId), 0)

  it('that were aborted lose their records, which do not supersede earlier values', async () => {
    appendKeyed(log, ['a=1'])
    appendKeyed(log, ['a=2'], of(7))
    end('ABORT', 7)
    appendKeyed(log, ['b=1'], of(7, 1))
    end('COMMIT', 7)
    appendKeyed(log, ['c=1'])
    await clean(machine, log)
    expect(contentOf(machine, log).flat()).toEqual(['0 a=1', '1–1 empty', '2 marker', '3 b=1', '4 marker', '5 c=1'])
  })

  it('whose index cannot be read fail the round, not the broker', async () => {
    appendKeyed(log, ['a=1'], of(7))
    end('ABORT', 7)
    appendKeyed(log, ['c=1'])
    machine.node.disk.injector = ({ kind, path }) =>
      kind === 'read' && path.endsWith('.txnindex') ? { kind: 'error' } : undefined
    await expect(clean(machine, log)).rejects.toThrow(UncleanableError)
  })

  it('are durably decided before any record is removed because of them', async () => {
    appendKeyed(log, ['a=1'])
    appendKeyed(log, ['a=2'], of(7))
    appendKeyed(log, ['b=1'])
    await flush(machine, log)
    end('COMMIT', 7)
    expect(await machine.run(beginCleaning(machine, log)!)).toBe(true)
    expect(contentOf(machine, log).flat()).toEqual(['0–0 empty', '1 a=2', '2 b=1', '3 marker'])
    expect(log.flushedEnd).toBe(4)
  })

  it('keep their markers as long as they have a batch, and for delete.retention.ms after that', async () => {
    appendKeyed(log, ['a=1'], of(7))
    end('COMMIT', 7)
    appendKeyed(log, ['b=1'], of(7, 1))
    end('COMMIT', 7)
    appendKeyed(log, ['a=2', 'c=1'])
    allowLargeSegments()
    await clean(machine, log)
    expect(contentOf(machine, log)[0]).toEqual(['1 marker', '2 b=1', '3 marker', '4 a=2'])
    for (const [passed, left] of [
      [0, ['1 marker', '2 b=1', '3 marker', '4 a=2']],
      [HOUR_MS, ['2 b=1', '3 marker', '4 a=2']],
    ] as const) {
      await pass(passed)
      log.configure({ ...log.config, segmentBytes: 14 })
      appendKeyed(log, [`d=${passed}`])
      allowLargeSegments()
      await clean(machine, log)
      expect(contentOf(machine, log).flat()).toEqual(expect.arrayContaining([...left]))
    }
    expect(contentOf(machine, log).flat()).not.toContain('1 marker')
  })
})

describe('a cleaner', () => {
  it('lets readers continue in replaced segments for file.delete.delay.ms', async () => {
    appendKeyed(log, ['a=1', 'a=2', 'b=1'])
    await flush(machine, log)
    const [first] = log.segments
    await clean(machine, log)
    expect(names('.deleted')).toHaveLength(3)
    const bytes = new Uint8Array(first!.bytes)
    await machine.run(
      new Promise<void>((resolve) => first!.file.read(0, bytes, () => resolve(machine.world.promises.mark()))),
    )
    expect(readBatchHeader(bytes, 0).recordCount).toBe(1)
    await pass(log.config.fileDeleteDelayMs)
    expect(names('.deleted')).toEqual([])
    expect(first!.isClosed).toBe(true)
  })

  it('aborts its work if the log is truncated, and leaves no files', async () => {
    appendKeyed(log, ['a=1', 'a=2', 'a=3', 'a=4'])
    await flush(machine, log)
    const isCleaning = beginCleaning(machine, log)!
    await machine.runEvents(2)
    await machine.run(log.truncate(2))
    expect(await machine.run(isCleaning)).toBe(false)
    expect(contentOf(machine, log).flat()).toEqual(['0 a=1', '1 a=2'])
    expect([names('.cleaned'), log.cleanedTo]).toEqual([[], 0])
  })

  it('delays a truncation until the segment swap has finished', async () => {
    appendKeyed(log, ['a=1', 'a=2', 'a=3', 'a=4'])
    await flush(machine, log)
    const isCleaning = beginCleaning(machine, log)!
    while (names('.swap').length === 0) await machine.runEvents(1)
    await machine.run(log.truncate(2))
    await machine.run(isCleaning)
    expect(contentOf(machine, log).flat()).toEqual(['0–0 empty', '1 a=2'])
    expect(names('.swap')).toEqual([])
  })

  it('leaves no files behind if the log is removed', async () => {
    appendKeyed(log, ['a=1', 'a=2', 'a=3'])
    await flush(machine, log)
    const isCleaning = beginCleaning(machine, log)!
    while (names('.cleaned').length === 0) await machine.runEvents(1)
    await machine.run(new Promise<void>((resolve) => log.discard(() => resolve(machine.world.promises.mark()))))
    expect(names('.cleaned')).toEqual([])
    // Nobody has a file of it open.
    machine.world.disk.rename(DIRECTORY, 'gone')
    expect(await machine.run(isCleaning)).toBe(false)
  })

  it('leaves a damaged log unchanged, and reports where the damage is', async () => {
    appendKeyed(log, ['a=1', 'a=2', 'b=1'])
    await flush(machine, log)
    machine.node.disk.rot(logFile(1), 65, 3)
    const bytes = () => log.segments.map(({ file }) => hex(machine.peek(file.path)))
    const before = bytes()
    await expect(clean(machine, log)).rejects.toThrow(UncleanableError)
    await expect(clean(machine, log)).rejects.toThrow(
      /00000000000000000001\.log has a corrupt batch at or after byte 0/,
    )
    expect([bytes(), names('.cleaned')]).toEqual([before, []])
  })

  it.each(['.log.cleaned', '.index.cleaned'])('changes nothing if the disk has no room for %s', async (full) => {
    appendKeyed(log, ['a=1 b=1', 'a=2', 'b=2'])
    await flush(machine, log)
    machine.node.disk.injector = ({ kind, path }) =>
      kind === 'append' && path.endsWith(full) ? { kind: 'full' } : undefined
    const result = clean(machine, log)
    if (full.startsWith('.log')) {
      await expect(result).rejects.toMatchObject({ code: 'FULL' })
      expect(contentOf(machine, log).flat()).toEqual(['0 a=1, 1 b=1', '2 a=2', '3 b=2'])
    } else expect(await result).toBe(true)
    expect([names('.cleaned'), machine.halts]).toEqual([[], []])
  })

  it('leaves a log in which a read from any offset returns the right batch', async () => {
    appendKeyed(log, ['a=1 b=1 c=1', 'a=2', 'b=2', 'd=1'])
    allowLargeSegments()
    await clean(machine, log)
    for (const offset of [0, 1, 2, 3, 4, 5]) {
      const bytes = await read(machine, log, { offset, upTo: 6, maxBytes: 1, atLeastOne: true })
      expect(readBatchHeader(bytes, 0).lastOffset, `from ${offset}`).toBe([2, 2, 2, 3, 4, 5][offset])
    }
  })
})

it('keeps the header of the first batch of a leader epoch, from which a new replica learns where the epoch begins', async () => {
  log.configure({ ...log.config, segmentBytes: 400 })
  for (const [value, epoch] of [0, 0, 1, 1, 1, 1].entries()) log.append(keyed(`a=${value}`), epoch)
  await clean(machine, log)
  expect(contentOf(machine, log)).toEqual([['2–2 empty', '4 a=4'], ['5 a=5']])
})

it('closes its new segment after a disk error, because a removal may rename the directory before the broker stops', async () => {
  const machine = new SimulatedMachine()
  const { disk } = machine.node
  const log = createLog(machine, smallSegments)
  appendKeyed(log, ['a=1', 'a=2', 'b=1'])
  disk.injector = ({ kind, path }) => (kind === 'append' && path.endsWith('.cleaned') ? { kind: 'error' } : undefined)
  await expect(clean(machine, log)).rejects.toMatchObject({ code: 'IO' })
  expect([...disk.openFiles].filter(({ path }) => path.endsWith('.cleaned'))).toEqual([])
})
