/** The invariants of this folder. Each export watches every cluster. */

export { deletionsTimeOutForACause, deletionsWaitForFollowers } from './deletions-wait.ts'
export { followersConfirmTheStart, followersKeepUp, noNeedlessTruncation } from './fetchers.ts'
export { highWatermark, highWatermarksAreKept } from './high-watermark.ts'
export { laggingFollowers, leadersProposeTheRightIsr } from './isr-proposals.ts'
export { replicasFollowTheImage } from './replicas-follow-the-image.ts'
export { leadersThrottle } from './throttles.ts'
