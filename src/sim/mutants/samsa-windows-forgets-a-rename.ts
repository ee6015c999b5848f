/** Nothing replaces the sync of a directory on a disk that has none. */

import type { Mutant } from './mutant.ts'

export const windowsForgetsARename: Mutant = {
  name: 'samsa-windows-forgets-a-rename',
  story:
    'Windows cannot sync a directory, and the broker carries on as if it had. A power loss then undoes the latest rename, which may be a vote or the checkpoint of a deletion that was acknowledged.',
  source: 'a bug that samsa had',
  fault: 'a power loss on Windows',
  invariants: ['S20 files are durable when they count'],
  replace: () => ({ log: { replacesDirectorySyncs: false } }),
}
