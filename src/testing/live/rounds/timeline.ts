/** The events of the current round. A service may log thousands of lines, so only those that can explain a verdict are kept. */

import { nativeMonotonicMs } from '../../../real/native-timers.ts'
import type { TimelineEvent } from './service-test.ts'

/** How many steps, and how many lines, a round keeps. Its first half of each stays, because the fault comes early. */
const KEPT_MAX = 300
const LAST_LINES_MAX = 10

export class Timeline {
  readonly #startMs = nativeMonotonicMs()
  readonly #steps: TimelineEvent[] = []
  readonly #lines: TimelineEvent[] = []
  /** The most recent of the lines that are not kept. */
  readonly #lastLines: TimelineEvent[] = []

  get nowMs(): number {
    return nativeMonotonicMs() - this.#startMs
  }

  add(actor: string, text: string, kind: TimelineEvent['kind'] = 'step'): void {
    keep(kind === 'line' ? this.#lines : this.#steps, { atMs: this.nowMs, actor, kind, text })
  }

  /** Adds a line that is shown only if `keepLastLines` follows soon. */
  addMinorLine(actor: string, text: string): void {
    if (this.#lastLines.push({ atMs: this.nowMs, actor, kind: 'line', text }) > LAST_LINES_MAX) this.#lastLines.shift()
  }

  keepLastLines(): void {
    for (const line of this.#lastLines.splice(0)) keep(this.#lines, line)
  }

  /** Returns the events since the last call, in their order. */
  take(): readonly TimelineEvent[] {
    this.#lastLines.length = 0
    return [...this.#steps.splice(0), ...this.#lines.splice(0)]
      .sort((a, b) => a.atMs - b.atMs)
      .map((event) => ({ ...event, atMs: Math.round(event.atMs) }))
  }
}

function keep(events: TimelineEvent[], event: TimelineEvent): void {
  if (events.push(event) > KEPT_MAX) events.splice(KEPT_MAX / 2, 1)
}
