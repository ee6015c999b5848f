/** A consumer's assignment, its pending poll, and its fetch sessions as the brokers must understand them (KIP-227). */

import type { ConsumerSettings } from '../../../client/options.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { Attempt, RoleClient, RoleEvent } from './attempt.ts'
import { type NextFetch, ReadPartition } from './read-partition.ts'

/** One partition of a fetch, whether the request lists it or its session implies it. */
export interface FetchedPosition {
  readonly name: string
  readonly topicId: Uuid | undefined
  readonly offset: number
  readonly leaderEpoch: number
  readonly lastEpoch: number
}

interface Session {
  readonly id: number
  /** The epoch of the next request. */
  readonly epoch: number
  readonly positions: readonly FetchedPosition[]
}

interface PendingFetch {
  /** The assignment for which it was started. */
  readonly assignment: ReadonlyMap<string, ReadPartition>
  /** Where each partition stood then. The request may have to wait for a connection. */
  readonly expected: ReadonlyMap<string, NextFetch>
  positions?: readonly FetchedPosition[]
}

export class ConsumerState {
  readonly settings: ConsumerSettings
  assignment: ReadonlyMap<string, ReadPartition> = new Map()
  poll: { readonly startedUs: number; readonly maxWaitMs: number; isInterrupted: boolean } | undefined
  /** Since when the application has polled this assignment without a break, and got nothing. */
  waitingSinceUs = 0
  /** By broker. */
  readonly sessions = new Map<number, Session>()
  readonly fetches = new Map<Attempt, PendingFetch>()
  readonly #client: RoleClient
  #emptyPollUs = -1

  constructor(client: RoleClient, settings: ConsumerSettings) {
    this.#client = client
    this.settings = settings
  }

  /** What a Fetch request asks for. It is empty if the request was not sent. */
  positionsOf(attempt: Attempt): readonly FetchedPosition[] {
    const request = attempt.request('fetch')
    if (request === undefined) return []
    const fetch = this.fetches.get(attempt)!
    if (fetch.positions !== undefined) return fetch.positions
    const cached = (request.sessionEpoch ?? -1) > 0 ? (this.sessions.get(attempt.broker)?.positions ?? []) : []
    const byKey = new Map(cached.map((position) => [`${position.topicId}/${position.name}`, position]))
    for (const { topic, topicId, partitions } of request.forgottenTopicsData ?? [])
      for (const partition of partitions) byKey.delete(`${topicId}/${topic}-${partition}`)
    for (const { topic, topicId, partitions } of request.topics) {
      for (const one of partitions) {
        const { partition, currentLeaderEpoch: leaderEpoch = -1, lastFetchedEpoch: lastEpoch = -1 } = one
        const name = `${topic}-${partition}`
        byKey.set(`${topicId}/${name}`, { name, topicId, offset: Number(one.fetchOffset), leaderEpoch, lastEpoch })
      }
    }
    fetch.positions = [...byKey.values()]
    return fetch.positions
  }

