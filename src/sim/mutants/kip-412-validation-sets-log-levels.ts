/** A node ignores `validateOnly` for its log levels. */

import type { Mutant } from './mutant.ts'

export const validationSetsLogLevels: Mutant = {
  name: 'kip-412-validation-sets-log-levels',
  story: 'An operator only asks whether a log level is valid. The broker sets it, and its lines stop.',
  source: 'KIP-412',
  fault: 'none: a request that only validates',
  topology: { controllers: 1, brokers: 3, features: { administration: true } },
  invariants: ['S32 log levels'],
  replace: () => ({ metadata: { setsLogLevels: () => true } }),
}
