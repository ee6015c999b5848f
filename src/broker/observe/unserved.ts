/**
 * Logs clients that use an unsupported feature. They get an error or lose their connection, and most of them retry
 * silently forever. Each combination of client and feature is logged once.
 */

import type { Complaints } from './complaints.ts'

/** Clients choose their own ids, so the number of lines until the next restart is limited. */
const LINES_MAX = 500

export class Unserved {
  readonly #complaints: Complaints
  readonly #said = new Set<string>()

  constructor(complaints: Complaints) {
    this.#complaints = complaints
  }

  /** Reports that `client` asked for the unsupported feature `what`. */
  asked(client: string | null, what: string): void {
    const line = `client ${client ?? 'without an id'} asks for an unsupported feature: ${what}`
    if (this.#said.size === LINES_MAX || this.#said.has(line)) return
    this.#said.add(line)
    this.#complaints.warn(line)
  }
}
