/** The rules of stream processing. `streamRules` is the correct set; a mutant replaces one. */

export interface StreamRules {
  /**
   * Whether nobody else wrote to the changelog before this record, given where its writer expected it and where it is.
   * Otherwise a previous owner of the partition can replace the current owner's checkpoint.
   */
  readonly isUninterrupted: (expectedOffset: number, offset: number | undefined) => boolean
  /** Whether the table already includes this input record. The group's offset may be behind the checkpoint. */
  readonly isProcessed: (offset: number, checkpointedOffset: number) => boolean
  /** Whether output is acknowledged before the checkpoint is written. Otherwise a crash loses it. */
  readonly awaitsOutput: boolean
  /** Whether a new owner sends output with the stored producer id. Otherwise a late duplicate can follow a newer result. */
  readonly keepsProducerId: boolean
  /** With `exactlyOnce`: whether the output and its checkpoint share a transaction. Otherwise a crash repeats the output. */
  readonly commitsAtomically: boolean
}

/** The correct rules. */
export const streamRules: StreamRules = {
  isUninterrupted: (expectedOffset, offset) => offset === expectedOffset,
  isProcessed: (offset, checkpointedOffset) => offset < checkpointedOffset,
  awaitsOutput: true,
  keepsProducerId: true,
  commitsAtomically: true,
}
