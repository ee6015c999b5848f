/** The broker keeps the producer's timestamps on a topic with LogAppendTime. */

import type { Mutant } from './mutant.ts'

export const appendTimeToldAndNotGiven: Mutant = {
  name: 'kip-32-append-time-told-and-not-given',
  story:
    "On a topic with LogAppendTime, the broker returns the append time to producers but leaves their timestamps in the records. Consumers, timestamp lookups and retention then depend on the producers' clocks.",
  source: 'KIP-32',
  fault: 'none: a topic with message.timestamp.type=LogAppendTime',
  invariants: ['S5 timestamps'],
  replace: () => ({ log: { givesAppendTime: () => false } }),
}
