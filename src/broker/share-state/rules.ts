/** The rules of the share coordinator that correctness depends on. A mutant replaces one of them. */

/** What is known about the delivery of a record. */
export interface Delivery {
  /** 0 available, 2 acknowledged, 4 archived. */
  readonly deliveryState: number
  readonly deliveryCount: number
}

interface Start {
  readonly stateEpoch: number
  readonly startOffset: number
}

export interface ShareStateRules {
  /** Whether a later leader has read the state. It would deliver the records again that the sender reports as accepted. */
  isLeaderFenced(asked: number, stored: number): boolean
  /** Whether a write was made for another state than the stored one. It would undo a reset, or make a new group skip records. */
  isStateFenced(asked: number, stored: number): boolean
  /** Whether an initialization or a deletion was sent before the stored state was created. It would erase the group's progress. */
  isOutdated(asked: Start, stored: Start): boolean
  /** Whether a state that replaces a deleted one needs a higher epoch. With the same epoch, the writes for the old one would pass. */
  readonly keepsDeletedEpoch: boolean
  /** Whether an initialization is a late copy of the one that created the stored state. It would erase the progress. */
  isRepeated(asked: Start, stored: Start): boolean
  /** How many state batches go into one record, given how many fit. A larger record is refused however often it is written. */
  batchesPerRecord(fitting: number): number
  /** Whether a written delivery replaces the stored one. Writes may be reordered, and a late one must not undo an accept. */
  supersedes(written: Delivery, stored: Delivery): boolean
  /** The start offset after a write. It never decreases, for the same reason. */
  startOffsetAfter(written: number, stored: number): number
  /** The first offset of the log that loading needs, given the offset of the latest snapshot of each share partition. */
  neededFrom(snapshotOffsets: readonly number[], endOffset: number): number
}

/** Whether the record is acknowledged or archived. */
export function isFinal({ deliveryState }: Delivery): boolean {
  return deliveryState >= 2
}

export const shareStateRules: ShareStateRules = {
  isLeaderFenced: (asked, stored) => asked < stored,
  isStateFenced: (asked, stored) => asked !== stored,
  isOutdated: (asked, stored) => asked.stateEpoch < stored.stateEpoch,
  keepsDeletedEpoch: true,
  isRepeated: (asked, stored) => asked.stateEpoch === stored.stateEpoch && asked.startOffset <= stored.startOffset,
  batchesPerRecord: (fitting) => fitting,
  // A reloaded leader counts deliveries from the stored state, so a late release can have a higher count than a later accept.
  supersedes: (written, stored) =>
    (Number(isFinal(written)) - Number(isFinal(stored)) ||
      written.deliveryCount - stored.deliveryCount ||
      written.deliveryState - stored.deliveryState) > 0,
  startOffsetAfter: (written, stored) => Math.max(written, stored),
  neededFrom: (snapshotOffsets, endOffset) => snapshotOffsets.reduce((a, b) => Math.min(a, b), endOffset),
}
