/** Reads as a member of a share group, and accepts each record once it is printed. */

import type { Client } from '../../../client/client.ts'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { ShareRecord } from '../../../client/share/acquired-records.ts'
import type { ShareConsumer } from '../../../client/share/share-consumer.ts'
import type { EndOffset, TopicPartition } from '../../../client/topic-partition.ts'
import { printable } from '../../../render/printable.ts'
import { operatingFailure } from '../../command-error.ts'
import { sayFailure } from '../../process/log-lines.ts'
import { failed, resultOf } from '../connection.ts'
import { offsetsAt, type Place, partitionKey } from '../places.ts'
import { POLL_MS, type Reader } from './readers.ts'

const POLL_RECORDS_MAX = 500

/** Gives a start offset to the partitions that have none. That is possible only while the group has no members. */
export async function startShareGroup(
  client: Client,
  groupId: string,
  partitions: readonly TopicPartition[],
  from: Place,
): Promise<void> {
  const { type, state, members } = resultOf(await client.describeGroup(groupId))
  if (type !== 'share' && state !== 'Dead')
    throw operatingFailure(
      `${printable(groupId)} is a consumer group; choose another --group, or leave out --protocol share`,
    )
  const started = new Set(type === 'share' ? resultOf(await client.shareGroupOffsets(groupId)).map(partitionKey) : [])
  const missing = partitions.filter((each) => !started.has(partitionKey(each)))
  if (missing.length === 0) return
  if (members.length > 0)
    return sayFailure('warning: the group has members, so its share.auto.offset.reset applies instead of --from')
  const outcome = await client.setShareGroupOffsets(groupId, await offsetsAt(client, missing, from))
  // Another member may have started at the same time.
  if (outcome.kind === 'failed' && outcome.error !== 'NON_EMPTY_GROUP') throw failed(outcome)
}

export class ShareReader implements Reader {
  readonly #client: Client
  readonly #groupId: string
  readonly #member: ShareConsumer
  #polled: readonly ShareRecord[] = []

  /** A fetch acquires at most `count` records, because one that is not printed still uses up a delivery. */
  constructor(client: Client, groupId: string, topic: string, count: number) {
    this.#client = client
    this.#groupId = groupId
    const maxPollRecords = Math.max(1, Math.min(count, POLL_RECORDS_MAX))
    this.#member = client.shareConsumer({ groupId, topics: [topic], maxPollRecords, acquireMode: 'record_limit' })
  }

  async poll(): Promise<readonly ConsumedRecord[]> {
    const outcome = await this.#member.poll(POLL_MS)
    if (outcome.kind === 'failed') throw failed(outcome)
    this.#polled = outcome.records
    return outcome.records
  }

  async printed(except: readonly ConsumedRecord[]): Promise<void> {
    const printed = this.#polled.filter((record) => !except.includes(record))
    const outcomes = await Promise.all(printed.map((record) => this.#member.acknowledge(record)))
    const failure = outcomes.find((outcome) => outcome.kind === 'failed')
    if (failure !== undefined) sayFailure(`the group may read the last records again: ${printable(failure.message)}`)
  }

  /** Any record can come to this member, so the whole group must have finished. */
  async hasReached(ends: readonly EndOffset[]): Promise<boolean> {
    const offsets = new Map(
      resultOf(await this.#client.shareGroupOffsets(this.#groupId)).map((at) => [partitionKey(at), at]),
    )
    const starts = await offsetsAt(this.#client, ends, 'beginning')
    return ends.every((end, index) => {
      const at = offsets.get(partitionKey(end))
      return at?.lag === 0 || Math.max(at?.offset ?? -1, starts[index]!.offset) >= end.offset
    })
  }

  end(): Promise<void> {
    return this.#member.leave()
  }
}
