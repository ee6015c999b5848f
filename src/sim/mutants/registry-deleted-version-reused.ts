/** The registry numbers a new version after the last one that is not deleted. */

import type { Mutant } from './mutant.ts'

export const deletedVersionReused: Mutant = {
  name: 'registry-deleted-version-reused',
  story: 'The newest version of a subject is soft-deleted. The next registration gets its number and overwrites it.',
  source: 'Confluent Schema Registry API, subjects and versions',
  fault: 'none: a deletion and a registration',
  topology: { services: ['registry'] },
  invariants: ['versions are consecutive'],
  replace: () => ({
    registry: { nextVersion: (all) => (all.findLast(({ isDeleted }) => !isDeleted)?.version ?? 0) + 1 },
  }),
}
