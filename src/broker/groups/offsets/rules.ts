/** The rules of committed offsets that correctness depends on. A mutant replaces one of them. */

export interface OffsetsRules {
  /**
   * Whether a consumer must retry its fetch because an open transaction has an offset for the partition. Otherwise it
   * would start at the older offset, and process records twice if the transaction commits. KIP-447.
   */
  isUnstable(isPending: boolean): boolean
  /**
   * Whether the offset of a committing transaction replaces the existing one. The position of the records in the log
   * decides, not the order in which they became final. KIP-98.
   */
  isLater(recordOffset: number, than: number): boolean
  /**
   * Whether a transactional commit is checked against the member and generation that it names. Otherwise a producer
   * whose consumer has lost its partitions could commit results that the new owner produces too. KIP-447.
   */
  readonly fencesTransactionsByGeneration: boolean
  /** Whether the offsets of a transaction take effect at its marker. Those of an aborted one must not. KIP-98. */
  takesEffect(isCommitted: boolean): boolean
}

export const offsetsRules: OffsetsRules = {
  isUnstable: (isPending) => isPending,
  isLater: (recordOffset, than) => recordOffset > than,
  fencesTransactionsByGeneration: true,
  takesEffect: (isCommitted) => isCommitted,
}
