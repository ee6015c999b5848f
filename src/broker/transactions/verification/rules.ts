/** The safety rules of transaction verification. The rules for guards and markers are in `log/rules.ts`. */

export interface VerificationRules {
  /**
   * Whether a leader asks the coordinator before the first append of a transaction. Otherwise a batch that arrives after
   * its transaction's marker opens a transaction that no coordinator ends. A partition that the producer has not added
   * itself is added regardless of the setting. KIP-890, KAFKA-14402.
   */
  asksCoordinator(addsPartition: boolean, isVerificationEnabled: boolean): boolean
  /**
   * Whether the coordinator in a leader's metadata is known to be replaced, because the log has a marker of a later one.
   * It may not know that yet, and confirm the transaction that this marker has ended. Kafka asks it regardless.
   */
  isCoordinatorReplaced(coordinatorEpoch: number, markerCoordinatorEpoch: number): boolean
}

export const verificationRules: VerificationRules = {
  asksCoordinator: (addsPartition, isVerificationEnabled) => addsPartition || isVerificationEnabled,
  isCoordinatorReplaced: (coordinatorEpoch, markerCoordinatorEpoch) => coordinatorEpoch < markerCoordinatorEpoch,
}
