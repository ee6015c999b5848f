import { expect, test } from 'vitest'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { emptiedBatch } from '../../../../../src/protocol/record-batch-selection.ts'
import { compactionRemoves } from '../../../../../src/sim/invariants/disk/cleaner.ts'
import { batch, concatenated, logName, orders } from '../judge.ts'
import { TimedBroker } from '../progress/timed-broker.ts'

/** Offsets 0 to 9 have one batch each. Epoch 1 begins at 2, and producer 7 has written 3 to 8. */
const written = Array.from({ length: 10 }, (_, at) => ({
  at,
  leaderEpoch: at < 2 ? 0 : 1,
  ...(at >= 3 && at <= 8 && { producer: 7, sequence: at - 3 }),
}))

test.each([
  [[2, 9], undefined],
  [[2, 4, 8, 9], undefined],
  [[9], 'has lost the first batch of leader epoch 1, at 2'],
  [[1, 2, 9], 'keeps the empty batch at 1 without a reason'],
  [[2, 3, 9], 'keeps the empty batch at 3 without a reason'],
])('a cleaning that leaves empty batches at %j: %s', (kept, problem) => {
  const broker = new TimedBroker({}, {}, [compactionRemoves])
  for (const one of written) broker.append(one)
  broker.event({ type: 'CleaningBegun', partition: orders, endOffset: 10, removesTombstones: true })
  broker.files.set(logName(orders, 0), concatenated(...kept.map((at) => emptiedBatch(batch(written[at]!), 0, crc32c))))
  broker.event({ type: 'LogCleaned', partition: orders, endOffset: 10 })
  expect(broker.violations).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)])
})
