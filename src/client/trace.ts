/**
 * The trace events of a client: the calls of its application, its requests, and their outcomes. They report only what crosses
 * the client's boundaries, so that the simulator can check its decisions without trusting its state.
 */

import type { Api } from '../protocol/apis.ts'
import type { ACKNOWLEDGE_TYPE } from '../protocol/messages/79-share-acknowledge.ts'
import type { RecordInput } from '../protocol/record-batch-encode.ts'
import type { Uuid } from '../protocol/uuid.ts'
import type { WireError } from '../wire/wire-error.ts'
import type { Trace } from '../world/trace.ts'
import type { StartingPoint } from './assigned-partition.ts'
import type { ConsumedRecord } from './fetched-records.ts'
import type { GroupSettings } from './group/group-options.ts'
import type { ClientSettings, ConsumerSettings, ProducerSettings } from './options.ts'
import type { Failure, Outcome } from './outcomes.ts'
import type { SendOutcome } from './producer-batch.ts'
import type { TopicPartition } from './topic-partition.ts'
import type { TransactionOutcome } from './transactions/transaction-outcomes.ts'

/** One request. All events about it have the same object. */
export interface TracedAttempt {
  /** Negative for a bootstrap address. */
  readonly broker: number
  readonly api: Api
}

/** A request that is retried until its timeout. All events about it have the same object. */
export interface TracedCall {
  readonly api: Api
  readonly timeoutMs: number
}

/** Without the message (see `withoutMessage`). */
export type TracedError = Pick<WireError, 'code' | 'sent'>

export type TracedFailure = Pick<Failure, 'error' | 'certainty'>

type Polled = { readonly kind: 'records'; readonly records: readonly ConsumedRecord[] } | Failure

/** The outcome of an admin call, or one for each of its topics. */
export type AdminResult = { readonly kind: string } | readonly { readonly kind: string }[]

type Rebalanced = { readonly kind: 'assigned' | 'revoking' | 'lost'; readonly partitions: readonly TopicPartition[] }

interface Events {
  ConnectionAwaited: object
  ConnectionWaitEnded: { error: TracedError | undefined }
  AttemptStarted: { attempt: TracedAttempt }
  /** The connection is open, and has been given the request. */
  AttemptSent: { attempt: TracedAttempt; version: number; body: unknown }
  AttemptEnded: { attempt: TracedAttempt; error: TracedError | undefined; response: unknown }
  CallStarted: { call: TracedCall }
  CallEnded: { call: TracedCall; failure: Failure | undefined }
  /** The metadata cache has dropped an unused topic. */
  TopicDropped: { topic: string }
  ClientClosed: object

  ProducerOpened: { settings: ProducerSettings; isTransactional: boolean }
  SendStarted: { record: RecordInput; topic: string; partition: number | undefined }
  /** The batch is part of the next `AttemptSent`. */
  BatchEncoded: TopicPartition & { records: readonly RecordInput[]; bytes: Uint8Array }
  SendEnded: { record: RecordInput; outcome: SendOutcome }
  FlushStarted: object
  /** Flushes end in the order in which they started. */
  FlushEnded: object
  TransactionStepStarted: { step: string; imitatesOldClients: boolean }
  TransactionStepEnded: { step: string; outcome: TransactionOutcome }
  /** A call fails at once, because the producer has stopped. */
  TransactionRefused: { failure: Failure }

  ConsumerOpened: { settings: ConsumerSettings }
  ConsumerAssigned: {
    assignments: readonly (TopicPartition & { readonly from: StartingPoint; readonly leaderEpoch?: number })[]
  }
  PollStarted: { maxWaitMs: number }
  PollInterrupted: object
  PollEnded: { outcome: Polled }
  PartitionFailed: TopicPartition & { failure: Failure }

  MemberOpened: { settings: GroupSettings }
  MemberPollStarted: { maxWaitMs: number }
  MemberPollEnded: { outcome: Polled | Rebalanced }
  CommitStarted: object
  CommitEnded: { outcome: Outcome<unknown> }
  /** Of a group consumer or a share consumer. */
  LeaveStarted: object

  ShareConsumerOpened: object
  SharePollStarted: object
  SharePollEnded: { outcome: Polled }
  AcknowledgementEnded: {
    topicId: Uuid
    partition: number
    offset: number
    acknowledgement: keyof typeof ACKNOWLEDGE_TYPE
    outcome: Outcome<undefined>
  }

  AdminCallStarted: object
  /** A call for several topics can have several failures. */
  AdminCallEnded: { failures: readonly TracedFailure[] }
}

export type ClientEvent = { [Type in keyof Events]: Readonly<{ type: Type } & Events[Type]> }[keyof Events]

/** How a client's event appears in the trace of its world. */
export interface ClientTraced {
  readonly type: 'ClientTraced'
  readonly source: ClientTrace
  readonly event: ClientEvent
}

/** The trace of a producer, a consumer, a group member, a share consumer or the admin calls. */
export class ClientTrace {
  /** Without the credentials. */
  readonly settings: ClientSettings
  readonly #trace: Trace

  constructor(trace: Trace, settings: ClientSettings) {
    this.#trace = trace
    this.settings = { ...settings, security: {} }
  }

  /** False once the client's process has ended. */
  get isActive(): boolean {
    return this.#trace.listening
  }

  emit(event: ClientEvent): void {
    const traced: ClientTraced = { type: 'ClientTraced', source: this, event: withoutMessage(event) }
    this.#trace.emit(traced)
  }

  /** Reports the start of a call, and returns the function that reports its end. */
  startCall(api: Api, timeoutMs: number): (failure?: Failure) => void {
    const call = { api, timeoutMs }
    this.emit({ type: 'CallStarted', call })
    return (failure) => this.emit({ type: 'CallEnded', call, failure })
  }

  /** Reports an admin call that has just started, and later its outcome. */
  followAdminCall(result: Promise<AdminResult>): void {
    this.emit({ type: 'AdminCallStarted' })
    void result.then((outcomes) => {
      const failed = [outcomes].flat().filter((outcome): outcome is Failure => outcome.kind === 'failed')
      this.emit({ type: 'AdminCallEnded', failures: failed.map(({ error, certainty }) => ({ error, certainty })) })
    })
  }
}

/** The message of a failure may quote a user name into which a password was typed. */
function withoutMessage<Event extends ClientEvent>(event: Event): Event {
  if ('failure' in event && event.failure !== undefined) return { ...event, failure: { ...event.failure, message: '' } }
  if ('outcome' in event && 'message' in event.outcome) return { ...event, outcome: { ...event.outcome, message: '' } }
  return event
}
