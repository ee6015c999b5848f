import { expect, test } from 'vitest'
import {
  appendAll,
  createLog,
  DIRECTORY,
  flush,
  logFile,
  markerOf,
  timeIndexFile,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { reloadAfter } from '../ten-batches.ts'

/** One segment, which is closed cleanly. It is loaded with an index interval of 0. */
async function closedLog(indexIntervalBytes: string, timestamps: readonly number[]): Promise<SimulatedMachine> {
  const machine = new SimulatedMachine()
  const log = createLog(machine, { 'index.interval.bytes': indexIntervalBytes })
  appendAll(
    log,
    timestamps.map((timestamp) => ({ timestamp })),
  )
  await machine.run(log.prepareClose())
  await flush(machine, log)
  log.close()
  return machine
}

test('a corrupt timestamp in a trusted segment does not reach its time index', async () => {
  const machine = await closedLog('4096', [1000, 1001, 1002])
  const raiseSecondTime = () => void machine.node.disk.rot(logFile(0), machine.peek(logFile(0)).length / 3 + 39, 0)
  const settings = { 'index.interval.bytes': '4096' }
  const loaded = await reloadAfter(machine, raiseSecondTime, { settings, isClean: true })
  await machine.run(loaded.prepareClose())
  const { lastKey, lastValue } = loaded.segments[0]!.times
  expect([lastKey, lastValue]).toEqual([1002, 2])
})

test.each(['missing', 'empty'])(
  'a trusted segment knows its largest timestamp if its time index is %s',
  async (how) => {
    const machine = await closedLog('0', [1000, 5000, 1001])
    const damage = () => {
      machine.world.disk.remove(timeIndexFile(0))
      if (how === 'empty') machine.world.disk.open(timeIndexFile(0), { create: true }).close()
    }
    const loaded = await reloadAfter(machine, damage, { isClean: true })
    expect(loaded.segments[0]!.maxTimestamp).toBe(5000)
  },
)

test('a segment whose index interval was lowered knows its largest timestamp after a truncation', async () => {
  const machine = await closedLog('100000', [5000, 1001, 1002, 6000])
  const loaded = await reloadAfter(machine, () => undefined, { isClean: true })
  await machine.run(loaded.truncate(3))
  expect(loaded.segments.map(({ maxTimestamp }) => maxTimestamp)).toEqual([5000])
})

test('a time index that points beyond its segment is rebuilt, even if the index interval was lowered', async () => {
  const machine = await closedLog('150', [1000, 5000, 1001, 1002, 1003])
  // The third byte of the offset in the only entry.
  const damage = () => expect(machine.node.disk.rot(timeIndexFile(0), 10, 7)).toBe(true)
  const loaded = await reloadAfter(machine, damage, { isClean: true })
  expect(loaded.segments[0]!.maxTimestamp).toBe(5000)
})

function fillDiskForTimeIndexes(machine: SimulatedMachine): void {
  machine.node.disk.injector = ({ kind, path }) =>
    kind === 'append' && path.endsWith('.timeindex') ? { kind: 'full' } : undefined
}

test('a batch gets no offset entry if its time entry does not fit, because a restart would miss its timestamp', () => {
  const machine = new SimulatedMachine()
  const log = createLog(machine, { 'index.interval.bytes': '0' })
  appendAll(log, [{ timestamp: 1000 }, { timestamp: 1001 }])
  fillDiskForTimeIndexes(machine)
  appendAll(log, [{ timestamp: 5000 }])
  expect(log.segments[0]!.offsets.lastKey).toBe(1)
})

// Without the marker, a crash before the sync would leave an incomplete index that the next start trusts.
test.each([
  ['missing offset entries', '0'],
  ['the last time entry', '4096'],
])('a start marks an index rebuild before it adds %s to a trusted segment', async (_, interval) => {
  const machine = new SimulatedMachine()
  const log = createLog(machine, { 'segment.bytes': '150' })
  fillDiskForTimeIndexes(machine)
  appendAll(log, [{}, {}, {}])
  await flush(machine, log)
  const wasMarked = new Set<boolean>()
  const { disk } = machine.node
  disk.injector = ({ kind, path }) => {
    if (kind === 'append' && path.endsWith('index'))
      wasMarked.add(disk.files().includes(`${DIRECTORY}/rebuilding-indexes`))
    return undefined
  }
  await reloadAfter(machine, () => undefined, { recoveryPoint: 3, settings: { 'index.interval.bytes': interval } })
  expect([...wasMarked]).toEqual([true])
})

test('a corrupt marker in a trusted segment still ends its transaction', async () => {
  const machine = new SimulatedMachine()
  const settings = { 'segment.bytes': '160' }
  const log = createLog(machine, settings)
  appendAll(log, [{ producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true }])
  const markerAt = log.segments[0]!.bytes
  log.append(markerOf('ABORT', 1), 0)
  appendAll(log, [{}])
  const spoilLength = () => void machine.node.disk.rot(logFile(0), markerAt + 9, 0)
  const loaded = await reloadAfter(machine, spoilLength, { settings, isClean: true })
  expect([loaded.damage.from, loaded.lastStableOffset(3)]).toEqual([1, 3])
  expect(loaded.append(markerOf('ABORT', 1), 0)).toMatchObject({ kind: 'appended', baseOffset: 3 })
})

test('a trusted segment has no age once its corrupt first batch is truncated', async () => {
  const machine = await closedLog('0', [-1])
  const raiseOffset = () => void machine.node.disk.rot(logFile(0), 6, 2)
  const loaded = await reloadAfter(machine, raiseOffset, { isClean: true, recoveryPoint: 1 })
  await machine.run(loaded.truncate(0))
  const { bytes, firstTimestamp } = loaded.segments[0]!
  expect([bytes, firstTimestamp, loaded.damage.from]).toEqual([0, undefined, undefined])
})
