/** The invariants that watch every cluster. If one fact violates several, the first is the verdict. */

import { brokerStarts } from './disk/broker-starts.ts'
import { cleanStop } from './disk/clean-stop.ts'
import { compaction } from './disk/compaction.ts'
import { directoryIsLocked } from './disk/directory-is-locked.ts'
import { lossIsNoticed } from './disk/loss-is-noticed.ts'
import { storageRefinement } from './disk/storage-refinement.ts'
import { survivesFullDisk } from './disk/survives-full-disk.ts'
import type { AnyInvariant } from './invariant.ts'
import { answersComeWhenTheyCan } from './progress/answers-come-when-they-can.ts'
import { expiredRecordsGo } from './progress/expired-records-go.ts'
import { leftoversGo } from './progress/leftovers-go.ts'
import { logsAreCompacted } from './progress/logs-are-compacted.ts'
import { recordsAreFlushed } from './progress/records-are-flushed.ts'
import { replicasCatchUp } from './progress/replicas-catch-up.ts'
import { roomIsNoticed } from './progress/room-is-noticed.ts'
import { snapshotsAreTaken } from './progress/snapshots-are-taken.ts'
import { acknowledgedRecordsSurvive } from './records/acknowledged-records-survive.ts'
import { consistentRead } from './records/consistent-read.ts'
import { deletionsLast } from './records/deletions-last.ts'
import { idempotence } from './records/idempotence.ts'
import { monotoneEpochs } from './records/monotone-epochs.ts'
import { offsetsForTimes } from './records/offsets-for-times.ts'
import { producerOrder } from './records/producer-order.ts'
import { protocol } from './records/protocol.ts'
import { retention } from './records/retention.ts'
import { timestamps } from './records/timestamps.ts'
import { watermarks } from './records/watermarks.ts'
import { acknowledgedByEnough } from './replicas/acknowledged-by-enough.ts'
import { committedRecordsStay } from './replicas/committed-records-stay.ts'
import { deletionsReachEveryReplica } from './replicas/deletions-reach-every-replica.ts'
import { inSyncReplicasHaveWhatIsCommitted } from './replicas/in-sync-replicas-have-what-is-committed.ts'
import { leadersAreAsCommitted } from './replicas/leaders-are-as-committed.ts'
import { leadersHaveWhatIsCommitted } from './replicas/leaders-have-what-is-committed.ts'
import { onlyTheLeaderAppendsRecords } from './replicas/only-the-leader-appends.ts'
import { otherEpochsAreRefused } from './replicas/other-epochs-are-refused.ts'
import { shownIsCommitted } from './replicas/shown-is-committed.ts'
import { peersAreUnderstood } from './responses/peers-are-understood.ts'

export const invariants: readonly AnyInvariant[] = [
  // Records
  acknowledgedRecordsSurvive,
  consistentRead,
  timestamps,
  offsetsForTimes,
  monotoneEpochs,
  watermarks,
  idempotence,
  producerOrder,
  retention,
  deletionsLast,
  protocol,
  // Disk
  storageRefinement,
  compaction,
  lossIsNoticed,
  brokerStarts,
  survivesFullDisk,
  cleanStop,
  directoryIsLocked,
  // Replicas
  leadersAreAsCommitted,
  leadersHaveWhatIsCommitted,
  committedRecordsStay,
  onlyTheLeaderAppendsRecords,
  inSyncReplicasHaveWhatIsCommitted,
  acknowledgedByEnough,
  shownIsCommitted,
  otherEpochsAreRefused,
  deletionsReachEveryReplica,

  // The quorum and the metadata

  // Groups

  // Responses
  peersAreUnderstood,

  // Progress
  replicasCatchUp,
  answersComeWhenTheyCan,
  recordsAreFlushed,
  expiredRecordsGo,
  leftoversGo,
  logsAreCompacted,
  snapshotsAreTaken,
  roomIsNoticed,
]
