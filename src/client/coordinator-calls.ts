/**
 * Sends requests to the coordinator of one group or transactional id. The coordinator is looked up before the first
 * request and again after a failure, because a broker that failed may no longer be the coordinator.
 */

import { apis } from '../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE } from '../protocol/constants.ts'
import { errorCode, errorName, isRetriable } from '../protocol/errors.ts'
import type { FindCoordinatorResponse } from '../protocol/messages/10-find-coordinator.ts'
import type { Decoded, Message } from '../protocol/schema.ts'
import { promised } from '../world/promises.ts'
import type { ReadResponse } from './api-call.ts'
import { type ApiCall, type ApiCallDone, callApi } from './api-call.ts'
import type { Outcome } from './outcomes.ts'
import { authenticationFailure, type Failure, failureOfCode } from './outcomes.ts'
import type { Services } from './services.ts'

/** Errors that a retry may resolve. */
const passing: ReadonlySet<number> = new Set([
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.NOT_COORDINATOR,
  // A transaction with offsets is still open.
  errorCode.UNSTABLE_OFFSET_COMMIT,
  errorCode.CONCURRENT_TRANSACTIONS,
])

type Found = (problem: string | Failure | undefined) => void

/** A request to a coordinator. */
export type CoordinatorCall<Request extends Message, Response extends Message> = Omit<
  ApiCall<Request, Response>,
  'pickNode' | 'findNode' | 'isFinal' | 'isBusy'
> & {
  /** All error codes in the response. */
  readonly codesOf: (response: Decoded<Response>) => readonly number[]
  /** Further errors that are retried. */
  readonly retriedCodes?: readonly number[]
}

/** The requests of one group or transactional id, and its coordinator as last found. */
export class CoordinatorCalls {
  readonly #services: Services
  readonly #key: string
  readonly #keyType: number
  #node: number | undefined
  /** Whether a call has failed since the last lookup. Its one attempt may have used up its time, so that it never retried. */
  #isSuspect = false

  constructor(services: Services, key: string, kind: keyof typeof COORDINATOR_KEY_TYPE = 'group') {
    this.#services = services
    this.#key = key
    this.#keyType = COORDINATOR_KEY_TYPE[kind]
  }

  /** The broker id of the coordinator as last found, if any. */
  get node(): number | undefined {
    return this.#node
  }

  /** `done` is called once, and never synchronously. */
  call<Request extends Message, Response extends Message>(
    { codesOf, retriedCodes = [], ...call }: CoordinatorCall<Request, Response>,
    done: ApiCallDone<Response>,
  ): void {
    const { retries } = this.#services.rules
    const isFinal = (response: Decoded<Response>): boolean =>
      !codesOf(response).some(
        (code) => retries?.(call.api.name, code) ?? (passing.has(code) || retriedCodes.includes(code)),
      )
    let trustsNode = !this.#isSuspect
    const isBusy = (response: Decoded<Response>): boolean => {
      trustsNode = codesOf(response).includes(errorCode.CONCURRENT_TRANSACTIONS)
      return trustsNode
    }
    const findNode = (found: Found): void => {
      if ((trustsNode || !this.#services.rules.findsMovedCoordinator) && this.#node !== undefined) found(undefined)
      else this.#find(found)
      trustsNode = false
    }
    callApi(this.#services, { findNode, ...call, isFinal, isBusy, pickNode: () => this.#node! }, (failure, ...rest) => {
      this.#isSuspect ||= failure !== undefined
      done(failure, ...rest)
    })
  }

  /** `call` as a promise. A call without a final response resolves to its failure. */
  ask<Request extends Message, Response extends Message, Value>(
    call: CoordinatorCall<Request, Response>,
    read: ReadResponse<Response, Value>,
  ): Promise<Outcome<Value>> {
    return promised(this.#services.world.promises, (done) =>
      this.call(call, (failure, response, isUnknown) => done(undefined, failure ?? read(response!, isUnknown))),
    )
  }

  #find(found: Found): void {
    const { connections, metadata, rules } = this.#services
    const keyType = this.#keyType
    connections.request(
      connections.pickNode(),
      apis.findCoordinator,
      (version) => (version >= 4 ? { keyType, coordinatorKeys: [this.#key] } : { keyType, key: this.#key }),
      {},
      (error, response) => {
        if (response === undefined)
          return found(authenticationFailure(error) ?? error?.message ?? 'no broker responded to FindCoordinator')
        const { errorCode: code, nodeId, host, port } = coordinatorIn(response)
        if (rules.retries?.('FindCoordinator', code) ?? isRetriable(code))
          return found(`FindCoordinator failed with ${errorName(code)}`)
        if (code !== errorCode.NONE)
          return found({
            ...failureOfCode(code, `finding the coordinator of ${this.#key}`, null),
            certainty: 'definite',
          })
        metadata.learnNode({ nodeId, host, port })
        this.#node = nodeId
        this.#isSuspect = false
        found(undefined)
      },
    )
  }
}

function coordinatorIn(
  response: FindCoordinatorResponse,
): Omit<FindCoordinatorResponse['coordinators'][number], 'key'> {
  return response.coordinators[0] ?? { ...response, errorMessage: response.errorMessage ?? null }
}
