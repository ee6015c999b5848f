/**
 * Reads a generator's topics again after a fault, because a cluster can lose a record that a consumer has already seen.
 *
 * The end offset that a broker reports may come from a deposed leader, or be below records that are still being replicated. So
 * each partition is read up to a marker that is written with acks=all, as in `samsa verify`.
 */

import type { Client } from '../../../client/client.ts'
import { Consumer } from '../../../client/consumer.ts'
import { readRanges } from '../../../client/read-ranges.ts'
import { type EndOffset, partitionName, type TopicPartition } from '../../../client/topic-partition.ts'
import { known } from '../../../cluster/cluster-error.ts'
import { counted } from '../../../render/figures.ts'
import { DRAIN_MS_MAX, expiringSetting } from '../scenario.ts'
import { partitionsOf } from '../shares.ts'
import type { GeneratorJob } from './generator-job.ts'
import type { Ledger } from './ledger.ts'
import { NumberSet } from './number-set.ts'
import { NumberedRecords } from './numbered-records.ts'

interface Log {
  readonly found: NumberSet
  /** The further copies of its records. */
  readonly doubled: number
}

/** Counts the acknowledged records that the log has lost, and those that recur. Rejects if it cannot tell. */
export async function readBack(
  client: Client,
  job: GeneratorJob,
  ledger: Ledger,
): Promise<Log & { readonly lost: number }> {
  const { header, starts = [] } = job.share
  const all = partitionsOf(job.share)
  const startsByName = new Map(starts.map((start) => [partitionName(start), start.offset]))
  // The consumers of an existing topic must be able to recognize a marker, and must not take it for a deletion.
  const content =
    header === undefined
      ? { key: 'end', value: null }
      : { value: job.values[0]!, headers: [{ key: header, value: null }] }
  const producer = client.producer({ acks: 'all', idempotent: false, deliveryTimeoutMs: DRAIN_MS_MAX })
  const markers = await Promise.all(all.map((partition) => producer.send({ ...content, ...partition })))
  let doubt: string | undefined
  const ends = known(await client.offsets(all, 'latest')).map((end, index) => {
    const marker = markers[index]!
    if (marker.kind === 'acknowledged' && marker.offset !== undefined) return { ...end, offset: marker.offset + 1 }
    doubt ??= `the end of the log is unknown${marker.kind === 'failed' ? `: ${marker.message}` : ''}`
    return end
  })
  const firsts = header === undefined ? [] : known(await client.offsets(all, 'earliest'))
  const ranges = ends.map((end, at) => {
    const from = startsByName.get(partitionName(end))
    // Without an offset, the reading begins wherever retention has left the log's start.
    return { ...end, from: from !== undefined && from > firsts[at]!.offset ? from : undefined }
  })
  const log = await readLog(client, job, ledger, ranges)
  const lost = ledger.acknowledged.countMissingFrom(log.found)
  if (lost === 0) return { lost, ...log }
  doubt ??= await expiry(client, all, startsByName)
  if (doubt !== undefined) throw new Error(`it lacks ${counted(lost, 'acknowledged record')}, but ${doubt}`)
  return { lost, ...log }
}

/** The log keeps the records of an aborted transaction, so those of transactional producers count only if they are committed. */
async function readLog(
  client: Client,
  job: GeneratorJob,
  ledger: Ledger,
  ends: readonly (EndOffset & { readonly from: number | undefined })[],
): Promise<Log> {
  const records = new NumberedRecords(job.workload, job.values, job.share.header)
  const endsByName = new Map(ends.map((end) => [partitionName(end), end.offset]))
  const consumer = client.consumer({ isolationLevel: job.driver.transactions ? 'read_committed' : 'read_uncommitted' })
  const log = { found: new NumberSet(), doubled: 0 }
  let current: { readonly partition: TopicPartition; readonly end: number } | undefined
  Consumer.readInPlace(consumer, (cursor, partition) => {
    if (current?.partition !== partition) current = { partition, end: endsByName.get(partitionName(partition))! }
    const number = records.numberOf(cursor) ?? -1
    if (ledger.wasSent(number) && cursor.offset < current.end) log.doubled += log.found.add(number, number + 1)
  })
  const polls = readRanges(consumer, ends, { pollMs: 200, idleMsMax: DRAIN_MS_MAX })
  while ((await polls.next()).done !== true);
  return log
}

/** Says so if a setting of a topic may have removed the run's records. They begin at `starts`, or else at 0. */
async function expiry(
  client: Client,
  all: readonly TopicPartition[],
  starts: ReadonlyMap<string, number>,
): Promise<string | undefined> {
  const moved = known(await client.offsets(all, 'earliest')).find(
    (first) => first.offset > (starts.get(partitionName(first)) ?? 0),
  )
  const described = await client.describeTopicConfigs([(moved ?? all[0]!).topic])
  const configs = described.kind === 'ok' ? described.value[0]!.configs : []
  const setting = expiringSetting({ topicConfigs: Object.fromEntries(configs) })
  if (setting === undefined) return undefined
  return moved !== undefined || setting === 'cleanup.policy' ? `the topic's ${setting} removes records` : undefined
}
