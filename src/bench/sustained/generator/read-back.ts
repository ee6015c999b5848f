/** Reads a generator's topics again after a fault, because a cluster can lose a record that a consumer has already seen. */

import type { Consumer } from '../../../client/consumer.ts'
import { readRanges } from '../../../client/read-ranges.ts'
import { DRAIN_MS_MAX } from '../scenario.ts'
import type { TopicShare } from '../shares.ts'
import { NumberSet } from './number-set.ts'
import { numberOf } from './record-number.ts'

/** Returns the numbers of the measured records in the log and how often they recur. Rejects if the log is not read to its end. */
export async function readBack(
  consumer: Consumer,
  topics: readonly TopicShare[],
  isStopped: () => boolean,
): Promise<{ readonly found: NumberSet; readonly doubled: number }> {
  const all = topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
  )
  const ends = await consumer.endOffsets(all)
  if (ends.kind === 'failed') throw new Error(ends.message)
  const found = new NumberSet()
  let doubled = 0
  for await (const records of readRanges(consumer, ends.value, { pollMs: 200, idleMsMax: DRAIN_MS_MAX })) {
    if (isStopped()) throw new Error('it was interrupted')
    for (const record of records) {
      const number = numberOf(record) ?? -1
      if (number >= 0 && !found.add(number)) doubled++
    }
  }
  return { found, doubled }
}
