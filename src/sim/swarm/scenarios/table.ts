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
import { diskReplacement, leadershipRoundTrip, partitionMove, rollingRestart, throttledReplica } from './maintenance.ts'
import {
  flappingFollower,
  messageOutlivesRestart,
  partlyCutOff,
  requestOutlivesSender,
  responsesOutliveLeader,
  stalledClients,
} from './messages.ts'
import { faultsInStates } from './named-states.ts'
import {
  deposedLeader,
  failingLeaders,
  failoverAfterFailedApply,
  responsesOfOldLeaders,
  unansweredRequest,
} from './quorum.ts'
import { randomFaults } from './random-faults.ts'
import { failingPartitionLeaders, failingReplicas, handoversDuringSplit, longAbsence } from './replicas.ts'

export const scenarios: readonly Scenario[] = [
  randomFaults,
  faultsInStates,
  crashesWhileWriting,
  crashAfterSlowSync,
  crashAfterResponse,
  crashesWhileCleaning,
  restartsOnFullDisk,
  failedRead,
  failingLeaders,
  deposedLeader,
  unansweredRequest,
  failoverAfterFailedApply,
  responsesOfOldLeaders,
  failingPartitionLeaders,
  failingReplicas,
  handoversDuringSplit,
  longAbsence,
  messageOutlivesRestart,
  requestOutlivesSender,
  responsesOutliveLeader,
  flappingFollower,
  partlyCutOff,
  stalledClients,
  partitionMove,
  throttledReplica,
  rollingRestart,
  diskReplacement,
  leadershipRoundTrip,
  absentMember,
  slowCoordinatorFailover,
  failedCoordinatorLoad,
]
