import { beforeEach, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import {
  appendAll,
  batchOf,
  createLog,
  DIRECTORY,
  flush,
  killAndLoad,
} from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { readBatchHeader } from '../../../../src/protocol/record-batch.ts'

const settings = { 'index.interval.bytes': '0', 'internal.segment.bytes': '250' }

let machine: SimulatedMachine
let log: PartitionLog

beforeEach(() => {
  machine = new SimulatedMachine()
  log = createLog(machine, settings)
  appendAll(
    log,
    [1, 2, 3, 4, 5].map((second) => ({ timestamp: second * 1000 })),
  )
})

const corruptions: Readonly<Record<string, () => unknown>> = {
  'no leader epoch starts after the log end': () => log.epochs.assign(99, 6),
  'segments do not overlap': () => log.segments[0]!.endAt(4),
  'an indexed offset is in its segment': () => log.segments[1]!.offsets.append(5, 100),
  'no indexed timestamp exceeds the largest one': () => log.segments[1]!.times.append(6000, 4),
  'an index file has exactly the entries in memory': () => log.segments[0]!.offsets.file.truncate(0),
  'a segment in a log is open': () => log.segments[0]!.close(),
  'a cached batch is below the log end': () =>
    log.producers.remember(
      readBatchHeader(batchOf({ baseOffset: 5, producerId: 1, producerEpoch: 0, baseSequence: 0 }), 0),
    ),
}

it.each(Object.keys(corruptions))('a log checks that %s', (claim) => {
  log.check()
  corruptions[claim]!()
  expect(() => log.check()).toThrow(claim)
})

it('a trusted time index is rebuilt if it points beyond its segment', async () => {
  await flush(machine, log)
  const path = `${DIRECTORY}/00000000000000000000.timeindex`
  const { disk } = machine.node
  const before = disk.peek(path).slice()
  disk.rot(path, before.length - 1, 6)
  const loaded = await killAndLoad(machine, { settings, recoveryPoint: 5 })
  expect(loaded.segments[0]!.maxTimestampOffset).toBe(2)
  expect(disk.peek(path)).toEqual(before)
})
