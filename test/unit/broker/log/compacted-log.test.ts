import { beforeEach, describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import {
  bytesOf,
  createLog,
  DIRECTORY,
  file,
  flush,
  load,
  logFile,
  replicate,
  valuesOf,
} from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { bases, reloadAfter } from './ten-batches.ts'

/** One record a segment. */
const settings = { 'segment.bytes': '80', 'cleanup.policy': 'compact' }
const kept = [3, 10, 30]

let machine: SimulatedMachine
let log: PartitionLog

/** What compaction left: segments that begin at 0, 4, 11, and hold the records 3, 10 and 30. */
beforeEach(() => {
  machine = new SimulatedMachine()
  log = createLog(machine, settings)
  replicate(
    log,
    kept.map((offset) => ({ baseOffset: offset, values: [String(offset)] })),
  )
})

describe('recovery of a compacted log', () => {
  it('keeps the records after its gaps', async () => {
    const loaded = await reloadAfter(machine, () => undefined, { settings })
    expect([bases(loaded), loaded.endOffset]).toEqual([[0, 4, 11], 31])
    expect(await valuesOf(machine, loaded)).toEqual(kept.map(String))
  })

  it('keeps the unflushed records after a copied gap through a kill, even if the topic is no longer compacted', async () => {
    const loaded = await reloadAfter(machine, () => undefined, { settings: {} })
    expect(await valuesOf(machine, loaded)).toEqual(kept.map(String))
  })

  it.each([
    ['the topic is compacted', {}, 3],
    ['a cleaner checkpoint shows that it was', { settings: {}, cleanedTo: 1 }, 3],
    ['the recovery point covers them', { settings: {}, recoveryPoint: 11 }, 2],
    ['there is no sign of compaction', { settings: {} }, 0],
  ])('decides whether a gap between batches is from compaction if %s', async (_why, reload, count) => {
    const loaded = await reloadAfter(machine, () => machine.world.disk.remove(file('has-gaps')), {
      settings,
      ...reload,
    })
    expect(await valuesOf(machine, loaded)).toEqual(kept.slice(0, count).map(String))
  })

  it.each([
    ['a cleaner checkpoint covers it', { cleanedTo: 11 }, ['3', '30']],
    ['the recovery point covers it', { recoveryPoint: 11 }, ['3', '30']],
    ['the log came without any checkpoint', { recoveryPoint: undefined }, ['3', '30']],
    ['nobody had', { cleanedTo: 10, recoveryPoint: 10 }, ['3']],
  ])('decides whether a missing segment is from compaction if %s', async (_who, reload, values) => {
    const lost = () => machine.world.disk.remove(logFile(4))
    expect(await valuesOf(machine, await reloadAfter(machine, lost, { settings, ...reload }))).toEqual(values)
    // Nothing is deleted of what may have been right.
    const strays = machine.names(DIRECTORY).filter((name) => name.endsWith('.stray'))
    expect(strays).toEqual(values.length === 1 ? ['00000000000000000011.log.stray'] : [])
  })

  it('keeps later records after a truncation into a gap, even if they begin a new segment', async () => {
    await machine.run(log.truncate(20))
    replicate(log, [{ baseOffset: 25, values: ['25'] }])
    expect(bases(log)).toEqual([0, 4, 11])
    expect(await valuesOf(machine, await reloadAfter(machine, () => undefined, { settings }))).toEqual([
      '3',
      '10',
      '25',
    ])
  })

  it("lowers the cleaner's offset before the recovery point, so that a crash in a truncation cannot hide a lost segment", async () => {
    const checkpoints: (readonly [cleanedTo: number, recoveryPoint: number])[] = []
    machine = new SimulatedMachine()
    const cleaned = createLog(machine, settings, ({ cleanedTo, recoveryPoint }, done) => {
      checkpoints.push([cleanedTo, recoveryPoint])
      done(undefined)
    })
    replicate(cleaned, [{}, {}, {}])
    await flush(machine, cleaned)
    cleaned.cleaned(2)
    await machine.run(cleaned.truncate(1))
    expect(checkpoints.slice(-2)).toEqual([
      [1, 3],
      [1, 1],
    ])
  })

  it.each([
    ['first records are gone, or all of them', [0, 9], ['0 0', '2 1', '3 5'], ['0 0', '2 1', '3 5']],
    ['records are gone, and the log begins with a gap', [9], ['3 5'], ['3 5']],
    ['beginning was never checkpointed', [0, 9], ['2 1', '3 5'], ['0 0', '2 1', '3 5']],
    // That is of another log.
    ['checkpoint contradicts the records', [0, 9], ['0 0', '4 5'], ['0 0', '3 9']],
  ])('restores the start of epochs whose %s', async (_what, offsets, persisted, expected) => {
    machine = new SimulatedMachine()
    const later = createLog(machine, settings)
    for (const baseOffset of offsets) replicate(later, [{ baseOffset }], baseOffset / 3)
    await flush(machine, later)
    const text = `0\n${persisted.length}\n${persisted.join('\n')}\n`
    const loaded = await reloadAfter(machine, () => machine.place(file('leader-epoch-checkpoint'), bytesOf(text)), {
      settings,
    })
    expect(loaded.epochs.entries.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`)).toEqual(expected)
  })

  it('counts the records after a first gap as flushed only when the checkpoint has noted the gap', async () => {
    const checkpoints: (readonly [cleanedTo: number, flushedEnd: number])[] = []
    machine = new SimulatedMachine()
    const follower = createLog(machine, {}, ({ cleanedToCheckpoint, flushedEnd }, done) => {
      checkpoints.push([cleanedToCheckpoint, flushedEnd])
      done(undefined)
    })
    for (const baseOffset of [0, 5, 9]) {
      replicate(follower, [{ baseOffset }])
      await flush(machine, follower)
    }
    expect([checkpoints, follower.flushedEnd, follower.cleanedTo]).toEqual([[[1, 1]], 10, 0])
  })
})

describe('a compacted log', () => {
  it('deletes nothing by age or size, unless its policy also includes delete', () => {
    for (const [cleanupPolicy, start] of [
      ['compact', 0],
      ['compact,delete', 31],
      ['delete', 31],
    ] as const) {
      log.configure({ ...log.config, cleanupPolicy })
      expect(log.retainedStart(2 ** 50, log.endOffset)).toBe(start)
    }
  })

  it('keeps no indexed timestamp when a truncation removes a batch whose base offset is corrupt', async () => {
    await machine.run(log.prepareClose())
    const loaded = await reloadAfter(machine, () => void machine.node.disk.rot(logFile(11), 4, 0), {
      settings,
      isClean: true,
    })
    expect(loaded.endOffset).toBe(2 ** 24 + 31)
    await machine.run(loaded.truncate(2 ** 23))
    expect(loaded.segments.at(-1)).toMatchObject({ baseOffset: 11, bytes: 0, maxTimestamp: -1 })
  })

  it('rolls when the first record of the active segment is due for compaction', () => {
    log.configure({ ...log.config, segmentBytes: 10_000, maxCompactionLagMs: 500 })
    replicate(log, [{ baseOffset: 31, timestamp: 1500 }])
    expect(bases(log)).toEqual([0, 4, 11])
    replicate(log, [{ baseOffset: 32, timestamp: 1501 }])
    expect(bases(log)).toEqual([0, 4, 11, 32])
  })
})

describe('a segment swap that a crash interrupted', () => {
  const names = () => machine.names(DIRECTORY).filter((name) => !name.endsWith('.snapshot'))
  const rename = (from: string, to: string): void => machine.world.disk.rename(file(from), file(to))
  const name = (base: number, suffix = ''): string => `${String(base).padStart(20, '0')}.log${suffix}`

  /** A segment that begins at 0 and has of the log only the record at 3. */
  async function place(suffix: string): Promise<void> {
    await machine.place(file(name(0, suffix)), machine.peek(logFile(0)))
    await machine.place(file(name(0, suffix).replace('.log', '.index')), new Uint8Array(0))
  }

  async function expectLoaded(values: readonly number[]): Promise<void> {
    const loaded = await load(machine, { settings })
    expect(await valuesOf(machine, loaded)).toEqual(values.map(String))
    expect(names().filter((each) => /\.(cleaned|swap|deleted)$/.test(each))).toEqual([])
    machine.crash('powerLoss')
    machine.startProcess()
    // The recovery point is persisted together with the start offset.
    const { recoveryPoint } = loaded
    expect(await valuesOf(machine, await load(machine, { settings, recoveryPoint }))).toEqual(values.map(String))
  }

  beforeEach(async () => {
    await flush(machine, log)
    await machine.syncDirectory('')
    machine.crash('kill')
    machine.startProcess()
  })

  it('is discarded if the new segment was still being written', async () => {
    await place('.cleaned')
    await machine.place(file(name(4, '.swap')), bytesOf('half'))
    await expectLoaded(kept)
  })

  it('is completed if the new segment was ready', async () => {
    // It holds the records 3 and 10, so that it takes the place of two.
    const both = new Uint8Array([...machine.peek(logFile(0)), ...machine.peek(logFile(4))])
    await machine.place(file(name(0, '.swap')), both)
    await expectLoaded(kept)
    expect(names().filter((each) => each.endsWith('.log'))).toEqual([name(0), name(11)])
  })

  it('is completed if the old segments are already gone', async () => {
    rename(name(0), name(0, '.swap'))
    rename(name(4), name(4, '.deleted'))
    await expectLoaded([3, 30])
  })

  it('loses nothing if the new segment is damaged and the old one still exists', async () => {
    await machine.place(file(name(0, '.swap')), bytesOf('half'))
    await expectLoaded(kept)
  })
})
