/** A downgraded group keeps a target that was computed for other subscriptions. */

import type { Mutant } from './mutant.ts'

export const downgradeKeepsAStaleTarget: Mutant = {
  name: 'kafka-19546-downgrade-keeps-a-stale-target',
  story:
    'The last member of the consumer protocol returns with the classic protocol and another topic, while the next target is deferred. The group becomes a stable classic group with the old target, and no member reads the new topic.',
  source: 'KAFKA-19546; KAFKA-20273',
  fault: 'a static member is restarted with the classic protocol and other topics',
  invariants: ['L6 partitions find a reader'],
  replace: () => ({ groups: { isTargetCurrent: () => true } }),
}
