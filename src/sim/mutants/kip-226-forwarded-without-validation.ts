/** A broker leaves the validation of its settings to the controller. */

import type { Mutant } from './mutant.ts'

export const forwardedWithoutValidation: Mutant = {
  name: 'kip-226-forwarded-without-validation',
  story:
    "A broker forwards a change of its settings unchecked. The controller does not know the broker's current values, and commits one that does not fit them.",
  source: 'KIP-226',
  fault: 'none: a value that only the broker can refuse',
  topology: { controllers: 1, brokers: 3, features: { administration: true } },
  invariants: ['S32 a broker validates its own settings'],
  replace: () => ({ metadata: { validatesOwnSettings: false } }),
}
