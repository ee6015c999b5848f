/** All mutants. */

import { forgetsARetriedError } from './client-forgets-a-retried-error.ts'
import { keepsAMovedCoordinator } from './client-keeps-a-moved-coordinator.ts'
import { combinedMutant } from './combined.ts'
import { aCommitOnOneReplica } from './coordinator-responds-before-commit.ts'
import { servedBeforeLoaded } from './coordinator-served-before-loaded.ts'
import { consumerFetchesAsAFollower } from './cve-2018-1288-consumer-fetches-as-a-follower.ts'
import { assignmentSentBeforeItIsCommitted } from './groups-assignment-sent-before-commit.ts'
import { aSleeperCommits } from './groups-stale-generation-commits.ts'
import { acknowledgedAlone } from './jepsen-2013-acknowledged-alone.ts'
import { anyReplicaMayLead } from './jepsen-2013-any-replica-may-lead.ts'
import { tornTailTrusted } from './kafka-1112-torn-tail-trusted.ts'
import { directoryNotSynced } from './kafka-3968-directory-not-synced.ts'
import { decidesAfterItWasDeposed } from './kafka-6082-decides-after-it-was-deposed.ts'
import { followsADeposedLeader } from './kafka-6082-follows-a-deposed-leader.ts'
import { timeoutDoesNotFence } from './kafka-6119-timeout-does-not-fence.ts'
import { joinsAtALaggingWatermark } from './kafka-7128-joins-at-a-lagging-watermark.ts'
import { theSameLeaderAgain } from './kafka-7164-the-same-leader-again.ts'
import { aRequestOfAnEarlierLife } from './kafka-7235-a-request-of-an-earlier-life.ts'
import { sequencesDoNotWrap } from './kafka-7692-sequences-do-not-wrap.ts'
import { twoMembersOfOneName } from './kafka-8225-two-members-of-one-name.ts'
import { markerDoesNotRenewProducer } from './kafka-9144-marker-does-not-renew-producer.ts'
import { sizeAskedASecondTime } from './kafka-9835-size-asked-a-second-time.ts'
import { tornProducerSnapshotBelieved } from './kafka-9892-torn-producer-snapshot-believed.ts'
import { epochZeroNotRecovered } from './kafka-10432-epoch-zero-not-recovered.ts'
import { markerOutlivesTheStart } from './kafka-10471-marker-outlives-the-start.ts'
import { leadsAgainInItsEpoch } from './kafka-10527-leads-again-in-its-epoch.ts'
import { majorityInPageCaches } from './kafka-10533-a-majority-in-page-caches.ts'
import { answeredBeforeFlushed } from './kafka-10533-answered-before-flushed.ts'
import { aCheckpointBeforeItsRecords } from './kafka-12468-a-checkpoint-before-its-records.ts'
import { committedBeforeItsOwnEpoch } from './kafka-12619-committed-before-its-own-epoch.ts'
import { staticMemberKeepsItsOldTopics } from './kafka-12759-static-member-keeps-its-old-topics.ts'
import { aLeaderThatNeverSyncs } from './kafka-12890-a-leader-that-never-syncs.ts'
import { unknownOutcomeReportedAsFailure } from './kafka-13574-unknown-outcome-reported-as-failure.ts'
import { markersCompactedByKey } from './kafka-14055-markers-compacted-by-key.ts'
import { metadataTrimmedLikeATopic } from './kafka-14238-metadata-trimmed-like-a-topic.ts'
import { anImageWithAHole } from './kafka-14275-an-image-with-a-hole.ts'
import { goesOnAfterAFailedApply } from './kafka-14275-goes-on-after-a-failed-apply.ts'
import { lateBatchNotVerified } from './kafka-14402-late-batch-not-verified.ts'
import { aclsOfOthersIgnored } from './kafka-14435-acls-of-others-ignored.ts'
import { snapshotNamedAfterItsLastRecord } from './kafka-14618-snapshot-named-after-its-last-record.ts'
import { watermarkBeforeTheCut } from './kafka-14704-watermark-before-the-cut.ts'
import { secondBatchOvertakesTheFirst } from './kafka-14920-second-batch-overtakes-the-first.ts'
import { leadsNobodyForEver } from './kafka-15489-leads-nobody-for-ever.ts'
import { anUncleanStopTakenForClean } from './kafka-15586-an-unclean-stop-taken-for-clean.ts'
import { registeredAgainWithEveryRequest } from './kafka-16952-registered-anew-with-every-request.ts'
import { transactionsShareAnEpoch } from './kafka-17754-transactions-share-an-epoch.ts'
import { downgradeKeepsAStaleTarget } from './kafka-19546-downgrade-keeps-a-stale-target.ts'
import { repeatedMarkerRefused } from './kafka-19999-repeated-marker-refused.ts'
import { voterAddressNeverTried } from './kafka-20661-voter-address-never-tried.ts'
import { allowOverridesDeny } from './kip-11-allow-overrides-deny.ts'
import { windowTooLong } from './kip-13-window-too-long.ts'
import { appendTimeToldAndNotGiven } from './kip-32-append-time-told-and-not-given.ts'
import { servedWithoutAHandshake } from './kip-43-served-without-a-handshake.ts'
import { defaultQuotaWins } from './kip-55-default-quota-wins.ts'
import { abortedOffsetsTakeEffect } from './kip-98-aborted-offsets-take-effect.ts'
import { batchOfAnOlderEpochTaken } from './kip-98-batch-of-an-older-epoch-taken.ts'
import { markerOfAReplacedCoordinator } from './kip-98-marker-of-a-replaced-coordinator.ts'
import { markerRevivesAnOlderOffset } from './kip-98-marker-revives-an-older-offset.ts'
import { markersBeforeTheCommit } from './kip-98-markers-before-the-commit.ts'
import { preparedTransactionForgotten } from './kip-98-prepared-transaction-forgotten.ts'
import { snapshotKeepsOneBatch } from './kip-98-snapshot-keeps-one-batch.ts'
import { cutToTheHighWatermark } from './kip-101-cut-to-the-high-watermark.ts'
import { epochsOutliveTheirRecords } from './kip-101-epochs-outlive-their-records.ts'
import { oneOffsetTwoRecords } from './kip-101-one-offset-two-records.ts'
import { progressOfASkippedEpoch } from './kip-101-progress-of-a-skipped-epoch.ts'
import { deletionAcknowledgedBeforeItIsPersisted } from './kip-107-deletion-answered-before-it-is-on-record.ts'
import { followerJoinsWithDeletedRecords } from './kip-107-follower-joins-with-deleted-records.ts'
import { followerNeverConfirmsADeletion } from './kip-107-follower-never-confirms-a-deletion.ts'
import { fullDiskKeepsLeading } from './kip-112-full-disk-keeps-leading.ts'
import { replicationIsThrottled } from './kip-124-replication-is-throttled.ts'
import { mutedForTooLong } from './kip-219-muted-for-too-long.ts'
import { throttledButNotMuted } from './kip-219-throttled-but-not-muted.ts'
import { forwardedWithoutValidation } from './kip-226-forwarded-without-validation.ts'
import { replacedPasswordStaysValid } from './kip-226-replaced-password-stays-valid.ts'
import { fetchSessionOutlivesItsAcl } from './kip-227-fetch-session-outlives-its-acl.ts'
import { lookupOutlastsTheCall } from './kip-266-lookup-outlasts-the-call.ts'
import { anEndWithoutItsEpoch } from './kip-279-an-end-without-its-epoch.ts'
import { deletionTakesCoveringAcls } from './kip-290-deletion-takes-covering-acls.ts'
import { anybodyMayAskADeposedLeader } from './kip-320-anybody-may-ask-a-deposed-leader.ts'
import { fencedProducerGetsAnEpoch } from './kip-360-fenced-producer-gets-an-epoch.ts'
import { numbersUsedTwice } from './kip-360-numbers-used-twice.ts'
import { renewedByAnotherUser } from './kip-368-renewed-by-another-user.ts'
import { sessionNeverExpires } from './kip-368-session-never-expires.ts'
import { mirrorFencesNobody } from './kip-382-mirror-fences-nobody.ts'
import { resumedByCounting } from './kip-382-resumed-by-counting.ts'
import { translatedOneTooFar } from './kip-382-translated-one-too-far.ts'
import { validationSetsLogLevels } from './kip-412-validation-sets-log-levels.ts'
import { pendingOffsetsIgnored } from './kip-447-pending-offsets-ignored.ts'
import { zombieCommitsInATransaction } from './kip-447-zombie-commits-in-a-transaction.ts'
import { aChangeOfAnOlderState } from './kip-497-a-change-of-an-older-state.ts'
import { refusalOvertakesItsRequest } from './kip-497-refusal-overtakes-its-request.ts'
import { tombstonesGoneAtOnce } from './kip-534-tombstones-gone-at-once.ts'
import { quotaOutlivesItsRemoval } from './kip-546-quota-outlives-its-removal.ts'
import { validationChangesQuotas } from './kip-546-validation-changes-quotas.ts'
import { retryWithoutABackoff } from './kip-580-retry-without-a-backoff.ts'
import { forwardedAsTheBroker } from './kip-590-forwarded-as-the-broker.ts'
import { mutationsNeverRefused } from './kip-599-mutations-never-refused.ts'
import { addressComparedAsText } from './kip-612-address-compared-as-text.ts'
import { connectionsNotDelayed } from './kip-612-connections-not-delayed.ts'
import { subscriptionNeverRenewed } from './kip-714-subscription-never-renewed.ts'
import { impliedOperationsIgnored } from './kip-801-implied-operations-ignored.ts'
import { aCommitOfAnEpochThatIsOver } from './kip-848-a-commit-of-an-epoch-that-is-over.ts'
import { aNameTakenFromWhoIsThere } from './kip-848-a-name-taken-from-who-is-there.ts'
import { givenBeforeItIsGivenBack } from './kip-848-given-before-it-is-given-back.ts'
import { nobodyInherits } from './kip-848-nobody-inherits.ts'
import { silenceTakenForConsent } from './kip-848-silence-taken-for-consent.ts'
import { formerLeaderAddress } from './kip-853-former-leader-address.ts'
import { lostVoterFoundsQuorum } from './kip-853-lost-voter-founds-quorum.ts'
import { voterKnownById } from './kip-853-voter-known-by-id.ts'
import { goesOnInATransactionOfAnother } from './kip-868-goes-on-in-a-transaction-of-another.ts'
import { emptyAbortIsFenced } from './kip-890-empty-abort-is-fenced.ts'
import { markerOvertakesVerification } from './kip-890-marker-overtakes-verification.ts'
import { nextProducerIdIsUnknown } from './kip-890-next-producer-id-is-unknown.ts'
import { transactionStartsAtAnySequence } from './kip-890-transaction-starts-at-any-sequence.ts'
import { inSyncByAnEarlierLife } from './kip-903-in-sync-by-an-earlier-life.ts'
import { abortedRecordDelivered } from './kip-932-aborted-record-delivered.ts'
import { acceptedBeforeStored } from './kip-932-accepted-before-stored.ts'
import { firstWriteWins } from './kip-932-first-write-wins.ts'
import { formerHolderAcknowledges } from './kip-932-former-holder-acknowledges.ts'
import { lockedRecordAcquired } from './kip-932-locked-record-acquired.ts'
import { neededSnapshotPruned } from './kip-932-needed-snapshot-pruned.ts'
import { onlyTheStartRestored } from './kip-932-only-the-start-restored.ts'
import { poisonReturnsForever } from './kip-932-poison-returns-forever.ts'
import { previousEpochFenced } from './kip-932-previous-epoch-fenced.ts'
import { progressOutlivesItsRecords } from './kip-932-progress-outlives-its-records.ts'
import { readyPartitionUnassigned } from './kip-932-ready-partition-unassigned.ts'
import { resetWithMembers } from './kip-932-reset-with-members.ts'
import { startPassesALock } from './kip-932-start-passes-a-lock.ts'
import { shrunkWithAnOldMinimum } from './kip-966-shrunk-with-an-old-minimum.ts'
import { theLastReplicaStanding } from './kip-966-the-last-replica-standing.ts'
import { epochsWithoutEnd } from './kip-996-epochs-without-end.ts'
import { lateMarkerEndsNextTransaction } from './kip-1228-late-marker-ends-next-transaction.ts'
import { commitFromBeforeTheAssignment } from './kip-1251-commit-from-before-the-assignment.ts'
import { subnetComparedAsText } from './kip-1276-subnet-compared-as-text.ts'
import { damageLooksLikeTheEnd } from './log-damage-looks-like-the-end.ts'
import { damagedReplicaStaysInService } from './log-damaged-replica-stays-in-service.ts'
import { jitterDelaysTheRoll } from './log-jitter-delays-the-roll.ts'
import { lostSegmentLooksCompacted } from './log-lost-segment-looks-compacted.ts'
import { lostSnapshotStaysLost } from './log-lost-snapshot-stays-lost.ts'
import { nextMarkerDecides } from './log-next-marker-decides.ts'
import { readsNotVerified } from './log-reads-not-verified.ts'
import { repairDiscardsItsCopies } from './log-repair-discards-its-copies.ts'
import { aReplicaMissesTheTombstone } from './log-replica-misses-the-tombstone.ts'
import { swappedInNoOrder } from './log-swapped-in-no-order.ts'
import { truncatedAtDamage } from './log-truncated-at-damage.ts'
import { truncatedMarkerStillCounts } from './log-truncated-marker-still-counts.ts'
import { wrongLengthLooksTorn } from './log-wrong-length-looks-torn.ts'
import type { Mutant } from './mutant.ts'
import { answersBeforeItPersists } from './raft-answers-before-it-persists.ts'
import { overlappingVoterChanges } from './raft-overlapping-voter-changes.ts'
import { removedLeaderCountsItself } from './raft-removed-leader-counts-itself.ts'
import { takesAnswersToAnEarlierRole } from './raft-takes-answers-to-an-earlier-role.ts'
import { votesForALogThatLacksRecords } from './raft-votes-for-a-log-that-lacks-records.ts'
import { nobodyNoticedTheRestart } from './redpanda-2023-nobody-noticed-the-restart.ts'
import { retryNotRecognised } from './redpanda-3039-retry-not-recognised.ts'
import { onlyTheLastBatchIsRemembered } from './redpanda-3077-only-the-last-batch-is-remembered.ts'
import { partitionsOnlyInMemory } from './redpanda-6019-partitions-only-in-memory.ts'
import { deletedVersionReused } from './registry-deleted-version-reused.ts'
import { idAssignedTwice } from './registry-id-assigned-twice.ts'
import { idReusedAfterCompaction } from './registry-id-reused-after-compaction.ts'
import { oldWriterNotFenced } from './registry-old-writer-not-fenced.ts'
import { onlyLatestVersionCompared } from './registry-only-latest-version-compared.ts'
import { versionFollowsTheId } from './registry-version-follows-the-id.ts'
import { retryAcknowledgedFromTheTail } from './replication-retry-acknowledged-from-the-tail.ts'
import { automaticTopicIgnoresItsBroker } from './samsa-automatic-topic-ignores-its-broker.ts'
import { busyFileStopsTheBroker } from './samsa-busy-file-stops-the-broker.ts'
import { lateDeletionWipesShareState } from './samsa-late-deletion-wipes-share-state.ts'
import { newGroupReusesStateEpoch } from './samsa-new-group-reuses-state-epoch.ts'
import { oldLeaderWritesNewState } from './samsa-old-leader-writes-new-state.ts'
import { refusedHeartbeatCountsAsSent } from './samsa-refused-heartbeat-counts-as-sent.ts'
import { returningMemberInheritsAPattern } from './samsa-returning-member-inherits-a-pattern.ts'
import { searchSkipsAMergedSegment } from './samsa-search-skips-a-merged-segment.ts'
import { shareResetGoesUnnoticed } from './samsa-share-reset-goes-unnoticed.ts'
import { shareStateInOneRecord } from './samsa-share-state-in-one-record.ts'
import { twoLogsShareADirectory } from './samsa-two-logs-share-a-directory.ts'
import { windowsForgetsARename } from './samsa-windows-forgets-a-rename.ts'
import { wipedVoterVotes } from './samsa-wiped-voter-votes.ts'
import { checkpointBeforeOutput } from './streams-checkpoint-before-output.ts'
import { inputCountedTwice } from './streams-input-counted-twice.ts'
import { outputCommittedAlone } from './streams-output-committed-alone.ts'
import { zombieWritesOutput } from './streams-zombie-writes-output.ts'
import { zombieWritesState } from './streams-zombie-writes-state.ts'

