/**
 * Faults of any kind on any trigger. A crash at the n-th sync finds what a crash at a random time finds only by luck, so
 * most triggers are logical. Further faults follow closely on the first, because recovery code runs rarely and is trusted
 * most (Yuan et al., "Simple Testing Can Prevent Most Critical Failures", OSDI 2014).
 */

import { apis } from '../../../protocol/apis.ts'
import { METADATA_TOPIC } from '../../../protocol/constants.ts'
import { cleanupOf } from '../../../workloads/cleanup/topic-cleanup.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { NodeTarget, Trigger } from '../../faults/fault.ts'
import { type AnyFaultKind, kindOf } from '../../faults/kinds/table.ts'
import { afterMs, aroundRequest } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { drawPartition, drawStrike, type FaultScope } from '../faults/scope.ts'

export const randomFaults: Scenario = {
  weight: () => 10,
  roundMs: 2000,
  draw: (choose, scope) =>
    choose.several('links', 1, 4, (each, index) => {
      const restarting = scope.kinds.filter((kind) => kindOf({ kind }).restarts)
      const restartsAgain = index > 0 && restarting.length > 0 && each.oneIn('restarts-again', 2)
      const strike = drawStrike(each, scope, restartsAgain ? restarting : scope.kinds)
      const trigger = drawTrigger(each.within('trigger'), scope, kindOf(strike), index > 0)
      return {
        trigger: trigger.on === 'time' ? trigger : { ...trigger, ...drawTarget(each.within('origin'), scope) },
        ...drawTarget(each.within('target'), scope),
        strike,
        // The predecessor may never fire, so not every link depends on the one directly before.
        ...(index > 1 && each.oneIn('branches', 2) ? { follows: 0 } : {}),
      }
    }),
}

/** What a power loss can destroy is written by an append and saved by a sync. */
const diskOperations = [
  ...['append', 'append', 'append', 'sync', 'sync', 'sync'],
  ...['rename', 'syncDirectory', 'create', 'truncate', 'remove', 'read'],
]
const paths = [undefined, undefined, undefined, METADATA_TOPIC, '.log', '.log', 'checkpoint']
const quorumPaths = ['quorum-state', METADATA_TOPIC, '.checkpoint']

const logEvents = [
  'BatchAppended',
  'BatchAppended',
  'BatchAppended',
  'LogFlushed',
  'SegmentRolled',
  'HighWatermarkMoved',
]
const metadataEvents = ['MetadataCommitted', 'TopicPublished']
const restartEvents = ['LogsClosing', 'BrokerStarting', 'LogLoaded', 'LogLoaded', 'BrokerReady']
const clusterEvents = [
  ...[
    'QuorumRoleChanged',
    'QuorumRoleChanged',
    'VotePersisted',
    'VoteAnswered',
    'ControllerElected',
    'ControllerResigned',
  ],
  ...[
    'LogTruncated',
    'SnapshotWritten',
    'SnapshotLoaded',
    'BrokerRegistered',
    'BrokerFencingChanged',
    'ReplicaRoleChanged',
  ],
]

/** What nodes send to each other. */
const nodeApis = [
  ...[apis.vote, apis.beginQuorumEpoch, apis.fetchSnapshot, apis.brokerRegistration, apis.brokerHeartbeat],
  ...[apis.allocateProducerIds, apis.alterPartition, apis.alterPartition],
]

function drawTrigger(choose: Chooser, scope: FaultScope, kind: AnyFaultKind, isSequel: boolean): Trigger {
  const nth = choose.upTo('nth', 8)
  const isAboutCluster = scope.nodes.length > 1 && choose.oneIn('about-cluster', isSequel ? 2 : 4)
  const api = choose.pick('api', isAboutCluster ? nodeApis : scope.clientApis)
  const way = kind.operations === undefined ? choose.pick('way', ['disk', 'disk', 'event', 'request', 'time']) : 'disk'
  if (kind.onMessage !== undefined) return { on: choose.pick('message', ['request', 'response']), api: api.key, nth }
  if (way === 'time') return afterMs(isSequel ? choose.upTo('soon', 4000) : 0)
  if (way === 'request') return aroundRequest(choose, api, nth)
  if (way === 'disk') {
    const path = choose.pick('path', isAboutCluster ? quorumPaths : paths)
    const operation = choose.pick('operation', kind.operations ?? diskOperations)
    return { on: 'disk', operation, nth, ...(path === undefined ? {} : { path }) }
  }
  const type = choose.pick('event', isAboutCluster ? clusterEvents : brokerEvents(scope, isSequel))
  const hasPartition = logEvents.includes(type) && scope.topics.length > 0 && choose.oneIn('one-partition', 2)
  return { on: 'event', type, nth, ...(hasPartition ? { partition: drawPartition(choose, scope) } : {}) }
}

function brokerEvents({ draft }: FaultScope, isSequel: boolean): readonly string[] {
  const deletions = cleanupOf(draft).deletes ? ['LogStartMoved', 'LogStartMoved', 'SegmentDeleted'] : []
  return [...logEvents, ...metadataEvents, ...deletions, ...(isSequel ? restartEvents : [])]
}

/** The leader of the quorum, a fixed node, or no restriction. */
function drawTarget(choose: Chooser, { nodes }: FaultScope): { readonly node?: NodeTarget } {
  if (nodes.length === 1 || choose.oneIn('any', 2)) return {}
  return { node: choose.oneIn('leader', 2) ? 'leader' : choose.pick('node', nodes) }
}
