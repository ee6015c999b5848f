/**
 * Reads a generator's topics again after a fault, because a cluster can lose a record that a consumer has already seen.
 *
 * The end offset that a broker reports may come from a deposed leader, or be below records that are still being replicated. So
 * each partition is read up to a marker that is written with acks=all, as in `samsa verify`.
 */

import type { Client } from '../../../client/client.ts'
import { readRanges } from '../../../client/read-ranges.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { known } from '../../../cluster/cluster-error.ts'
import { counted } from '../../../render/figures.ts'
import { DRAIN_MS_MAX, expiringSetting } from '../scenario.ts'
import type { TopicShare } from '../shares.ts'
import { NumberSet } from './number-set.ts'
import { numberOf } from './record-number.ts'

/** Counts the acknowledged records that the log has lost, and those that recur. Rejects if it cannot tell. */
export async function readBack(
  client: Client,
  topics: readonly TopicShare[],
  acknowledged: NumberSet,
): Promise<{ readonly lost: number; readonly doubled: number }> {
  const all = topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
  )
  const producer = client.producer({ acks: 'all', idempotent: false, deliveryTimeoutMs: DRAIN_MS_MAX })
  const markers = await Promise.all(all.map((partition) => producer.send({ key: 'end', value: null, ...partition })))
  let doubt: string | undefined
  const ends = known(await client.offsets(all, 'latest')).map((end, index) => {
    const marker = markers[index]!
    if (marker.kind === 'acknowledged' && marker.offset !== undefined) return { ...end, offset: marker.offset + 1 }
    doubt ??= `the end of the log is unknown${marker.kind === 'failed' ? `: ${marker.message}` : ''}`
    return end
  })
  const found = new NumberSet()
  let doubled = 0
  for await (const records of readRanges(client.consumer(), ends, { pollMs: 200, idleMsMax: DRAIN_MS_MAX })) {
    for (const record of records) {
      const number = numberOf(record) ?? -1
      if (number >= 0 && !found.add(number)) doubled++
    }
  }
  const lost = acknowledged.countMissingFrom(found)
  if (lost === 0) return { lost, doubled }
  doubt ??= await expiry(client, all)
  if (doubt !== undefined) throw new Error(`it lacks ${counted(lost, 'acknowledged record')}, but ${doubt}`)
  return { lost, doubled }
}

/** Says so if a default of the brokers may have removed records. */
async function expiry(client: Client, all: readonly TopicPartition[]): Promise<string | undefined> {
  const described = await client.describeTopicConfigs([all[0]!.topic])
  const configs = described.kind === 'ok' ? described.value[0]!.configs : []
  const setting = expiringSetting({ topicConfigs: Object.fromEntries(configs) })
  if (setting === undefined) return undefined
  const hasMoved = known(await client.offsets(all, 'earliest')).some(({ offset }) => offset > 0)
  return hasMoved || setting === 'cleanup.policy' ? `the topic's ${setting} removes records` : undefined
}
