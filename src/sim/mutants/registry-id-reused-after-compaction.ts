/** The registry derives its next id from the schemas that are left. */

import type { Mutant } from './mutant.ts'

export const idReusedAfterCompaction: Mutant = {
  name: 'registry-id-reused-after-compaction',
  story:
    'The newest schema is deleted permanently and compaction removes its record. After a restart its id goes to another schema, while old messages still carry it.',
  source: 'docs/internals/decisions/0020-registry-fencing.md',
  fault: 'none: a permanent deletion, compaction and a restart',
  topology: { services: ['registry'] },
  invariants: ['no id means two schemas'],
  replace: () => ({ registry: { recordsHighestId: false } }),
}
