/**
 * The commands that may still take effect at a coordinator. A request that was lost with its connection stays pending, because
 * the loss cannot be observed.
 */

import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { AddCommand, Command } from './commands.ts'
import type { ProducerIdentity, StoredState } from './stored-state.ts'

export class PendingCommands {
  readonly #unanswered = new Map<SeenRequest, Command>()
  /**
   * The partitions that each producer has asked to add, by id and epoch. They never expire, because a partition leader may pass
   * the request on with a local call, which can outlast the response to the producer.
   */
  readonly #asked = new Map<string, Set<string>>()

  /** Notes an InitProducerId or an EndTxn. */
  send(request: SeenRequest, command: Command): void {
    this.#unanswered.set(request, command)
  }

  answer(request: SeenRequest): void {
    this.#unanswered.delete(request)
  }

  dropAt(node: number): void {
    for (const request of this.#unanswered.keys()) if (request.server === node) this.#unanswered.delete(request)
  }

  askToAdd(transactionalId: string, producer: ProducerIdentity, partitions: readonly string[]): void {
    const key = keyOf(transactionalId, producer)
    const asked = this.#asked.get(key) ?? new Set()
    for (const partition of partitions) asked.add(partition)
    this.#asked.set(key, asked)
  }

  /** The commands that may have led a node to store this state. */
  leadingTo(node: number, transactionalId: string, state: StoredState): readonly Command[] {
    if (state.status !== 'Ongoing') {
      const commands = [...this.#unanswered].flatMap(([{ server }, command]) => (server === node ? [command] : []))
      return commands.filter((command) => command.transactionalId === transactionalId)
    }
    const asked = this.#asked.get(keyOf(transactionalId, state))
    if (asked === undefined) return []
    const { producerId, producerEpoch } = state
    const partitions = state.partitions.filter((name) => asked.has(name))
    return [{ kind: 'add', transactionalId, producerId, producerEpoch, partitions } satisfies AddCommand]
  }
}

function keyOf(transactionalId: string, { producerId, producerEpoch }: ProducerIdentity): string {
  return `${producerId}/${producerEpoch}/${transactionalId}`
}
