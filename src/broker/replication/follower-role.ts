/** The state of a partition while this broker follows it. It is replaced in each leader epoch. */

export interface FollowerRole {
  readonly kind: 'follower'
  /** −1 if there is no leader. */
  readonly leaderId: number
  readonly epoch: number
  /**
   * What the leader last reported. Absent until it has found the log to match its own. A fetch session does not repeat
   * these offsets, so a follower that is flushing or restarting its log applies them again afterwards.
   */
  readonly reported?: { readonly highWatermark: number; readonly logStartOffset: number }
}
