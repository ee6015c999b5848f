/** What the brokers have refused to do for a service. If it then gets nowhere, this is the cause, and other advice would mislead. */

import { RequestCounts } from '../../../broker/counters/request-counts.ts'
import type { Api } from '../../../protocol/apis.ts'
import { errorCode, errorName, isRetriable } from '../../../protocol/errors.ts'

const CLAUSES_MAX = 5
/** A service can work although these fail. */
const OPTIONAL_API = /^(ApiVersions|Sasl|Create|Delete|Describe|Leave)/
const OLD_VERSION = /\bversion \d+ of (Produce|Fetch|ListOffsets|JoinGroup|OffsetCommit)\b/
/** Every member of a group meets these. */
const ROUTINE_ERRORS: readonly number[] = [
  errorCode.NONE,
  errorCode.MEMBER_ID_REQUIRED,
  errorCode.REBALANCE_IN_PROGRESS,
  errorCode.UNKNOWN_MEMBER_ID,
]
const PLAINTEXT = 'The brokers of this test use neither TLS nor SASL; set security.protocol=PLAINTEXT.'

export class Refusals {
  readonly #clauses = new Set<string>()
  /** The errors of the last response to each API. */
  readonly #responses = new Map<string, RequestCounts>()

  /** One sentence for each reason for which a connection was closed. */
  get closings(): readonly string[] {
    return [...this.#clauses].map((clause) => `The service ${clause}.`)
  }

  /** An API that every client of its kind needs, if the service has sent only versions of it that the brokers do not support. */
  get unserved(): string | undefined {
    return [...this.#clauses]
      .map((clause) => OLD_VERSION.exec(clause)?.[1])
      .find((api) => api !== undefined && !this.#responses.has(api))
  }

  get sentences(): readonly string[] {
    const errors = [...this.#responses].flatMap(([api, { byErrorCode }]) =>
      [...byErrorCode.keys()]
        .filter((code) => !OPTIONAL_API.test(api) && !ROUTINE_ERRORS.includes(code) && !isRetriable(code))
        .map((code) => `Its last ${api} request failed with ${errorName(code)}.`),
    )
    const login = this.#responses.has('SaslHandshake') ? [`The service tries to log in with SASL. ${PLAINTEXT}`] : []
    // TLS fails before the first request.
    const encryption = this.#clauses.size > 0 && this.#responses.size === 0 ? [PLAINTEXT] : []
    return [...this.closings, ...encryption, ...login, ...errors]
  }

  /** Returns false if the clause is known, or if there are enough. */
  addClosing(clause: string): boolean {
    if (this.#clauses.has(clause) || this.#clauses.size === CLAUSES_MAX) return false
    this.#clauses.add(clause)
    return true
  }

  addResponse(api: Api, response: Readonly<Record<string, unknown>>): void {
    const counts = this.#responses.getOrInsertComputed(api.name, () => new RequestCounts(api.response))
    counts.byErrorCode.clear()
    counts.addErrors(response)
  }
}
