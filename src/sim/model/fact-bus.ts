/** Delivers each fact first to its listeners, and then to the parts of the model that apply it. */

import type { Fact, FactType, Listeners } from './facts.ts'

/** `node` is that of the fact. Facts have many shapes, so the bus reads it once for all listeners. */
type Listener = (fact: Fact, node?: number) => void

export class FactBus {
  readonly #byType = new Map<FactType, { readonly listeners: Listener[]; readonly parts: Listener[] }>()

  /** Adds listeners, which only read the model. */
  listen(listeners: Listeners): void {
    this.#add('listeners', listeners)
  }

  /** Adds a part of the model. Parts apply a fact in the order in which they were added, and may emit further facts. */
  addPart(part: Listeners): void {
    this.#add('parts', part)
  }

  emit(fact: Fact): void {
    const receivers = this.#byType.get(fact.type)
    if (receivers === undefined) return
    const { node } = fact as { readonly node?: number }
    for (const listener of receivers.listeners) listener(fact, node)
    for (const part of receivers.parts) part(fact)
  }

  #add(role: 'listeners' | 'parts', added: Listeners): void {
    for (const [type, listener] of Object.entries(added) as [FactType, Listener][]) {
      const receivers = this.#byType.get(type) ?? { listeners: [], parts: [] }
      receivers[role].push(listener)
      this.#byType.set(type, receivers)
    }
  }
}
