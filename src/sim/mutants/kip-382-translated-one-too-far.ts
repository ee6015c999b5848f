/** A mirror translates an offset one too far. */

import type { Mutant } from './mutant.ts'

export const translatedOneTooFar: Mutant = {
  name: 'kip-382-translated-one-too-far',
  story:
    'A mirror treats a committed offset as the last record read instead of the next one to read. After a failover, the group skips one record in every partition.',
  source: 'KIP-382',
  fault: 'none: a group in the middle of a partition',
  topology: { services: ['mirror'] },
  invariants: ['translated offsets skip nothing'],
  replace: (rules) => ({ mirror: { translate: (run, upstream) => rules.mirror.translate(run, upstream + 1) } }),
}
