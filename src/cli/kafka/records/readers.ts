/** The two readers of `samsa consume`: one with assigned partitions, and one that is a member of a group. */

import type { Client } from '../../../client/client.ts'
import type { Assignment } from '../../../client/consumer.ts'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { GroupConsumer } from '../../../client/group/group-consumer.ts'
import type { GroupConsumerOptions } from '../../../client/group/group-options.ts'
import type { IsolationLevel } from '../../../client/options.ts'
import type { Failure } from '../../../client/outcomes.ts'
import type { EndOffset } from '../../../client/topic-partition.ts'
import { abridged } from '../../../render/figures.ts'
import { printable } from '../../../render/printable.ts'
import { operatingFailure } from '../../command-error.ts'
import { sayFailure } from '../../process/log-lines.ts'
import { failed, resultOf } from '../connection.ts'
import { offsetsAt, partitionKey } from '../places.ts'

export interface Reader {
  /** Returns the next records, or none if the poll timed out. */
  poll(): Promise<readonly ConsumedRecord[]>
  /** Reports that the records of the last poll have been printed, except these. */
  printed(except: readonly ConsumedRecord[]): Promise<void>
  /** Whether everything below these offsets that this reader is responsible for has been read. */
  hasReached(ends: readonly EndOffset[]): Promise<boolean>
  /**
   * Must be called after a failure too. The group gets the records from `unread` on again, although they were printed.
   * @throws {CommandError} if that fails
   */
  end(unread: readonly EndOffset[]): Promise<void>
}

export const POLL_MS = 500

/** Says that the group gets the last records again, unless there is a failure. @throws {CommandError} */
export function reportReturn(unread: readonly EndOffset[], failure: Failure | undefined): void {
  const places = unread.map(({ topic, partition, offset }) => `${topic}-${partition} at offset ${offset}`)
  const from = printable(abridged(places, 10))
  if (failure === undefined)
    return sayFailure(
      `the pipe was closed, so the group continues with ${from}; to read only some records, use --count`,
    )
  throw operatingFailure(
    `the pipe was closed, and its reader may have missed the last records, but the group cannot be moved back: ${printable(failure.message)}. ` +
      `To get them again, stop its members, and use samsa groups reset to go back to ${from}`,
  )
}

/** Reads these partitions, and commits nothing. */
export function loneReader(client: Client, starts: readonly Assignment[], isolationLevel: IsolationLevel): Reader {
  const consumer = client.consumer({ autoOffsetReset: 'earliest', isolationLevel })
  consumer.assign(starts)
  return {
    poll: async () => {
      const outcome = await consumer.poll(POLL_MS)
      if (outcome.kind === 'failed') throw failed(outcome)
      return outcome.records
    },
    printed: async () => undefined,
    hasReached: async (ends) => ends.every((end) => (consumer.position(end.topic, end.partition) ?? -1) >= end.offset),
    end: async () => consumer.close(),
  }
}

/**
 * Commits its position in every partition that it owns, also where it has printed nothing: the group then continues there, whatever
 * `--from` says next time, and its lag counts all partitions.
 */
export class MemberReader implements Reader {
  readonly #client: Client
  readonly #groupId: string
  readonly #member: GroupConsumer
  /** For each partition, the first offset that was polled but not printed. Commits never go past it. */
  readonly #unprinted = new Map<string, number>()
  readonly #committed = new Map<string, number>()
  #refusal: Failure | undefined
  /** Whether the last poll returned neither records nor a change of assignment. */
  #wasIdle = false

  constructor(client: Client, options: GroupConsumerOptions) {
    this.#client = client
    this.#groupId = options.groupId
    this.#member = client.groupConsumer(options)
  }

