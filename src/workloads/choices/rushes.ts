/**
 * Sends that come in quick succession. A send is often followed by more from the same producer to the same partition,
 * before the first can be acknowledged. A producer that gives up then continues at once, and the abandoned request may
 * arrive after the later ones.
 */

import type { Choose } from '../workload.ts'

/** The longest gap between two sends of a rush, in milliseconds. */
const soonMs = 400

/** The position of a send in its rush. */
export interface Rush {
  /** The ordinal of the rush's first send, which determines the producer and the partition. */
  readonly lead: number
  /** The delay after the first send, in milliseconds. */
  readonly afterMs: number
}

/** The rush of the send with this ordinal. Half of all sends start a new one. */
export function rushOf(choose: Choose, ordinal: number): Rush {
  let lead = ordinal
  let afterMs = 0
  while (lead > 0 && choose('rush', lead, 2) === 0) {
    afterMs += choose('rush-when', lead, soonMs)
    lead--
  }
  return { lead, afterMs }
}
