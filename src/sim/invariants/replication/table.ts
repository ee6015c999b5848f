/** The invariants of this folder. Each export watches every cluster. */

export { deletionsWaitForFollowers } from './deletions-wait.ts'
export { followersUseSessions } from './fetch-sessions.ts'
export { followersFlushFirst } from './followers-flush-first.ts'
export { followersKeepUp } from './followers-keep-up.ts'
export { highWatermark } from './high-watermark.ts'
export { highWatermarksAreKept } from './high-watermarks-are-kept.ts'
export { leadersProposeTheRightIsr } from './isr-proposals.ts'
export { isrResultsAreUsed } from './isr-results-are-used.ts'
export { laggingFollowers } from './lagging-followers.ts'
export { noNeedlessTruncation } from './needless-truncation.ts'
export { replicasFollowTheImage } from './replicas-follow-the-image.ts'
export { leadersThrottle } from './throttles.ts'
