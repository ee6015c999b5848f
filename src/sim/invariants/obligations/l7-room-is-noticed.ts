/**
 * L7: a broker that refuses records, for its disk is full, takes them again by itself once there is room. Source:
 * docs/decisions/0018-room-in-reserve.md.
 */

import type { Obligation } from './obligation.ts'
import { WaitingTimes } from './waiting-time.ts'

export function roomIsNoticed(): Obligation {
  const waiting = new WaitingTimes()
  let isFull = false
  return {
    name: 'L7 room is noticed',
    source: 'docs/decisions/0018-room-in-reserve.md',
    onEvent(_obliged, { type }) {
      if (type === 'DiskFilled') isFull = true
      // What an earlier process found is nothing to the next.
      else if (type === 'DiskHasRoom' || type === 'BrokerStarting') isFull = false
    },
    check(obliged) {
      const waitedUs = waiting.of('room', isFull, obliged)
      if (waitedUs <= obliged.slackUs) return
      obliged.broken(
        `records are still rejected, although the disk has had free space for ${Math.round(waitedUs / 1000)} ms`,
      )
    },
  }
}
