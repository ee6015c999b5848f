/** A share consumer: what its coordinator and its leaders have said to it, and what it owes its application. */

import { apis } from '../../../protocol/apis.ts'
import { isFailure, isRetry } from '../../../protocol/client-reactions.ts'
import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { Attempt, RoleClient, RoleEvent } from './attempt.ts'

export class ShareConsumerState {
  /** The epoch of its next heartbeat. Undefined after a final error, because it may then join again. */
  memberEpoch: number | undefined = MEMBER_EPOCH.join
  /** When its last heartbeat ended, and the interval in the last response. Undefined before the first. */
  heartbeat: { readonly atUs: number; readonly intervalMs: number } | undefined
  hasAssignment = false
  /** The last ended request of the session with each broker. */
  readonly lastRequests = new Map<number, Attempt>()
  /** The final error that a poll must report. */
  problem: string | undefined
  /** The errors that a poll may report. */
  readonly reportable = new Set<string>()
  /** Since when the application has polled without a break and got nothing, or since its last request other than a heartbeat. */
  waitingSinceUs = 0
  isLeaving = false
  readonly #client: RoleClient
  #emptyPollUs = -1

  constructor(client: RoleClient) {
    this.#client = client
  }

  apply(event: RoleEvent): void {
    const { type } = event
    const { nowUs } = this.#client
    if (type === 'AttemptEnded') this.#end(event.attempt)
    else if (type === 'CallEnded') this.heartbeat = { atUs: nowUs, intervalMs: this.heartbeat?.intervalMs ?? 0 }
    else if (type === 'LeaveStarted') this.isLeaving = true
    else if (type === 'SharePollStarted' && this.#emptyPollUs !== nowUs) this.waitingSinceUs = nowUs
    else if (type === 'SharePollEnded') {
      if (event.outcome.kind === 'failed') this.problem = undefined
      else if (event.outcome.records.length === 0) this.#emptyPollUs = nowUs
    }
  }

  #end(attempt: Attempt): void {
    const { api, broker } = attempt
    for (const code of api === apis.shareAcknowledge ? [] : attempt.codes)
      if (attempt.reactionsTo(code).some(isFailure)) this.reportable.add(errorName(code))
    if (api === apis.shareGroupHeartbeat) return this.#applyHeartbeat(attempt)
    if (api !== apis.findCoordinator) this.waitingSinceUs = this.#client.nowUs
    if (api === apis.shareFetch || api === apis.shareAcknowledge) this.lastRequests.set(broker, attempt)
    if (api !== apis.shareFetch) return
    if (attempt.error !== undefined) this.#client.doubtLeaders(attempt.error.code)
    for (const code of fetchErrorsOf(attempt)) {
      const reactions = attempt.reactionsTo(code)
      if (reactions.includes('refresh')) this.#client.doubtLeaders(errorName(code))
      if (reactions.every(isFailure)) this.problem ??= errorName(code)
    }
  }

  #applyHeartbeat(attempt: Attempt): void {
    const response = attempt.response('shareGroupHeartbeat')
    if (response === undefined || attempt.isLeave) return
    const { errorCode: code, memberEpoch, heartbeatIntervalMs: intervalMs, assignment } = response
    if (code === errorCode.NONE) {
      const hadAssignment = this.hasAssignment
      this.memberEpoch = memberEpoch
      this.heartbeat = { atUs: this.#client.nowUs, intervalMs }
      if (assignment) this.hasAssignment = assignment.topicPartitions.some(({ partitions }) => partitions.length > 0)
      if (!hadAssignment) this.waitingSinceUs = this.#client.nowUs
      return
    }
    const reactions = attempt.reactionsTo(code)
    if (reactions.every(isRetry)) return
    this.hasAssignment = false
    this.memberEpoch = reactions.includes('rejoin') ? MEMBER_EPOCH.join : undefined
    if (reactions.every(isFailure)) this.problem ??= errorName(code)
  }
}

/** The errors of a ShareFetch response, except those of partitions that the request no longer lists. */
export function fetchErrorsOf(attempt: Attempt): readonly number[] {
  const response = attempt.response('shareFetch')
  if (response === undefined || !attempt.hasFailed) return []
  const results = attempt.request('shareFetch')!.topics.flatMap(({ topicId, partitions }) => {
    const own = response.responses.find((topic) => topic.topicId === topicId)?.partitions ?? []
    return own.filter(({ partitionIndex }) => partitions.some((one) => one.partitionIndex === partitionIndex))
  })
  return [response, ...results].map((result) => result.errorCode).filter((code) => code !== errorCode.NONE)
}
