/** Reads as a member of a share group, and accepts each record once it is printed. */

import type { Client } from '../../../client/client.ts'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { Failure } from '../../../client/outcomes.ts'
import type { ShareRecord } from '../../../client/share/acquired-records.ts'
import type { ShareConsumer } from '../../../client/share/share-consumer.ts'
import type { EndOffset, TopicPartition } from '../../../client/topic-partition.ts'
import { printable } from '../../../render/printable.ts'
import { operatingFailure } from '../../command-error.ts'
import { sayFailure } from '../../process/log-lines.ts'
import { failed, resultOf } from '../connection.ts'
import { offsetsAt, type Place, partitionKey } from '../places.ts'
import { POLL_MS, type Reader, reportReturn } from './readers.ts'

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

interface ShareReading {
  readonly groupId: string
  readonly topic: string
  /** A fetch acquires at most this many records, because one that is not printed still uses up a delivery. */
  readonly count: number
  /** Whether printed records are accepted only after the next poll. While the group has other members, that cannot be taken back. */
  readonly lingers: boolean
}

export class ShareReader implements Reader {
  readonly #client: Client
  readonly #groupId: string
  readonly #member: ShareConsumer
  readonly #lingers: boolean
  #polled: readonly ShareRecord[] = []
  /** Printed, but not yet accepted. */
  #lingering: readonly ShareRecord[] = []
  #hasAccepted = false

  constructor(client: Client, { groupId, topic, count, lingers }: ShareReading) {
    this.#lingers = lingers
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
    await this.#accept(this.#lingers ? this.#lingering : printed)
    if (this.#lingers) this.#lingering = printed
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

  /** Leaving releases the records that were not accepted. */
  async end(unread: readonly EndOffset[]): Promise<void> {
    if (unread.length === 0) await this.#accept(this.#lingering)
    await this.#member.leave()
    if (unread.length > 0) reportReturn(unread, this.#hasAccepted ? await this.#moveBack(unread) : undefined)
  }

  async #accept(records: readonly ShareRecord[]): Promise<void> {
    this.#hasAccepted ||= records.length > 0
    const outcomes = await Promise.all(records.map((record) => this.#member.acknowledge(record)))
    const failure = outcomes.find((outcome) => outcome.kind === 'failed')
    if (failure !== undefined) sayFailure(`the group may read the last records again: ${printable(failure.message)}`)
  }

  /** A start offset is never raised, because earlier records may still be unfinished. */
  async #moveBack(unread: readonly EndOffset[]): Promise<Failure | undefined> {
    const current = await this.#client.shareGroupOffsets(this.#groupId)
    if (current.kind === 'failed') return current
    const starts = new Map(current.value.map((at) => [partitionKey(at), at.offset]))
    const offsets = unread.map((at) => ({
      ...at,
      offset: Math.min(at.offset, starts.get(partitionKey(at)) ?? at.offset),
    }))
    const outcome = await this.#client.setShareGroupOffsets(this.#groupId, offsets)
    return outcome.kind === 'failed' ? outcome : undefined
  }
}