  apply(event: RoleEvent): void {
    const { type } = event
    const { nowUs } = this.#client
    if (type === 'AttemptStarted' && event.attempt.api === apis.fetch) {
      const expected = new Map([...this.assignment].map(([name, read]) => [name, read.nextFetch]))
      this.fetches.set(event.attempt, { assignment: this.assignment, expected })
    } else if (type === 'AttemptSent') {
      const fetch = this.fetches.get(event.attempt)
      for (const { name, offset, lastEpoch } of this.positionsOf(event.attempt))
        fetch?.assignment.get(name)?.applyFetch(offset, lastEpoch, fetch.expected.get(name)!)
    } else if (type === 'AttemptEnded') this.#end(event.attempt)
    else if (type === 'ConsumerAssigned') {
      const all = event.assignments.map((one) => new ReadPartition(one.topic, one.partition, one.from, one.leaderEpoch))
      this.assignment = new Map(all.map((partition) => [partition.name, partition]))
      this.waitingSinceUs = nowUs
    } else if (type === 'PollStarted') {
      if (this.#emptyPollUs !== nowUs) this.waitingSinceUs = nowUs
      this.poll = { startedUs: nowUs, maxWaitMs: event.maxWaitMs, isInterrupted: false }
    } else if (type === 'PollEnded') {
      const records = event.outcome.kind === 'failed' ? undefined : event.outcome.records
      this.poll = undefined
      if (records?.length === 0) this.#emptyPollUs = nowUs
      for (const { topic, partition } of records ?? []) this.assignment.get(`${topic}-${partition}`)?.buffered.shift()
    } else if (type === 'PartitionFailed') {
      const read = this.assignment.get(`${event.topic}-${event.partition}`)
      if (read !== undefined) read.problem = read.failure = undefined
    } else if (type === 'PollInterrupted' && this.poll !== undefined) this.poll.isInterrupted = true
  }

  #end(attempt: Attempt): void {
    if (attempt.api === apis.listOffsets) this.#applyLookups(attempt)
    if (attempt.api !== apis.fetch) return
    const positions = this.positionsOf(attempt)
    const response = attempt.response('fetch')
    if (attempt.error !== undefined) this.#client.doubtLeaders(attempt.error.code)
    if (response?.errorCode === errorCode.NONE && response.sessionId !== 0) {
      const epoch = attempt.request('fetch')!.sessionEpoch! + 1
      this.sessions.set(attempt.broker, { id: response.sessionId, epoch, positions })
    } else if (response?.errorCode === errorCode.FETCH_SESSION_ID_NOT_FOUND && this.settings.fetchSessions)
      this.sessions.set(attempt.broker, { id: 0, epoch: 0, positions: [] })
    else this.sessions.delete(attempt.broker)
    if (this.fetches.get(attempt)!.assignment === this.assignment)
      for (const position of positions) this.#applyResult(attempt, position)
    this.fetches.delete(attempt)
  }

  #applyResult(attempt: Attempt, position: FetchedPosition): void {
    const { nowUs } = this.#client
    const read = this.assignment.get(position.name)
    const response = attempt.response('fetch')
    if (read === undefined) return
    // An evicted session is no failure of its partitions, so they need no backoff.
    if (response?.errorCode === errorCode.FETCH_SESSION_ID_NOT_FOUND) {
      read.readReplica = undefined
      return
    }
    if (response?.errorCode !== errorCode.NONE)
      return read.applyFailure(undefined, position.leaderEpoch, nowUs, this.settings)
    const own = response.responses.filter((one) =>
      one.topic ? one.topic === read.topic : one.topicId === position.topicId,
    )
    const data = own.flatMap(({ partitions }) => partitions).find((one) => one.partitionIndex === read.partition)
    // After a change of leader, a fetch from the new one can overtake this one.
    if (data === undefined || read.offsets[0] !== position.offset || read.problem !== undefined) return
    if (data.errorCode === errorCode.NONE) return read.applyData(data, this.settings)
    if (attempt.reactionsTo(data.errorCode).includes('refresh')) this.#client.doubtLeaders(errorName(data.errorCode))
    read.applyFailure(data.errorCode, position.leaderEpoch, nowUs, this.settings)
  }

  #applyLookups(attempt: Attempt): void {
    for (const { name, partitions } of attempt.response('listOffsets')?.topics ?? []) {
      const requested = attempt.request('listOffsets')!.topics.find((topic) => topic.name === name)?.partitions ?? []
      for (const { partitionIndex, errorCode: code, offset } of partitions) {
        const timestamp = Number(requested.find((one) => one.partitionIndex === partitionIndex)?.timestamp)
        if (code === errorCode.NONE) this.assignment.get(`${name}-${partitionIndex}`)?.applyLookup(timestamp, offset)
      }
    }
  }
}
