/** What is known about one set of connections of samsa's client: its requests, what they returned, and who waits for them. */

import type { ClientSettings } from '../../../client/options.ts'
import type { ClientTrace, TracedCall } from '../../../client/trace.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { errorName } from '../../../protocol/errors.ts'
import type { Basis } from '../basis.ts'
import type { View } from '../view.ts'
import type { Attempt, RoleEvent } from './attempt.ts'
import { ConsumerState } from './consumer.ts'
import { KnownLeaders } from './known-leaders.ts'
import { MemberState } from './member.ts'
import { ProducerState } from './producer.ts'

const RECENT_MAX = 3

export type Client = View<ClientState>

export interface PendingCall extends TracedCall {
  readonly startedUs: number
  /** Its requests so far. Undefined once it has overlapped a call of the same API, because theirs cannot be distinguished. */
  attempts: Attempt[] | undefined
}

export class ClientState {
  readonly name: string
  readonly settings: ClientSettings
  readonly leaders = new KnownLeaders()
  readonly attempts = new Set<Attempt>()
  /** The last attempts that have ended, for stories. */
  readonly recent: Attempt[] = []
  readonly calls = new Map<TracedCall, PendingCall>()
  producer: ProducerState | undefined
  consumer: ConsumerState | undefined
  member: MemberState | undefined
  isClosed = false
  /** When a request or a wait for a connection last ended, and when one last failed. */
  activeUs = 0
  failedUs = -Infinity
  /** When it last started and ended a Metadata request. */
  refreshStartedUs = -1
  refreshedUs = -1
  readonly #model: Pick<Basis, 'nowUs' | 'clock'>
  readonly #machine: number
  readonly #errorsUs = new Map<string, number>()
  #connectionWaits = 0

  constructor(model: Pick<Basis, 'nowUs' | 'clock'>, machine: number, { settings }: ClientTrace) {
    this.#model = model
    this.#machine = machine
    this.name = settings.clientId
    this.settings = settings
  }

  get nowUs(): number {
    return this.#model.nowUs
  }

  /** Whether it waits for a broker. */
  get isBusy(): boolean {
    return this.attempts.size > 0 || this.#connectionWaits > 0
  }

  /** For how many milliseconds its process has run without a pause since the latest of these times. */
  ranForMs(...timesUs: readonly number[]): number {
    return (this.nowUs - Math.max(this.#model.clock.quietSinceUs(this.#machine), ...timesUs)) / 1000
  }

  /** Whether a response or a connection has had the error of this name since that time. */
  hasReceived(error: string, sinceUs = 0): boolean {
    return (this.#errorsUs.get(error) ?? -1) >= sinceUs
  }

  callsOf(api: Api): readonly PendingCall[] {
    return [...this.calls.values()].filter((call) => call.api === api)
  }

  apply(event: RoleEvent): void {
    const { type } = event
    if (type === 'AttemptStarted') this.#start(event.attempt)
    else if (type === 'AttemptEnded') this.#end(event.attempt)
    else if (type === 'CallStarted') {
      const others = this.callsOf(event.call.api)
      for (const other of others) other.attempts = undefined
      // The refresh of the metadata sends the same requests without a call.
      const isAmbiguous = others.length > 0 || event.call.api === apis.metadata
      this.calls.set(event.call, { startedUs: this.nowUs, ...event.call, attempts: isAmbiguous ? undefined : [] })
    } else if (type === 'CallEnded') this.calls.delete(event.call)
    else if (type === 'ConnectionAwaited') this.#connectionWaits++
    else if (type === 'ConnectionWaitEnded') {
      this.#connectionWaits--
      this.#ended(event.error === undefined ? [] : [event.error.code])
    } else if (type === 'ClientClosed') this.isClosed = true
    else if (type === 'ProducerOpened') this.producer = new ProducerState(this, event)
    else if (type === 'ConsumerOpened') this.consumer = new ConsumerState(this, event.settings)
    else if (type === 'MemberOpened') this.member = new MemberState(this, event.settings)
    const role = this.producer ?? this.consumer ?? this.member
    role?.apply(event)
  }

  #start(attempt: Attempt): void {
    this.attempts.add(attempt)
    if (attempt.api === apis.metadata) this.refreshStartedUs = this.nowUs
    for (const call of this.calls.values()) if (call.api === attempt.api) call.attempts?.push(attempt)
  }

  #end(attempt: Attempt): void {
    this.attempts.delete(attempt)
    if (this.recent.push(attempt) > RECENT_MAX) this.recent.shift()
    this.#ended(attempt.error === undefined ? attempt.codes.map(errorName) : [attempt.error.code])
    if (attempt.api === apis.metadata) this.refreshedUs = this.nowUs
    const metadata = (this.producer ?? this.consumer ?? this.member) && attempt.response('metadata')
    if (metadata?.errorCode !== 0) return
    this.leaders.applyMetadata(metadata, this.nowUs)
    this.leaders.applyIdleness(metadata, this.nowUs - this.settings.metadataMaxIdleMs * 1000, (topic) =>
      [...(this.producer?.sends.values() ?? [])].some(
        ({ batch }) => batch?.topic === topic && (batch.result?.atUs ?? Infinity) < attempt.startedUs,
      ),
    )
  }

  #ended(errors: readonly string[]): void {
    this.activeUs = this.nowUs
    if (errors.length > 0) this.failedUs = this.activeUs
    for (const error of errors) this.#errorsUs.set(error, this.activeUs)
  }
}
