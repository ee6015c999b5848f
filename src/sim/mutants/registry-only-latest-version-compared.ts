/** Transitive levels compare a new schema with the latest version only. */

import type { Mutant } from './mutant.ts'

export const onlyLatestVersionCompared: Mutant = {
  name: 'registry-only-latest-version-compared',
  story:
    'A field is removed and later added again with another type. Each step is compatible, but the new schema cannot read the oldest messages.',
  source: 'docs/running/registry.md',
  fault: 'none: three versions of a subject',
  topology: { services: ['registry'] },
  invariants: ['no incompatible schema is accepted'],
  replace: () => ({ registry: { comparedVersions: (earlier) => earlier.slice(-1) } }),
}
