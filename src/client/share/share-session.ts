/**
 * A member's share session with one broker (KIP-932). It has one request in flight.
 *
 * The first fetch opens it. It ends when it is closed or a request fails as a whole, and the broker then releases its records.
 * An acknowledgement is therefore never retried, and the consumer starts a new session.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode, isRetriable } from '../../protocol/errors.ts'
import { ACQUIRE_MODE } from '../../protocol/messages/78-share-fetch.ts'
import { SHARE_SESSION_EPOCH } from '../../protocol/messages/79-share-acknowledge.ts'
import type { Decoded } from '../../protocol/schema.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { WireError } from '../../wire/wire-error.ts'
import { authenticationFailure, clientFailure, type Failure, failureOfCode, failureOfWire } from '../outcomes.ts'
import type { Services } from '../services.ts'
import {
  type Acknowledgement,
  acknowledgementOutcome,
  byTopic,
  packAcknowledgements,
  type ShareTarget,
  targetKey,
} from './acknowledgements.ts'
import { readAcquired, type ShareRecord } from './acquired-records.ts'
import type { ShareSettings } from './share-options.ts'

export interface SessionOwner {
  readonly services: Services
  readonly settings: ShareSettings
  readonly memberId: string
  /** Called when a request has ended. */
  changed(): void
  /** Called if a fetch has an error. There is no failure if a retry with new metadata may succeed. */
  fetchFailed(broker: number, failure: Failure | undefined): void
}

const EPOCH_MAX = 0x7fff_ffff
const QUEUED_MAX = 1_000_000

export class ShareSession {
  /** What the last fetch acquired, until a poll takes it. */
  readonly fetched: { readonly target: ShareTarget; readonly records: readonly ShareRecord[] }[] = []
  readonly #owner: SessionOwner
  readonly #broker: number
  #targets: ReadonlyMap<string, ShareTarget> = new Map()
  #queued: Acknowledgement[] = []
  #epoch: number = SHARE_SESSION_EPOCH.open
  #state: 'idle' | 'busy' | 'ended' = 'idle'
  #isClosing = false

  constructor(owner: SessionOwner, broker: number) {
    this.#owner = owner
    this.#broker = broker
  }

  get hasEnded(): boolean {
    return this.#state === 'ended'
  }

