/** The admin calls of a client, and the requests that each of them has sent. */

import { apis } from '../../../protocol/apis.ts'
import { leavesInDoubt } from '../../../protocol/client-reactions.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { Attempt, RoleClient, RoleEvent } from './attempt.ts'

interface AdminCall {
  readonly startedUs: number
  /** Its ended requests that can change something. */
  readonly changes: Attempt[]
  /** The first error after which it must fail. */
  problem: string | undefined
}

export class AdminState {
  /** Undefined unless one call is pending that has overlapped no other, because their requests cannot be distinguished. */
  call: AdminCall | undefined
  readonly #client: RoleClient
  #pendingCalls = 0
  #lastAttempt: Attempt | undefined

  constructor(client: RoleClient) {
    this.#client = client
  }

  apply(event: RoleEvent): void {
    const { type } = event
    if (type === 'AdminCallStarted') {
      const isAlone = this.#pendingCalls++ === 0
      this.call = isAlone ? { startedUs: this.#client.nowUs, changes: [], problem: undefined } : undefined
    } else if (type === 'AdminCallEnded') this.#pendingCalls--
    if (this.call === undefined) return
    if (type === 'AttemptEnded') this.#end(this.call, event.attempt)
    if (type !== 'CallEnded') return
    // A broker that lacks the API of a newer type of group has no such groups.
    if (event.failure?.error !== 'UNSUPPORTED_VERSION') this.call.problem ??= event.failure?.error
    if (event.call.api === apis.metadata) this.call.problem ??= descriptionError(this.#lastAttempt)
  }

  #end(call: AdminCall, attempt: Attempt): void {
    const { api, finalCode } = attempt
    this.#lastAttempt = attempt
    if (leavesInDoubt(api.name, errorCode.UNKNOWN_SERVER_ERROR)) call.changes.push(attempt)
    // A lookup may be left over from an earlier call, and a share group's offset is valid even if its lag has an error.
    if (finalCode === undefined || api === apis.metadata || api === apis.findCoordinator) return
    if (attempt.response('describeShareGroupOffsets')?.groups[0]?.errorCode === errorCode.NONE) return
    call.problem ??= `${errorName(finalCode)} for ${api.name}`
  }
}

/** A description of all topics leaves out those with an error. */
function descriptionError(attempt: Attempt | undefined): string | undefined {
  const response = attempt?.response('metadata')
  const named = attempt?.request('metadata')?.topics ? (response?.topics ?? []) : []
  const code = [response, ...named].find((part) => part?.errorCode)?.errorCode
  return code === undefined ? undefined : `${errorName(code)} for Metadata`
}
