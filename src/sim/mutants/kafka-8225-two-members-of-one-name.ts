/** A restarted static member does not replace its previous instance. */

import type { Mutant } from './mutant.ts'

export const twoMembersOfOneName: Mutant = {
  name: 'kafka-8225-two-members-of-one-name',
  story:
    'A static member is restarted while its previous instance is only slow. Both instances remain members under the same group.instance.id.',
  source: 'KAFKA-8225; KIP-345',
  fault: 'a static member is restarted',
  invariants: ['S16 one partition has one owner'],
  replace: () => ({ groups: { replacesStaticMembers: false } }),
}
