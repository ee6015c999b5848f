/** The registry numbers a new version after the id of the last one. */

import type { Mutant } from './mutant.ts'

export const versionFollowsTheId: Mutant = {
  name: 'registry-version-follows-the-id',
  story:
    'Ids and versions agree while there is one subject. With a second, the versions have gaps, and a client that walks through them fails.',
  source: 'Confluent Schema Registry API, subjects and versions',
  fault: 'none: registrations in two subjects',
  topology: { services: ['registry'] },
  invariants: ['versions are consecutive'],
  replace: () => ({ registry: { nextVersion: (all) => Math.max(all.at(-1)?.id ?? 0, all.at(-1)?.version ?? 0) + 1 } }),
}
