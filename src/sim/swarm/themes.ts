/**
 * Clusters have so many scenarios that independent draws leave many of them out of a short campaign. Most cluster plans
 * therefore have a theme: nodes and settings that suit one part of the broker, and a tour through the scenarios of that part.
 */

import { activityTracking } from '../../workloads/activity-tracking/activity-tracking.ts'
import { changingTables } from '../../workloads/changing-tables/changing-tables.ts'
import { changingTopics } from '../../workloads/changing-topics/changing-topics.ts'
import { expiringEvents } from '../../workloads/expiring-events/expiring-events.ts'
import { messaging } from '../../workloads/messaging/messaging.ts'
import { topicAdministration } from '../../workloads/topic-administration/topic-administration.ts'
import { bankTransfers } from '../../workloads/transactions/bank-transfers/bank-transfers.ts'
import { consumeTransformProduce } from '../../workloads/transactions/consume-transform-produce/consume-transform-produce.ts'
import { producerFencing } from '../../workloads/transactions/producer-fencing/producer-fencing.ts'
import { transactionProtocol } from '../../workloads/transactions/transaction-protocol/transaction-protocol.ts'
import type { Chooser } from '../draws/chooser.ts'
import type { Topology } from '../plan/topology.ts'
import { type Draft, replicationFactorOf, type Settings } from './draft.ts'
import type { Scenario } from './faults/scenario.ts'
import { diskReplacement, leadershipRoundTrip, throttledReplica } from './scenarios/maintenance.ts'
import { flappingFollower, lostResponses, requestOutlivesSender, responsesOutliveLeader } from './scenarios/messages.ts'
import { faultsInStates } from './scenarios/named-states.ts'
import { timedOutage } from './scenarios/outages.ts'
import {
  deposedLeader,
  failingLeaders,
  failoverAfterFailedApply,
  interruptedDecisions,
  responsesOfOldLeaders,
  wipedVoter,
} from './scenarios/quorum.ts'
import { failingPartitionLeaders, failingReplicas, handoversDuringSplit, longAbsence } from './scenarios/replicas.ts'
import { interruptedCoordinator, lateTransactionMessages, markerOutlivesCoordinator } from './scenarios/transactions.ts'
import {
  leadershipReturns,
  partitionMove,
  revertedChange,
  revertedFencing,
  truncatedControllerReturns,
  truncatedLeaderReturns,
  truncatedMarker,
} from './scenarios/undone-changes.ts'
import { hasSlowDisk } from './settings/deadlines.ts'
import { drawBrokerSession } from './settings/quorum.ts'
import { always } from './settings/values.ts'

export interface Theme {
  /** The defaults for what the caller's topology leaves open. */
  topology(choose: Chooser): Topology
  /**
   * If so, partitions are replicated and brokers never share a process with a controller. Every ISR change then crosses the
   * network, and the controller survives the faults of the brokers.
   */
  readonly isAboutReplicas: boolean
  /** They override the drawn settings. Short timeouts make rounds short. */
  settings(choose: Chooser, draft: Draft): Settings
  /** The scenarios of the tour. A plan runs as many consecutive ones as fit into it. */
  readonly tour: readonly Scenario[]
  /** The operations are spread over up to this time, in milliseconds, so that every round meets traffic. */
  readonly spanMs: number
}

