/**
 * How often a group gets a new target assignment.
 *
 * Computing one visits every member, so doing it for each member that joins would make the start of a large application quadratic.
 * A large group therefore collects changes: until a second has passed, or there is one for every tenth member. Meanwhile its state
 * is Assigning, and members keep following the previous target. The next heartbeat after that computes the new one. See KIP-1263.
 */

import type { Clock } from '../../../world/clock.ts'
import type { ConsumerGroup } from './consumer-group.ts'

const INTERVAL_MS = 1000
const MEMBERS_PER_CHANGE = 10

/** The monotonic time of a target with this stored timestamp. Another coordinator's clock may have been ahead. */
export function assignedAtUsOf(timestampMs: number, clock: Clock): number {
  if (timestampMs === 0) return Number.NEGATIVE_INFINITY
  return clock.monotonicUs() - Math.max(clock.wallMs() - timestampMs, 0) * 1000
}

/**
 * Groups of up to `smallSize` members get a new target with every change. If `intervalMs` is set, it applies instead, to a group of any
 * size and any number of changes, as in Kafka.
 */
export function defersAssignment(
  {
    members,
    epoch,
    targetEpoch,
  }: Pick<ConsumerGroup, 'epoch' | 'targetEpoch'> & { readonly members: { readonly size: number } },
  msSinceAssignment: number,
  smallSize: number,
  intervalMs?: number,
): boolean {
  if (intervalMs !== undefined) return msSinceAssignment < intervalMs
  if (members.size <= smallSize || msSinceAssignment >= INTERVAL_MS) return false
  return (epoch - targetEpoch) * MEMBERS_PER_CHANGE < members.size
}
