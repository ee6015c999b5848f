/** A client looks up its coordinator only once. */

import type { Mutant } from './mutant.ts'

export const keepsAMovedCoordinator: Mutant = {
  name: 'client-keeps-a-moved-coordinator',
  story:
    'A client repeats its request at a broker that has said that it is not the coordinator. Its calls time out for as long as another broker coordinates.',
  source: 'constructed',
  fault: 'a request to a coordinator that fails',
  invariants: ['S50 clients follow their coordinators'],
  replace: () => ({ client: { findsMovedCoordinator: false } }),
}
