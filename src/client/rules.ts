/** The client's safety rules. `clientRules` is the correct set, and a mutant replaces one rule. */

export interface ClientRules {
  /**
   * Whether a producer that numbers its batches from 0 again does so under a new epoch. Else the broker refuses them as out of
   * order, or takes one for an earlier batch of the same numbers: it is acknowledged, and not in the log. KIP-360.
   */
  readonly beginsNewEpoch: boolean
}

/** The correct rules. */
export const clientRules: ClientRules = { beginsNewEpoch: true }
