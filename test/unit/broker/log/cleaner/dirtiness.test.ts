import { beforeEach, describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../../src/broker/log/partition-log.ts'
import { createLog, flush, markerOf } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { appendKeyed, clean, dirtiness, keyed, smallSegments } from '../../../../support/broker/cleaner-fixture.ts'

let machine: SimulatedMachine
let log: PartitionLog

beforeEach(() => {
  machine = new SimulatedMachine()
  log = createLog(machine, smallSegments)
})

/** Where the part ends that may be cleaned; 0 where nothing is dirty. */
const cleanable = (highWatermark?: number): number =>
  dirtiness(machine, log, highWatermark === undefined ? {} : { highWatermark }).segments.at(-1)?.endOffset ?? 0

describe('the cleanable part of a log', () => {
  it('is what is flushed, except for the active segment', async () => {
    appendKeyed(log, ['a=1', 'b=1'])
    expect(cleanable()).toBe(0)
    await flush(machine, log)
    expect(cleanable()).toBe(1)
  })

  it('ends at the high watermark, with whole segments', async () => {
    appendKeyed(log, ['a=1', 'b=1 c=1', 'd=1', 'e=1'])
    await flush(machine, log)
    expect([0, 1, 2, 3, 4, 5].map(cleanable)).toEqual([0, 1, 1, 3, 4, 4])
  })

  it('ends at a transaction that is open, or whose marker is not committed', async () => {
    appendKeyed(log, ['a=1'])
    log.append(keyed('b=1', { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }), 0)
    appendKeyed(log, ['c=1', 'd=1'])
    await flush(machine, log)
    expect(cleanable()).toBe(1)
    log.append(markerOf('COMMIT', 7), 0)
    appendKeyed(log, ['e=1'])
    await flush(machine, log)
    expect([cleanable(4), cleanable()]).toEqual([1, 5])
  })

  it('ends where records are younger than min.compaction.lag.ms', async () => {
    const now = machine.world.clock.wallMs()
    for (const ageMs of [5000, 3000, 900, 4000, 0]) {
      const records = [{ timestamp: now - ageMs, key: Uint8Array.of(1), value: null }]
      log.append(keyed('', { records }), 0)
    }
    await flush(machine, log)
    expect(cleanable()).toBe(4)
    log.configure({ ...log.config, minCompactionLagMs: 1000 })
    expect(cleanable()).toBe(2)
  })
})

describe('a log is worth cleaning', () => {
  const isWorthIt = (config: Partial<PartitionLog['config']>): boolean => {
    log.configure({ ...log.config, ...config })
    return dirtiness(machine, log).isWorthIt
  }

  it('if its dirty part exceeds min.cleanable.dirty.ratio', async () => {
    appendKeyed(log, ['a=1', 'b=1', 'c=1', 'd=1'])
    await clean(machine, log)
    appendKeyed(log, ['e=1'])
    await flush(machine, log)
    expect(dirtiness(machine, log).ratio).toBeCloseTo(0.25)
    expect([0.2, 0.3].map((minCleanableDirtyRatio) => isWorthIt({ minCleanableDirtyRatio }))).toEqual([true, false])
  })

  it('if a dirty record is older than max.compaction.lag.ms, however few there are', async () => {
    appendKeyed(log, ['a=1', 'b=1'])
    await flush(machine, log)
    const ageMs = machine.world.clock.wallMs() - 1000
    expect(isWorthIt({ minCleanableDirtyRatio: 1, maxCompactionLagMs: ageMs + 1000 })).toBe(false)
    expect(isWorthIt({ maxCompactionLagMs: ageMs - 1 })).toBe(true)
  })
})
