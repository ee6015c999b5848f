/** Turns the trace events of samsa's clients into facts, and applies them to the model of each client. */

import type { ClientTrace, ClientTraced, TracedAttempt } from '../../../client/trace.ts'
import type { Basis } from '../basis.ts'
import type { FactBus } from '../fact-bus.ts'
import type { Fact } from '../facts.ts'
import { Attempt, type AttemptEvent } from './attempt.ts'
import { ClientState } from './client.ts'
import type { ClientFact } from './facts.ts'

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
    bus.addPart({ Tick: () => this.#tick() })
  }

  apply(machine: number, { source, event }: ClientTraced): void {
    if (!this.#clients.has(source)) this.#clients.set(source, new ClientState(this.#model, machine, source))
    const client = this.#clients.get(source)!
    const fact =
      'attempt' in event ? { type: event.type, client, attempt: this.#attemptOf(event) } : { client, ...event }
    this.#active.add(source)
    this.#bus.emit(fact)
    client.apply(fact)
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
      const { calls, producer, consumer, member, shareConsumer, isClosed } = client
      const isInGroup = (member ?? shareConsumer) !== undefined && !isClosed
      const hasWork =
        calls.size + client.outcomesOwed > 0 || producer?.sends.size || consumer?.poll || member?.poll || isInGroup
      if (hasWork && source.isActive) this.#bus.emit({ type: 'ClientTick', client })
      else this.#active.delete(source)
    }
  }
}
