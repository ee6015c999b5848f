/** The broker assumes that its disk tells upper case from lower case. */

import type { Mutant } from './mutant.ts'

export const twoLogsShareADirectory: Mutant = {
  name: 'samsa-two-logs-share-a-directory',
  story:
    'On macOS and Windows, the topics orders and Orders get the same directories. The second log overwrites the topic id of the first, and both lose their records at the next start.',
  source: 'a bug that samsa had',
  fault: 'none: two topics whose names differ only in case',
  invariants: ['S20 a broker owns its directory', 'assertions of the broker hold'],
  replace: () => ({ log: { detectsIgnoredCase: false } }),
}
