/** Turns the trace events of samsa's clients into facts, and applies them to the model of each client. */

import type { ClientTrace, ClientTraced, TracedAttempt } from '../../../client/trace.ts'
import type { Basis } from '../basis.ts'
import type { FactBus } from '../fact-bus.ts'
import type { Fact, Listeners } from '../facts.ts'
import { Attempt } from './attempt.ts'
import { ClientState } from './client.ts'
import { ConsumerState } from './consumer.ts'
import type { AttemptEvent, ClientFact } from './facts.ts'
import { MemberState } from './member.ts'
import { ProducerState } from './producer.ts'

export function isClientFact(fact: Fact): fact is ClientFact {
  return 'client' in fact && fact.client instanceof ClientState
}

export class Clients {
  readonly #model: Pick<Basis, 'nowUs' | 'clock'>
  readonly #bus: FactBus
  readonly #clients = new WeakMap<ClientTrace, ClientState>()
  /** Those that may need ticks. */
  readonly #active = new Set<ClientTrace>()
  readonly #attempts = new Map<TracedAttempt, Attempt>()

  constructor(model: Pick<Basis, 'nowUs' | 'clock'>, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    for (const part of [connectionPart, producerPart, consumerPart, memberPart]) bus.addPart(part)
    bus.addPart({ Tick: () => this.#tick() })
  }

  apply(machine: number, { source, event }: ClientTraced): void {
    let client = this.#clients.get(source)
    if (client === undefined) {
      client = new ClientState(this.#model, machine, source)
      this.#clients.set(source, client)
    }
    this.#active.add(source)
    this.#bus.emit(
      'attempt' in event ? { type: event.type, client, attempt: this.#attemptOf(event) } : { client, ...event },
    )
  }

  #attemptOf(event: AttemptEvent): Attempt {
    const { nowUs } = this.#model
    if (event.type === 'AttemptStarted') this.#attempts.set(event.attempt, new Attempt(event.attempt, nowUs))
    const attempt = this.#attempts.get(event.attempt)!
    if (event.type === 'AttemptSent') attempt.applySent(event.version, event.body)
    if (event.type === 'AttemptEnded') {
      attempt.applyEnd(event.error, event.response, nowUs)
      this.#attempts.delete(event.attempt)
    }
    return attempt
  }

  #tick(): void {
    for (const source of this.#active) {
      const client = this.#clients.get(source)!
      const { calls, producer, consumer, member, isClosed } = client
      const hasWork = calls.size > 0 || producer?.sends.size || consumer?.poll || member?.poll || (member && !isClosed)
      if (hasWork && source.isActive) this.#bus.emit({ type: 'ClientTick', client })
      else this.#active.delete(source)
    }
  }
}

/** Facts show a client without the methods that change it. */
const stateOf = ({ client }: ClientFact) => client as ClientState

const connectionPart: Listeners = {
  ConnectionAwaited: (fact) => stateOf(fact).applyConnectionWait(),
  ConnectionWaitEnded: (fact) => stateOf(fact).applyConnectionWaitEnd(fact.error),
  AttemptStarted: (fact) => stateOf(fact).applyAttempt(fact.attempt),
  AttemptSent: ({ client, attempt }) => (client.producer ?? client.consumer)?.applyAttemptSent(attempt),
  AttemptEnded: (fact) => stateOf(fact).applyAttemptEnd(fact.attempt),
  CallStarted: (fact) => stateOf(fact).applyCall(fact.call),
  CallEnded: ({ client, call }) => client.calls.delete(call),
  ClientClosed: ({ client }) => Object.assign(client, { isClosed: true }),
}

const producerPart: Listeners = {
  ProducerOpened: (fact) => Object.assign(fact.client, { producer: new ProducerState(stateOf(fact), fact) }),
  SendStarted: (fact) => fact.client.producer!.applySend(fact),
  BatchEncoded: (fact) => fact.client.producer!.applyBatch(fact),
  SendEnded: (fact) => fact.client.producer!.applySendEnd(fact),
  FlushStarted: ({ client }) => client.producer!.applyFlush(),
  TransactionStepStarted: ({ client, step, imitatesOldClients }) =>
    Object.assign(client.producer!.transaction, { step, imitatesOldClients }),
  TransactionStepEnded: (fact) => fact.client.producer!.applyStepEnd(fact),
}

const consumerPart: Listeners = {
  ConsumerOpened: (fact) => Object.assign(fact.client, { consumer: new ConsumerState(stateOf(fact), fact.settings) }),
  ConsumerAssigned: (fact) => fact.client.consumer!.applyAssignment(fact),
  AttemptStarted: ({ client, attempt }) => client.consumer?.applyAttempt(attempt),
  PollStarted: ({ client, maxWaitMs }) => client.consumer!.applyPoll(maxWaitMs),
  PollInterrupted: ({ client }) => Object.assign(client.consumer!.poll ?? {}, { isInterrupted: true }),
  PollEnded: (fact) => fact.client.consumer!.applyPollEnd(fact),
  PartitionFailed: (fact) => fact.client.consumer!.applyPartitionFailure(fact),
}

const memberPart: Listeners = {
  MemberOpened: (fact) => Object.assign(fact.client, { member: new MemberState(stateOf(fact), fact.settings) }),
  MemberPollStarted: ({ client, maxWaitMs }) => client.member!.applyPoll(maxWaitMs),
  MemberPollEnded: (fact) => fact.client.member!.applyPollEnd(fact),
  CallStarted: (fact) => fact.client.member?.applyCall(fact),
  CallEnded: (fact) => fact.client.member?.applyCallEnd(fact),
  CommitStarted: ({ client }) => client.member!.applyCommit(),
  CommitEnded: ({ client }) => client.member!.commits.pending--,
  LeaveStarted: ({ client }) => Object.assign(client.member!, { isLeaving: true }),
}
