/** The invariants that watch every cluster. */

import { categories } from '../facts/violation.ts'
import * as clients from './clients/table.ts'
import * as controller from './controller/table.ts'
import * as disk from './disk/table.ts'
import * as groups from './groups/table.ts'
import type { AnyInvariant } from './invariant.ts'
import * as metadata from './metadata/table.ts'
import * as progress from './progress/table.ts'
import * as queues from './queues/table.ts'
import * as quorum from './quorum/table.ts'
import * as records from './records/table.ts'
import * as replicas from './replicas/table.ts'
import * as replication from './replication/table.ts'
import * as responses from './responses/table.ts'
import * as security from './security/table.ts'
import * as transactions from './transactions/table.ts'

/** Reports list the invariants under these headings. */
export const invariantsByArea: Readonly<Record<string, readonly AnyInvariant[]>> = {
  Records: listOf(records),
  Disk: listOf(disk),
  Replicas: listOf(replicas),
  Replication: listOf(replication),
  Quorum: listOf(quorum),
  Metadata: listOf(metadata),
  Controller: listOf(controller),
  'Consumer groups': listOf(groups),
  'Share groups': listOf(queues),
  Transactions: listOf(transactions),
  Responses: listOf(responses),
  Security: listOf(security),
  Progress: listOf(progress),
  Clients: listOf(clients),
}

/** If one fact violates several invariants, the first is the verdict. So the guarantees come first. */
export const invariants: readonly AnyInvariant[] = categories.flatMap((wanted) =>
  Object.values(invariantsByArea).flatMap((area) => area.filter(({ category }) => category === wanted)),
)

/** Sorts by name, because the order of a module's exports depends on its loader. */
function listOf(table: Readonly<Record<string, AnyInvariant>>): readonly AnyInvariant[] {
  return Object.values(table).sort((one, other) => (one.name < other.name ? -1 : 1))
}
