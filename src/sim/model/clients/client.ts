/** What is known about one set of connections of samsa's client: its requests, what they returned, and who waits for them. */

import type { ClientSettings } from '../../../client/options.ts'
import type { ClientTrace, TracedCall } from '../../../client/trace.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { isRetry } from '../../../protocol/client-reactions.ts'
import { errorName } from '../../../protocol/errors.ts'
import type { Basis } from '../basis.ts'
import type { View } from '../view.ts'
import { AdminState } from './admin.ts'
import type { Attempt, RoleEvent } from './attempt.ts'
import { ConsumerState } from './consumer.ts'
import { KnownLeaders } from './known-leaders.ts'
import { MemberState } from './member.ts'
import { ProducerState } from './producer.ts'
import { ShareConsumerState } from './share-consumer.ts'

const RECENT_MAX = 3

export type Client = View<ClientState>

export interface PendingCall extends TracedCall {
  readonly startedUs: number
  /** Its requests so far. Undefined once it has overlapped a call of the same API, because theirs cannot be distinguished. */
  attempts: Attempt[] | undefined
  /** Its last FindCoordinator request. Undefined if that may belong to another call. */
  lookup?: Attempt | undefined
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
  shareConsumer: ShareConsumerState | undefined
  admin: AdminState | undefined
  isClosed = false
  /** When a request or a wait for a connection last ended, and when one last failed. */
  activeUs = 0
  failedUs = -Infinity
  /** When it last started and ended a Metadata request. */
  refreshStartedUs = -1
  refreshedUs = -1
  /** The first error since its last Metadata request which showed that a leader may have moved. */
  doubt: { readonly atUs: number; readonly error: string } | undefined
  /** When a FindCoordinator request last succeeded. */
  coordinatorFoundUs = -1
  /** When it last did or received anything. */
  eventUs = 0
  /** How many admin calls, commits of offsets and steps of transactions have no outcome yet. */
  outcomesOwed = 0
  readonly #model: Pick<Basis, 'nowUs' | 'clock'>
  readonly #machine: number
  readonly #errorsUs = new Map<string, number>()
  readonly #reportableUs = new Map<string, number>()
  /** The error of each topic in the last Metadata response that listed it. */
  readonly #topicErrors = new Map<string | null, string>()
  #connectionWaits = 0
  readonly #openedUs: number

  constructor(model: Pick<Basis, 'nowUs' | 'clock'>, machine: number, { settings }: ClientTrace) {
    this.#model = model
    this.#machine = machine
    this.name = settings.clientId
    this.settings = settings
    this.#openedUs = this.nowUs
  }

  get nowUs(): number {
    return this.#model.nowUs
  }

  /** False if its owner sends requests of its own, and decides what follows their errors. */
  get hasRole(): boolean {
    return this.#role !== undefined
  }

  get #role() {
    return this.producer ?? this.consumer ?? this.member ?? this.shareConsumer ?? this.admin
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

  /** Whether it has received the error since that time, in a response after which it need not retry, or has it in its metadata. */
  mayReport(error: string, sinceUs = 0): boolean {
    const atUs = this.#reportableUs.get(error)
    return atUs !== undefined && (atUs >= sinceUs || [...this.#topicErrors.values()].includes(error))
  }

  doubtLeaders(error: string): void {
    this.doubt ??= { atUs: this.nowUs, error }
  }

  callsOf(api: Api): readonly PendingCall[] {
    return [...this.calls.values()].filter((call) => call.api === api)
  }

  apply(event: RoleEvent): void {
    const { type } = event
    this.eventUs = this.nowUs
    if (type === 'AdminCallStarted' || type === 'CommitStarted' || type === 'TransactionStepStarted')
      this.outcomesOwed++
    if (type === 'AdminCallEnded' || type === 'CommitEnded' || type === 'TransactionStepEnded') this.outcomesOwed--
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
      this.activeUs = this.nowUs
      if (event.error !== undefined) this.#receive(event.error.code, true)
    } else if (type === 'ClientClosed') this.isClosed = true
    else if (type === 'TopicDropped') this.#dropIfUnused(event.topic)
    else if (type === 'ProducerOpened') this.producer = new ProducerState(this, event)
    else if (type === 'ConsumerOpened') this.consumer = new ConsumerState(this, event.settings)
    else if (type === 'MemberOpened') this.member = new MemberState(this, event.settings)
    else if (type === 'ShareConsumerOpened') this.shareConsumer = new ShareConsumerState(this)
    else if (type === 'AdminCallStarted') this.admin ??= new AdminState(this)
    this.#role?.apply(event)
  }

  #start(attempt: Attempt): void {
    this.attempts.add(attempt)
    if (attempt.api === apis.metadata) this.refreshStartedUs = this.nowUs
    for (const call of this.calls.values()) {
      if (call.api === attempt.api) call.attempts?.push(attempt)
      if (attempt.api === apis.findCoordinator) call.lookup = this.calls.size === 1 ? attempt : undefined
    }
  }

  #end(attempt: Attempt): void {
    this.attempts.delete(attempt)
    if (this.recent.push(attempt) > RECENT_MAX) this.recent.shift()
    this.activeUs = this.nowUs
    if (attempt.error !== undefined) this.#receive(attempt.error.code, true)
    for (const code of attempt.codes) this.#receive(errorName(code), !attempt.reactionsTo(code).every(isRetry))
    if (attempt.api === apis.findCoordinator && !attempt.hasFailed) this.coordinatorFoundUs = this.nowUs
    if (attempt.api !== apis.metadata) return
    this.refreshedUs = this.nowUs
    this.doubt = undefined
    const metadata = attempt.response('metadata')
    if (metadata?.errorCode !== 0) return
    for (const { name, errorCode } of metadata.topics) this.#topicErrors.set(name, errorName(errorCode))
    if ((this.producer ?? this.consumer ?? this.member) === undefined) return
    this.leaders.applyMetadata(metadata, this.nowUs)
  }

  /** A client must go on knowing the leaders of a topic that it reads, or whose batches it retries. Clocks drift by less than a tenth. */
  #dropIfUnused(topic: string): void {
    const isRetried = [...(this.producer?.sends.values() ?? [])].some(
      ({ batch }) => batch?.topic === topic && batch.result,
    )
    const isRead = [...(this.consumer?.assignment.values() ?? [])].some((read) => read.topic === topic)
    const mayBeIdle = this.nowUs - this.#openedUs >= this.settings.metadataMaxIdleMs * 900
    if (mayBeIdle && !isRetried && !isRead) this.leaders.drop(topic)
  }

  #receive(error: string, isReportable: boolean): void {
    this.failedUs = this.nowUs
    this.#errorsUs.set(error, this.nowUs)
    if (isReportable) this.#reportableUs.set(error, this.nowUs)
  }
}
