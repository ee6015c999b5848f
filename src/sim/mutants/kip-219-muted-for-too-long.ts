/** The broker takes a throttle time in milliseconds for one in seconds when it mutes the connection. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const mutedForTooLong: Mutant = {
  name: 'kip-219-muted-for-too-long',
  story: 'A client waits for its throttle time and sends again, but gets no response for minutes.',
  source: 'KIP-219',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['L9 muting ends'],
  replace: () => ({ quotas: { mutedUs: (throttleMs) => throttleMs * 1_000_000 } }),
}