/** Every known bug that can be put into a simulated broker. */
export const mutants: readonly Mutant[] = [
  tornTailTrusted,
  directoryNotSynced,
  markerOutlivesTheStart,
  answeredBeforeFlushed,
  retryNotRecognised,
  onlyTheLastBatchIsRemembered,
  snapshotKeepsOneBatch,
  sequencesDoNotWrap,
  numbersUsedTwice,
  unknownOutcomeReportedAsFailure,
  retryWithoutABackoff,
  lookupOutlastsTheCall,
  keepsAMovedCoordinator,
  forgetsARetriedError,
  refusedHeartbeatCountsAsSent,
  tornProducerSnapshotBelieved,
  epochZeroNotRecovered,
  sizeAskedASecondTime,
  majorityInPageCaches,
  leadsAgainInItsEpoch,
  committedBeforeItsOwnEpoch,
  answersBeforeItPersists,
  votesForALogThatLacksRecords,
  leadsNobodyForEver,
  epochsWithoutEnd,
  snapshotNamedAfterItsLastRecord,
  followsADeposedLeader,
  metadataTrimmedLikeATopic,
  takesAnswersToAnEarlierRole,
  goesOnAfterAFailedApply,
  anImageWithAHole,
  decidesAfterItWasDeposed,
  registeredAgainWithEveryRequest,
  deletionAcknowledgedBeforeItIsPersisted,
  appendTimeToldAndNotGiven,
  batchOfAnOlderEpochTaken,
  epochsOutliveTheirRecords,
  goesOnInATransactionOfAnother,
  cutToTheHighWatermark,
  oneOffsetTwoRecords,
  anybodyMayAskADeposedLeader,
  theSameLeaderAgain,
  watermarkBeforeTheCut,
  anUncleanStopTakenForClean,
  anyReplicaMayLead,
  acknowledgedAlone,
  nobodyNoticedTheRestart,
  aRequestOfAnEarlierLife,
  theLastReplicaStanding,
  shrunkWithAnOldMinimum,
  inSyncByAnEarlierLife,
  progressOfASkippedEpoch,
  refusalOvertakesItsRequest,
  aChangeOfAnOlderState,
  joinsAtALaggingWatermark,
  anEndWithoutItsEpoch,
  markersCompactedByKey,
  tombstonesGoneAtOnce,
  aReplicaMissesTheTombstone,
  swappedInNoOrder,
  aSleeperCommits,
  assignmentSentBeforeItIsCommitted,
  twoMembersOfOneName,
  aLeaderThatNeverSyncs,
  aCommitOnOneReplica,
  servedBeforeLoaded,
  givenBeforeItIsGivenBack,
  silenceTakenForConsent,
  aCommitOfAnEpochThatIsOver,
  aNameTakenFromWhoIsThere,
  nobodyInherits,
  downgradeKeepsAStaleTarget,
  staticMemberKeepsItsOldTopics,
  returningMemberInheritsAPattern,
  transactionsShareAnEpoch,
  timeoutDoesNotFence,
  fencedProducerGetsAnEpoch,
  partitionsOnlyInMemory,
  markersBeforeTheCommit,
  preparedTransactionForgotten,
  lateBatchNotVerified,
  markerOvertakesVerification,
  secondBatchOvertakesTheFirst,
  transactionStartsAtAnySequence,
  emptyAbortIsFenced,
  nextProducerIdIsUnknown,
  markerDoesNotRenewProducer,
  markerOfAReplacedCoordinator,
  lateMarkerEndsNextTransaction,
  truncatedMarkerStillCounts,
  retryAcknowledgedFromTheTail,
  pendingOffsetsIgnored,
  zombieCommitsInATransaction,
  abortedOffsetsTakeEffect,
  markerRevivesAnOlderOffset,
  repeatedMarkerRefused,
  aclsOfOthersIgnored,
  allowOverridesDeny,
  deletionTakesCoveringAcls,
  quotaOutlivesItsRemoval,
  validationChangesQuotas,
  impliedOperationsIgnored,
  forwardedAsTheBroker,
  fetchSessionOutlivesItsAcl,
  subnetComparedAsText,
  consumerFetchesAsAFollower,
  servedWithoutAHandshake,
  replacedPasswordStaysValid,
  sessionNeverExpires,
  renewedByAnotherUser,
  windowTooLong,
  defaultQuotaWins,
  replicationIsThrottled,
  throttledButNotMuted,
  mutedForTooLong,
  zombieWritesState,
  zombieWritesOutput,
  inputCountedTwice,
  checkpointBeforeOutput,
  outputCommittedAlone,
  aCheckpointBeforeItsRecords,
  translatedOneTooFar,
  resumedByCounting,
  mirrorFencesNobody,
  oldWriterNotFenced,
  idAssignedTwice,
  idReusedAfterCompaction,
  versionFollowsTheId,
  deletedVersionReused,
  onlyLatestVersionCompared,
  searchSkipsAMergedSegment,
  wipedVoterVotes,
  removedLeaderCountsItself,
  overlappingVoterChanges,
  voterKnownById,
  lostVoterFoundsQuorum,
  formerLeaderAddress,
  voterAddressNeverTried,
  windowsForgetsARename,
  busyFileStopsTheBroker,
  twoLogsShareADirectory,
  lockedRecordAcquired,
  formerHolderAcknowledges,
  acceptedBeforeStored,
  onlyTheStartRestored,
  startPassesALock,
  lateDeletionWipesShareState,
  shareResetGoesUnnoticed,
  newGroupReusesStateEpoch,
  oldLeaderWritesNewState,
  shareStateInOneRecord,
  progressOutlivesItsRecords,
  poisonReturnsForever,
  abortedRecordDelivered,
  firstWriteWins,
  neededSnapshotPruned,
  previousEpochFenced,
  readyPartitionUnassigned,
  resetWithMembers,
  followerJoinsWithDeletedRecords,
  followerNeverConfirmsADeletion,
  automaticTopicIgnoresItsBroker,
  damageLooksLikeTheEnd,
  truncatedAtDamage,
  wrongLengthLooksTorn,
  nextMarkerDecides,
  repairDiscardsItsCopies,
  jitterDelaysTheRoll,
  readsNotVerified,
  damagedReplicaStaysInService,
  fullDiskKeepsLeading,
  lostSnapshotStaysLost,
  validationSetsLogLevels,
  forwardedWithoutValidation,
  mutationsNeverRefused,
  addressComparedAsText,
  connectionsNotDelayed,
  subscriptionNeverRenewed,
  commitFromBeforeTheAssignment,
  lostSegmentLooksCompacted,
]

/** Returns the mutant with that name, or undefined if there is none. `a+b` names the mutant with the bugs of both. */
export function mutantNamed(name: string): Mutant | undefined {
  return combinedMutant(name, (one) => mutants.find((mutant) => mutant.name === one))
}
