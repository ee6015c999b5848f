/** The rules of share groups that correctness depends on. A mutant replaces one of them. */

export interface ShareGroupRules {
  /** Whether a member may use an epoch. The response with its current one may have been lost. */
  acceptsEpoch(asked: number, member: { readonly epoch: number; readonly previousEpoch: number }): boolean
  /** Whether partitions that have got a state begin a new epoch. Otherwise nobody gets them until the members change. */
  readonly assignsNewStates: boolean
  /** Whether a subscribed partition needs a new state. Initializing one that has a state would erase the group's progress. */
  needsState(isInitialized: boolean): boolean
  /**
   * The start offset of a new state, or −1 to leave it to `share.auto.offset.reset`. A partition that is added to a topic which
   * the group consumes starts at 0, or its first records could be skipped.
   */
  firstOffset(isTopicConsumed: boolean): number
  /** Whether offsets may be changed or deleted. Members could hold records of the old state. */
  mayReset(members: number): boolean
  /** The group epoch and state epoch of a reset. It must be new, so that leaders which still have the old state are fenced. */
  epochOfReset(epoch: number): number
}

export const shareGroupRules: ShareGroupRules = {
  acceptsEpoch: (asked, { epoch, previousEpoch }) => asked === epoch || asked === previousEpoch,
  assignsNewStates: true,
  needsState: (isInitialized) => !isInitialized,
  firstOffset: (isTopicConsumed) => (isTopicConsumed ? 0 : -1),
  mayReset: (members) => members === 0,
  epochOfReset: (epoch) => epoch + 1,
}