  /** Fetches these partitions, which are listed by `targetKey`, unless it is busy. Pending acknowledgements go along if they can. */
  fetch(targets: ReadonlyMap<string, ShareTarget>): void {
    if (this.#state !== 'idle' || this.fetched.length > 0) return
    const { services, settings } = this.#owner
    const canGoAlong = ({ type, target }: Acknowledgement) =>
      type !== 'renew' &&
      targets.has(targetKey(target.topicId, target.partition)) &&
      services.connections.isOpen(this.#broker)
    if (!this.#queued.every(canGoAlong)) return
    const { topics, sent, postponed } = packAcknowledgements(this.#queued, targets.values())
    this.#queued = postponed
    const forgotten = [...this.#targets].flatMap(([key, target]) => (targets.has(key) ? [] : [target]))
    this.#targets = targets
    const body = {
      ...this.#begin(),
      maxWaitMs: settings.fetchMaxWaitMs,
      minBytes: 1,
      maxBytes: settings.fetchMaxBytes,
      maxRecords: settings.maxPollRecords,
      batchSize: settings.maxPollRecords,
      shareAcquireMode:
        settings.acquireMode === 'record_limit' ? ACQUIRE_MODE.recordLimit : ACQUIRE_MODE.batchOptimized,
      topics,
      forgottenTopicsData: byTopic(forgotten, ({ partition }) => partition),
    }
    const timeoutMs = services.settings.requestTimeoutMs + settings.fetchMaxWaitMs
    const limits = { timeoutMs, throttledTimeoutMs: timeoutMs + services.settings.defaultApiTimeoutMs }
    services.connections.request(
      this.#broker,
      apis.shareFetch,
      () => body,
      limits,
      (error, response) => {
        report(sent, error, response)
        if (response === undefined) this.#owner.fetchFailed(this.#broker, authenticationFailure(error))
        else this.#receive(response)
        this.#finish(response?.errorCode === errorCode.NONE)
      },
    )
  }

  /** The acknowledgements of one event share a request. */
  acknowledge(acknowledgement: Acknowledgement): void {
    if (this.hasEnded) {
      const message = `the share session with broker ${this.#broker} has ended, so its records will be delivered again`
      return acknowledgement.done?.(clientFailure('definite', 'SHARE_SESSION_NOT_FOUND', message))
    }
    if (this.#queued.length >= QUEUED_MAX) {
      const message = `${QUEUED_MAX} acknowledgements are pending; wait for their outcomes`
      return acknowledgement.done?.(clientFailure('definite', 'BUFFER_EXHAUSTED', message))
    }
    if (this.#queued.push(acknowledgement) === 1) this.#owner.services.world.clock.setTimer(0, () => this.#flush())
  }

  /** Sends the pending acknowledgements, and then ends the session. */
  close(): void {
    this.#isClosing = true
    this.#flush()
  }

  #receive(response: Decoded<typeof apis.shareFetch.response>): void {
    const { services, settings } = this.#owner
    this.#check(response, `fetching for share group ${settings.groupId}`)
    for (const { topicId, partitions } of response.responses) {
      for (const result of partitions) {
        const target = this.#targets.get(targetKey(topicId, result.partitionIndex))
        if (target === undefined) continue
        this.#check(result, `fetching ${target.topic}-${target.partition}`)
        const { records, missing, failure } = readAcquired(
          services.world,
          target,
          result,
          response.acquisitionLockTimeoutMs,
        )
        if (records.length > 0) this.fetched.push({ target, records })
        for (const range of missing) this.#queued.push({ target, type: failure ? 'release' : 'gap', ...range })
        if (failure) this.#owner.fetchFailed(this.#broker, failure)
      }
    }
  }

  #check({ errorCode: code, errorMessage }: Result, what: string): void {
    if (code === errorCode.NONE) return
    const isTransient = isRetriable(code) && code !== errorCode.CORRUPT_MESSAGE
    this.#owner.fetchFailed(this.#broker, isTransient ? undefined : failureOfCode(code, what, errorMessage))
  }

  #flush(): void {
    const isLast = this.#queued.length === 0
    if (this.#state !== 'idle' || (isLast && !this.#isClosing)) return
    const { connections } = this.#owner.services
    if (!connections.isOpen(this.#broker)) return this.#finish(false)
    if (isLast) this.#epoch = SHARE_SESSION_EPOCH.close
    const { topics, sent, postponed } = packAcknowledgements(this.#queued)
    this.#queued = postponed
    const header = this.#begin()
    const renews = sent.some(({ type }) => type === 'renew')
    const body = (version: number) => ({ topics, isRenewAck: renews && version >= 2, ...header })
    connections.request(this.#broker, apis.shareAcknowledge, body, {}, (error, response) => {
      report(sent, error, response)
      this.#finish(response?.errorCode === errorCode.NONE && !isLast)
    })
  }

  #begin() {
    this.#state = 'busy'
    return { groupId: this.#owner.settings.groupId, memberId: this.#owner.memberId, shareSessionEpoch: this.#epoch }
  }

  #finish(continues: boolean): void {
    this.#state = continues ? 'idle' : 'ended'
    this.#epoch = (this.#epoch % EPOCH_MAX) + 1
    if (continues) this.#flush()
    else for (const each of this.#queued.splice(0)) this.acknowledge(each)
    this.#owner.changed()
  }
}

interface Result {
  readonly errorCode: number
  readonly errorMessage: string | null
  /** In a fetch, the other fields are about fetching. */
  readonly acknowledgeErrorCode?: number
  readonly acknowledgeErrorMessage?: string | null
}

interface Response extends Result {
  readonly responses: readonly {
    readonly topicId: Uuid
    readonly partitions: readonly (Result & { readonly partitionIndex: number })[]
  }[]
}

function report(sent: readonly Acknowledgement[], error: WireError | undefined, response: Response | undefined): void {
  if (response === undefined) {
    for (const { done } of sent) done?.(failureOfWire(error!, 'acknowledging records'))
    return
  }
  const results = new Map(
    response.responses.flatMap(({ topicId, partitions }) =>
      partitions.map((result) => [targetKey(topicId, result.partitionIndex), result]),
    ),
  )
  const ofAll = { errorCode: response.errorCode || errorCode.UNKNOWN_SERVER_ERROR, errorMessage: response.errorMessage }
  for (const each of sent) {
    const result: Result = results.get(targetKey(each.target.topicId, each.target.partition)) ?? ofAll
    const { acknowledgeErrorCode: code = result.errorCode, acknowledgeErrorMessage: detail = result.errorMessage } =
      result
    each.done?.(acknowledgementOutcome(each, code, detail))
  }
}
