/** The rules of the share coordinator that correctness depends on. A mutant replaces one of them. */

/** What is known about the delivery of a record. */
export interface Delivery {
  /** 0 available, 2 acknowledged, 4 archived. */
  readonly deliveryState: number
  readonly deliveryCount: number
}

export interface ShareStateRules {
  /** Whether a later leader has read the state. It would deliver the records again that the sender reports as accepted. */
  isLeaderFenced(asked: number, stored: number): boolean
  /** Whether the state was reset after the sender learned its epoch. The request would undo the reset. */
  isStateFenced(asked: number, stored: number): boolean
  /** Whether an initialization is a late copy of the one that created a state which is now in use. It would erase the progress. */
  isRepeated(askedEpoch: number, storedEpoch: number, isUsed: boolean): boolean
  /** Whether a written delivery replaces the stored one. Writes may be reordered, and a late one must not undo an accept. */
  supersedes(written: Delivery, stored: Delivery): boolean
  /** The start offset after a write. It never decreases, for the same reason. */
  startOffsetAfter(written: number, stored: number): number
  /** The first offset of the log that loading needs, given the offset of the latest snapshot of each share partition. */
  neededFrom(snapshotOffsets: readonly number[], endOffset: number): number
}

/** A reloaded leader counts deliveries from the stored state, so a late release can have a higher count than a later accept. */
const finality = ({ deliveryState }: Delivery): number => (deliveryState >= 2 ? 1 : 0)

export const shareStateRules: ShareStateRules = {
  isLeaderFenced: (asked, stored) => asked < stored,
  isStateFenced: (asked, stored) => asked < stored,
  isRepeated: (askedEpoch, storedEpoch, isUsed) => askedEpoch === storedEpoch && isUsed,
  supersedes: (written, stored) =>
    (finality(written) - finality(stored) ||
      written.deliveryCount - stored.deliveryCount ||
      written.deliveryState - stored.deliveryState) > 0,
  startOffsetAfter: (written, stored) => Math.max(written, stored),
  neededFrom: (snapshotOffsets, endOffset) => snapshotOffsets.reduce((a, b) => Math.min(a, b), endOffset),
}
