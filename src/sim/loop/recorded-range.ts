/** Records a range of events with the hash after each, to find the first event at which two runs differ. */

import { eventKindName } from './event-kinds.ts'

/** One hashed event. */
export interface RecordedEvent {
  /** Counted from 0 over the whole run. */
  readonly index: number
  readonly timeUs: number
  readonly kind: string
  /** -1 if the event belongs to no node. */
  readonly node: number
  /** The hash after the event, as two 32-bit words. */
  readonly state: readonly [number, number]
}

export class RecordedRange {
  readonly events: RecordedEvent[] = []
  readonly #from: number
  readonly #to: number
  #begun: Omit<RecordedEvent, 'state'> | undefined = undefined

  /** Records events `[from, to)`. */
  constructor(from: number, to: number) {
    this.#from = from
    this.#to = to
  }

  begin(index: number, timeUs: number, kind: number, node: number): void {
    const inside = index >= this.#from && index < this.#to
    this.#begun = inside ? { index, timeUs, kind: eventKindName(kind), node } : undefined
  }

  /** `events` is the number of finished events, including the current one. */
  end(events: number, a: number, b: number): void {
    if (this.#begun?.index !== events - 1) return
    this.events.push({ ...this.#begun, state: [a >>> 0, b >>> 0] })
    this.#begun = undefined
  }
}

/**
 * Returns the first pair of events that differ between two recordings of the same range, or undefined if the recordings
 * are identical. One side is undefined if that run had already ended.
 */
export function firstDifferentEvent(
  left: readonly RecordedEvent[],
  right: readonly RecordedEvent[],
): { readonly left: RecordedEvent | undefined; readonly right: RecordedEvent | undefined } | undefined {
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const one = left[at]
    const other = right[at]
    const same = one?.state[0] === other?.state[0] && one?.state[1] === other?.state[1]
    if (!same) return { left: one, right: other }
  }
  return undefined
}
