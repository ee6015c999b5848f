/** The client's safety rules. `clientRules` is the correct set, and a mutant replaces one rule. */

export interface ClientRules {
  /**
   * Whether a producer bumps its epoch when it restarts its sequence at 0. Otherwise the broker rejects a batch as out
   * of order, or mistakes it for a duplicate and acknowledges it without appending it. KIP-360.
   */
  readonly beginsNewEpoch: boolean
}

/** The correct rules. */
export const clientRules: ClientRules = { beginsNewEpoch: true }
