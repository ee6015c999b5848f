/** The safety rule of transaction verification. The rules for guards and markers are in `log/rules.ts`. */

export interface VerificationRules {
  /**
   * Whether a leader asks the coordinator before the first append of a transaction. Otherwise a batch that arrives after
   * its transaction's marker opens a transaction that no coordinator ends. A partition that the producer has not added
   * itself is added regardless of the setting. KIP-890, KAFKA-14402.
   */
  asksCoordinator(addsPartition: boolean, isVerificationEnabled: boolean): boolean
}

export const verificationRules: VerificationRules = {
  asksCoordinator: (addsPartition, isVerificationEnabled) => addsPartition || isVerificationEnabled,
}
