import { describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../../src/broker/log/partition-log.ts'
import { appendAll, configOf, createLog, killAndLoad } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'

/** Appends a record each millisecond, and returns the distinct ages that the finished segments reached. */
function agesMs(log: PartitionLog, records = 400): readonly number[] {
  appendAll(
    log,
    Array.from({ length: records }, (_, index) => ({ timestamp: 1000 + index })),
  )
  const ages = log.segments.slice(0, -1).map(({ maxTimestamp, firstTimestamp }) => maxTimestamp - firstTimestamp!)
  return [...new Set(ages)].toSorted((one, other) => one - other)
}

describe('segment.jitter.ms', () => {
  it.each([
    ['does nothing by default', { 'segment.ms': '10' }, [10]],
    ['shortens segment.ms by less than its value', { 'segment.ms': '10', 'segment.jitter.ms': '3' }, [8, 9, 10]],
    ['is limited by segment.ms', { 'segment.ms': '4', 'segment.jitter.ms': '9223372036854775807' }, [1, 2, 3, 4]],
    [
      'also shortens max.compaction.lag.ms',
      { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '10', 'segment.jitter.ms': '3' },
      [8, 9, 10],
    ],
  ])('%s', (_, settings, expected) => {
    expect(agesMs(createLog(new SimulatedMachine(), settings))).toEqual(expected)
  })

  it('applies from the next segment on if it is changed', () => {
    const log = createLog(new SimulatedMachine(), { 'segment.ms': '100' })
    log.configure(configOf({ 'segment.ms': '100', 'segment.jitter.ms': '100' }))
    expect(agesMs(log).length).toBeGreaterThan(1)
    expect(log.segments[1]!.baseOffset).toBe(101)
  })

  it('applies to the active segment after a restart', async () => {
    const machine = new SimulatedMachine()
    appendAll(createLog(machine), [{ timestamp: 1000 }])
    const log = await killAndLoad(machine, { settings: { 'segment.ms': '100000', 'segment.jitter.ms': '100000' } })
    appendAll(log, [{ timestamp: 101_000 }])
    expect(log.segments).toHaveLength(2)
  })
})
