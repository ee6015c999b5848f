/** Which failures of a run's phases and programs may come from damage beyond the durability contract. */

import type { Damage } from '../model/nodes/damage.ts'
import { CheckFailed } from '../programs/check-failed.ts'

/** A node has not become ready in time. */
export class NotReady extends CheckFailed {}

/** A client may wait forever for damaged records, but a node must start whatever its partitions have lost. */
export function mayExplain(damage: Damage, failure: CheckFailed): boolean {
  return failure instanceof NotReady ? damage.mayPreventStart : damage.hasOccurred
}
