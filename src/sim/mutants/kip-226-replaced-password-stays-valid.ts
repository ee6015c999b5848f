/** An open listener keeps the SASL users with which it was opened. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const replacedPasswordStaysValid: Mutant = {
  name: 'kip-226-replaced-password-stays-valid',
  story:
    "An operator removes a user from a listener's login module. The change is committed and described, but the user can still log in.",
  source: 'KIP-226',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 logins are verified'],
  replace: () => ({ authentication: { followsChangedSettings: false } }),
}
