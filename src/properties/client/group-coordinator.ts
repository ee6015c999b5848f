/**
 * What the coordinators of both protocols have in common. A group has the real member, and rivals that exist only here. They read and
 * commit every partition that they get, so the member must not commit one before it has fetched its offset again.
 */

import type { GroupConsumerOptions } from '../../client/group/group-options.ts'
import { errorName } from '../../protocol/errors.ts'
import { ensure } from '../harness/property.ts'
import type { ApiKey, Arrival, RequestOf } from './brokers.ts'
import type { Cluster } from './cluster.ts'

export const SESSION_MS = 2000
export const HEARTBEAT_MS = 400

export abstract class GroupCoordinator {
  abstract readonly struck: readonly ApiKey[]
  abstract readonly options: Partial<GroupConsumerOptions>
  readonly offsets = new Map<string, number>()
  /** For each partition, the offsets in the responses to OffsetFetch since the member last took it. */
  readonly fetched = new Map<string, number[]>()
  memberId: string | undefined
  /** The generation, or the epoch of the member. */
  generation = 0
  assigned: readonly string[] = []
  protected readonly cluster: Cluster
  protected readonly note: (text: string) => void
  /** With `rivals` rivals, the member is due one of `rivals + 1` shares of the partitions. */
  protected share = { rivals: 0, index: 0 }
  protected heardMs = 0
  #ofRivals: readonly string[] = []
  readonly #overtaken = new Set<string>()
  readonly #offsetsOfRivals = new Map<string, number>()

  constructor(cluster: Cluster, note: (text: string) => void) {
    this.cluster = cluster
    this.note = note
    cluster.serve({
      offsetCommit: (request, arrival) => this.#commit(request, arrival),
      offsetFetch: (request, arrival) => this.#fetch(request, arrival),
    })
  }

  /** Whether no rebalance is under way or due. */
  abstract get isSettled(): boolean

  /** The error of a commit, or 0. */
  protected abstract checkCommitter(memberId: string, generation: number): number

  rebalance(rivals: number, index: number): void {
    this.share = { rivals, index }
  }

  remove(): void {
    this.memberId = undefined
    this.assigned = []
    this.giveToRivals(this.allBut([]))
  }

  /** The error of a request that does not reach the group, or 0. */
  protected refusal(arrival: Arrival): number {
    if (this.memberId !== undefined && this.cluster.nowMs - this.heardMs > SESSION_MS) {
      this.note('the session has expired')
      this.remove()
    }
    return this.cluster.refusal(arrival)
  }

  protected dueOf(isSubscribed: (topic: string) => boolean): string[] {
    const { rivals, index } = this.share
    return this.cluster.partitions
      .filter(({ topic }, at) => isSubscribed(topic) && at % (rivals + 1) === index)
      .map(({ name }) => name)
  }

  protected allBut(names: readonly string[]): string[] {
    return this.cluster.partitions.map(({ name }) => name).filter((name) => !names.includes(name))
  }

  protected giveToRivals(names: readonly string[]): void {
    this.#ofRivals = names
    for (const { name, log } of this.cluster.partitions) {
      if (!names.includes(name)) continue
      this.#overtaken.add(name)
      if (log.endOffset <= 1) continue
      this.offsets.set(name, log.endOffset - 1)
      this.#offsetsOfRivals.set(name, log.endOffset - 1)
    }
  }

  #commit({ memberId, generationIdOrMemberEpoch: generation, topics }: RequestOf<'offsetCommit'>, arrival: Arrival) {
    ensure(generation >= 0, 'the member has committed without a generation, which nothing fences')
    const code = this.refusal(arrival) || this.checkCommitter(memberId, generation)
    if (arrival.code === 0)
      this.note(
        `the member's commit in generation ${generation} ${code === 0 ? 'succeeds' : `fails with ${errorName(code)}`}`,
      )
    for (const { name: topic, partitions } of code === 0 ? topics : [])
      for (const { partitionIndex, committedOffset } of partitions) {
        const name = `${topic}-${partitionIndex}`
        ensure(
          !this.#overtaken.has(name) && committedOffset >= (this.#offsetsOfRivals.get(name) ?? 0),
          `the member has overwritten the offset of ${name}, which a rival has read since`,
        )
        this.offsets.set(name, Number(committedOffset))
      }
    const resultOf = ({ partitionIndex }: { partitionIndex: number }) => ({ partitionIndex, errorCode: code })
    return { topics: topics.map(({ name, partitions }) => ({ name, partitions: partitions.map(resultOf) })) }
  }

  #fetch(request: RequestOf<'offsetFetch'>, arrival: Arrival) {
    ensure(request.requireStable, 'the member does not wait for the offsets of transactions')
    const code = this.refusal(arrival)
    const { groupId, topics: requested } = request.groups[0] ?? request
    const topics = (code === 0 ? requested! : []).map(({ name: topic, partitionIndexes }) => ({
      name: topic,
      partitions: partitionIndexes.map((partitionIndex) => {
        const name = `${topic}-${partitionIndex}`
        const committedOffset = this.offsets.get(name) ?? -1
        if (!this.#ofRivals.includes(name)) this.#overtaken.delete(name)
        this.fetched.set(name, [...(this.fetched.get(name) ?? []), committedOffset])
        return { partitionIndex, committedOffset, metadata: '', errorCode: 0 }
      }),
    }))
    return arrival.version >= 8 ? { groups: [{ groupId, topics, errorCode: code }] } : { topics, errorCode: code }
  }
}
