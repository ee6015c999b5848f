/**
 * One process on a node, from its start to its death. Every event that it schedules belongs to it, and the loop fires
 * no events of a dead incarnation, so an old process cannot affect the next one.
 *
 * Transitions: alive → dead (`end`: a kill, a power loss or a halt).
 */

import type { EventOwner } from '../loop/event-queue.ts'

export class Incarnation implements EventOwner {
  readonly node: number
  /** 1 for the first process on a node. */
  readonly number: number
  #alive = true

  constructor(node: number, number: number) {
    this.node = node
    this.number = number
  }

  get alive(): boolean {
    return this.#alive
  }

  /** Marks the process as dead. Its events no longer fire, and its world becomes inert. */
  end(): void {
    this.#alive = false
  }
}
