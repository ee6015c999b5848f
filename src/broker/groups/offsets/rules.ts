/** The rules of committed offsets that correctness depends on. A mutant replaces one of them. */

export interface OffsetsRules {
  /**
   * Whether a consumer must retry its fetch because an open transaction has an offset for the partition. Otherwise it
   * would start at the older offset, and process records twice if the transaction commits. KIP-447.
   */
  isUnstable(isPending: boolean): boolean
  /**
   * Whether the offset of a committing transaction replaces the existing one. The position of the records in the log
   * decides, not the order in which they became final. KAFKA-5247.
   */
  isLater(recordOffset: number, than: number): boolean
}

export const offsetsRules: OffsetsRules = {
  isUnstable: (isPending) => isPending,
  isLater: (recordOffset, than) => recordOffset > than,
}