  async poll(): Promise<readonly ConsumedRecord[]> {
    const outcome = await this.#member.poll(POLL_MS)
    if (outcome.kind === 'failed') throw await this.#errorOf(outcome)
    this.#wasIdle = outcome.kind === 'records' && outcome.records.length === 0
    if (outcome.kind === 'records') return outcome.records
    if (outcome.kind === 'assigned') {
      // Other members may have committed later offsets in the meantime.
      for (const key of outcome.partitions.map(partitionKey)) {
        this.#unprinted.delete(key)
        this.#committed.delete(key)
      }
    }
    return []
  }

  async printed(except: readonly ConsumedRecord[]): Promise<void> {
    for (const record of except) {
      if (!this.#unprinted.has(partitionKey(record))) this.#unprinted.set(partitionKey(record), record.offset)
    }
    const moved = this.#member.assignment.flatMap((own) => {
      const offset = this.#unprinted.get(partitionKey(own)) ?? this.#member.position(own.topic, own.partition)
      return offset === undefined || offset === this.#committed.get(partitionKey(own)) ? [] : [{ ...own, offset }]
    })
    if (moved.length === 0) return
    const outcome = await this.#member.commit(moved)
    if (outcome.kind === 'failed' && outcome.certainty === 'indefinite') throw failed(outcome)
    // Commits fail during a rebalance. The next poll retries; at worst another member prints these records again.
    this.#refusal = outcome.kind === 'failed' ? outcome : undefined
    if (outcome.kind === 'ok') for (const each of moved) this.#committed.set(partitionKey(each), each.offset)
  }

  async hasReached(ends: readonly EndOffset[]): Promise<boolean> {
    const member = this.#member
    const own = new Set(member.assignment.map(partitionKey))
    const due = ends.filter((end) => own.has(partitionKey(end)))
    if (due.length > 0) return due.every((end) => (member.position(end.topic, end.partition) ?? -1) >= end.offset)
    // A member without partitions may still get some, so it finishes only when the group has committed everything.
    return this.#wasIdle && member.generation >= 0 && (await this.#hasGroupReached(ends))
  }

  async end(unread: readonly EndOffset[]): Promise<void> {
    if (unread.length > 0) return reportReturn(unread, await this.#leaveAt(unread))
    await this.#member.leave()
    if (this.#refusal === undefined) return
    sayFailure(`the group may read the last records again: ${printable(this.#refusal.message)}`)
  }

  /** A member can commit only the partitions that it still owns. The others can be set once the group is empty. */
  async #leaveAt(offsets: readonly EndOffset[]): Promise<Failure | undefined> {
    const assigned = new Set(this.#member.assignment.map(partitionKey))
    const own = offsets.filter((each) => assigned.has(partitionKey(each)))
    const isCommitted = own.length > 0 && (await this.#member.commit(own)).kind === 'ok'
    await this.#member.leave()
    const rest = isCommitted ? offsets.filter((each) => !own.includes(each)) : offsets
    if (rest.length === 0) return undefined
    const outcome = await this.#client.setCommittedOffsets(this.#groupId, rest)
    return outcome.kind === 'failed' ? outcome : undefined
  }

  async #errorOf(failure: Failure): Promise<Error> {
    if (failure.error !== 'INCONSISTENT_GROUP_PROTOCOL' && failure.error !== 'GROUP_ID_NOT_FOUND')
      return failed(failure)
    const group = await this.#client.describeGroup(this.#groupId)
    if (group.kind === 'failed' || group.value.type !== 'share') return failed(failure)
    return operatingFailure(`${printable(this.#groupId)} is a share group; join it with --protocol share`)
  }

  async #hasGroupReached(ends: readonly EndOffset[]): Promise<boolean> {
    const starts = await offsetsAt(this.#client, ends, 'beginning')
    const committed = resultOf(await this.#client.committedOffsets(this.#groupId, { requireStable: false }))
    const offsets = new Map(committed.map((each) => [partitionKey(each), each.offset]))
    return ends.every(
      (end, index) => Math.max(offsets.get(partitionKey(end)) ?? -1, starts[index]!.offset) >= end.offset,
    )
  }
}