const quorum: Theme = {
  topology: (choose) => ({
    // Only an even number of voters distinguishes a majority from a half.
    controllers: choose.pick('controllers', [3, 3, 3, 3, 3, 2, 4, 5]),
    brokers: choose.pick('brokers', [1, 2, 2, 3]),
    // This workload keeps the controller busy.
    ...(choose.oneIn('any-workload', 2) ? {} : { workloads: [topicAdministration.name] }),
  }),
  isAboutReplicas: false,
  settings: (choose, { nodes }) =>
    nodes.length === 1
      ? {}
      : {
          ...always(choose, {
            'controller.quorum.fetch.timeout.ms': [1200],
            'controller.quorum.election.timeout.ms': [500],
            'controller.quorum.request.timeout.ms': [1500, 5000, 5000, 5000],
            'internal.metadata.batch.records': [1, 1, 3],
          }),
          ...drawBrokerSession(choose, [1500, 2000, 2000, 4000]),
        },
  tour: [
    deposedLeader,
    interruptedDecisions,
    lostResponses,
    responsesOfOldLeaders,
    failoverAfterFailedApply,
    requestOutlivesSender,
    timedOutage,
    truncatedControllerReturns,
    failingLeaders,
    faultsInStates,
    wipedVoter,
    flappingFollower,
    deposedLeader,
    responsesOutliveLeader,
    truncatedControllerReturns,
    interruptedDecisions,
    lostResponses,
    timedOutage,
    revertedFencing,
    faultsInStates,
  ],
  spanMs: 20_000,
}

const writers = [messaging, changingTables, changingTopics, expiringEvents, changingTables, messaging, activityTracking]

const replication: Theme = {
  topology: (choose) => ({
    controllers: 1,
    brokers: choose.pick('brokers', [3, 3, 3, 3, 3, 3, 3, 4]),
    workloads: writers.map(({ name }) => name),
  }),
  isAboutReplicas: true,
  settings: drawQuickFailovers,
  tour: [
    leadershipReturns,
    flappingFollower,
    failingPartitionLeaders,
    longAbsence,
    timedOutage,
    leadershipReturns,
    revertedChange,
    leadershipRoundTrip,
    requestOutlivesSender,
    handoversDuringSplit,
    flappingFollower,
    partitionMove,
    truncatedLeaderReturns,
    diskReplacement,
    timedOutage,
    leadershipReturns,
    failingReplicas,
    requestOutlivesSender,
    throttledReplica,
    leadershipReturns,
    faultsInStates,
  ],
  spanMs: 15_000,
}

/** The raw protocol takes half the events of the applications, and sends more kinds of request. */
const transactors = [
  ...[transactionProtocol, transactionProtocol, bankTransfers],
  ...[transactionProtocol, transactionProtocol, consumeTransformProduce],
  ...[transactionProtocol, transactionProtocol, producerFencing],
]

const transactions: Theme = {
  topology: (choose) => ({
    controllers: 1,
    // Two brokers already separate coordinators from leaders, and each append is fetched only once.
    brokers: choose.pick('brokers', [2, 3]),
    workloads: transactors.map(({ name }) => name),
  }),
  isAboutReplicas: true,
  settings: (choose, draft) => ({
    ...drawQuickFailovers(choose, draft),
    // Transactions must go on while a broker is away.
    ...(replicationFactorOf(draft) > 1 && { 'min.insync.replicas': String(replicationFactorOf(draft) - 1) }),
  }),
  tour: [
    lateTransactionMessages,
    truncatedMarker,
    timedOutage,
    interruptedCoordinator,
    leadershipReturns,
    truncatedMarker,
    truncatedLeaderReturns,
    markerOutlivesCoordinator,
    lateTransactionMessages,
    truncatedMarker,
    leadershipReturns,
    timedOutage,
    interruptedCoordinator,
    truncatedMarker,
    truncatedLeaderReturns,
    faultsInStates,
  ],
  spanMs: 12_000,
}

const turns = [undefined, quorum, replication, transactions, quorum, replication, undefined]

/** Consecutive seeds take the themes in turn. Returns undefined for a plan in which everything is drawn freely. */
export function themeOf(seed: number): Theme | undefined {
  return turns[seed % turns.length]
}

function drawQuickFailovers(choose: Chooser, draft: Draft): Settings {
  if (!('default.replication.factor' in draft.settings)) return {}
  return {
    ...drawBrokerSession(choose, hasSlowDisk(draft) ? [1500, 2000] : [1000, 1000, 1500]),
    ...always(choose, { 'replica.lag.time.max.ms': [600, 600, 2000, 10_000] }),
  }
}
