/** A static member is replaced although it has not left. */

import type { Mutant } from './mutant.ts'

export const aNameTakenFromWhoIsThere: Mutant = {
  name: 'kip-848-a-name-taken-from-who-is-there',
  story:
    'A second process starts with the same group.instance.id and takes over the partitions, although the first one has not left and keeps consuming.',
  source: 'KIP-848, UNRELEASED_INSTANCE_ID',
  fault: 'a static member that is started a second time',
  invariants: ['S16 errors have a cause', 'S16 one partition has one owner'],
  replace: () => ({ groups: { isReleased: () => true } }),
}
