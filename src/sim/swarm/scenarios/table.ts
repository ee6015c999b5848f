/** The scenarios from which plans draw their faults. */

import type { Scenario } from '../faults/scenario.ts'
import {
  crashAfterResponse,
  crashAfterSlowSync,
  crashesWhileCleaning,
  crashesWhileWriting,
  failedRead,
  restartsOnFullDisk,
} from './disks.ts'
import { absentMember, failedCoordinatorLoad, slowCoordinatorFailover } from './groups.ts'
import { diskReplacement, leadershipRoundTrip, rollingRestart, throttledReplica } from './maintenance.ts'
import {
  flappingFollower,
  lostResponses,
  messageOutlivesRestart,
  partlyCutOff,
  requestOutlivesSender,
  responsesOutliveLeader,
  stalledClients,
} from './messages.ts'
import { faultsInStates } from './named-states.ts'
import { timedOutage } from './outages.ts'
import {
  deposedLeader,
  failingLeaders,
  failoverAfterFailedApply,
  interruptedDecisions,
  responsesOfOldLeaders,
  unansweredRequest,
  wipedVoter,
} from './quorum.ts'
import { randomFaults } from './random-faults.ts'
import { retriesMeetRecovery, unsyncedFiles } from './recoveries.ts'
import { failingPartitionLeaders, failingReplicas, handoversDuringSplit, longAbsence } from './replicas.ts'
import {
  interruptedCoordinator,
  lateTransactionMessages,
  markerOutlivesCoordinator,
  requestOutlivesTransaction,
} from './transactions.ts'
import {
  leadershipReturns,
  partitionMove,
  revertedChange,
  revertedFencing,
  truncatedControllerReturns,
  truncatedLeaderReturns,
  truncatedMarker,
} from './undone-changes.ts'

export const scenarios: readonly Scenario[] = [
  randomFaults,
  faultsInStates,
  crashesWhileWriting,
  crashAfterSlowSync,
  crashAfterResponse,
  crashesWhileCleaning,
  restartsOnFullDisk,
  failedRead,
  unsyncedFiles,
  retriesMeetRecovery,
  failingLeaders,
  deposedLeader,
  interruptedDecisions,
  unansweredRequest,
  failoverAfterFailedApply,
  responsesOfOldLeaders,
  wipedVoter,
  failingPartitionLeaders,
  failingReplicas,
  handoversDuringSplit,
  longAbsence,
  lostResponses,
  messageOutlivesRestart,
  requestOutlivesSender,
  responsesOutliveLeader,
  flappingFollower,
  partlyCutOff,
  stalledClients,
  throttledReplica,
  rollingRestart,
  diskReplacement,
  leadershipRoundTrip,
  leadershipReturns,
  truncatedLeaderReturns,
  truncatedMarker,
  truncatedControllerReturns,
  partitionMove,
  revertedChange,
  revertedFencing,
  timedOutage,
  absentMember,
  slowCoordinatorFailover,
  failedCoordinatorLoad,
  lateTransactionMessages,
  requestOutlivesTransaction,
  interruptedCoordinator,
  markerOutlivesCoordinator,
]
