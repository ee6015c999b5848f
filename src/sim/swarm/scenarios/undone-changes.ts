/**
 * Scenarios that undo a change in flight. A leader or coordinator has applied a change that is not committed, and must forget it. An
 * operator or the controller takes a change back while brokers apply it. Sources: KIP-101, KIP-279, KIP-455; Raft, figure 8.
 */

import { apis } from '../../../protocol/apis.ts'
import { isInternalTopic, METADATA_PARTITION, METADATA_TOPIC } from '../../../protocol/constants.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import { drawOfKind, type Strike } from '../../faults/kinds/table.ts'
import { settingOf } from '../draft.ts'
import { afterMs, type Chain, delayedBy, type Link } from '../faults/chain.ts'
import { type BusyLog, drawBusyLog, hasBusyReplicas } from '../faults/logs.ts'
import type { Scenario } from '../faults/scenario.ts'
import { drawQuickRestart, drawStrike, type FaultScope } from '../faults/scope.ts'
import { drawStartMs } from '../faults/times.ts'
import { leaderAppends } from './quorum.ts'
import { blockedBrokers, withReplicas } from './replicas.ts'

/** How long the controller gets for a reassignment that only reorders the replicas. */
const REORDER_MS = 60
/** About how long it takes to give a partition its first leader. */
const PLACEMENT_MS = 300

const election = (ms: number): Link => ({ trigger: afterMs(ms), strike: { kind: 'preferred-election' } })

/**
 * Replication stops when a leader has appended, and an operator gives the leadership to a follower. It comes back either before the
 * truncation, so that the replicas have records of alternating epochs at the same offsets, or after it. No process ends, so the
 * leader or coordinator keeps whatever it has failed to forget.
 */
export const leadershipReturns: Scenario = {
  weight: (scope) => (hasBusyReplicas(scope) ? 20 : 0),
  roundMs: 3000,
  draw: (choose, scope) => {
    const returnsFirst = choose.oneIn('returns-first', 2)
    // Both leaders must then append within a moment, which coordinators rarely do.
    const log = drawBusyLog(choose, returnsFirst ? withWorkloadTopics(scope) : scope, PLACEMENT_MS)
    const replicas = drawReplicas(choose, scope, log)
    const first = replicas[0]!
    const second = replicas[1] ?? first
    const handOver = (trigger: Trigger, leader: number): Chain => [
      { trigger, strike: moveOf(log, [leader, ...replicas.filter((id) => id !== leader)]) },
      election(REORDER_MS),
    ]
    const forMs = choose.pick('for', returnsFirst ? [800, 1500, 3000] : [250, 400, 800])
    const truncates = { on: 'event', type: 'LogTruncated', nth: 1, partition: log.name, node: first } as const
    return [
      ...handOver(whenCreated(log), first),
      // A follower appends too, so the count starts when the leader is in place.
      {
        waitMs: REORDER_MS,
        trigger: { ...log.appends, node: first },
        strike: blockedBrokers(choose, scope, forMs, first),
      },
      ...handOver(afterMs(0), second),
      ...handOver(returnsFirst ? { ...log.appends, node: second } : truncates, first),
      ...(choose.oneIn('again', 4) ? handOver(afterMs(choose.upTo('soon', 1024)), replicas.at(-1)!) : []),
    ]
  },
}

/** The scope without the internal topics, if the workload writes to others. */
function withWorkloadTopics(scope: FaultScope): FaultScope {
  const topics = scope.topics.filter(({ name }) => !isInternalTopic(name))
  return scope.draft.workload.writesRecords && topics.length > 0 ? { ...scope, topics } : scope
}

/** A leader loses records, or a coordinator a change of its state. */
export const truncatedLeaderReturns: Scenario = {
  weight: (scope) => (hasBusyReplicas(scope) ? 20 : 0),
  roundMs: 4500,
  draw: (choose, scope) => {
    const { topic, name: partition, appends } = drawBusyLog(choose, scope)
    const writes = { on: 'state', state: 'coordinator-write-pending', nth: choose.upTo('nth', 3), partition } as const
    return drawTruncation(choose, scope, isInternalTopic(topic) ? writes : appends)
  },
}

/** A leader loses a marker, and must open the transaction again. */
export const truncatedMarker: Scenario = {
  weight: (scope) => (hasBusyReplicas(scope) && scope.transactions.length > 0 ? 25 : 0),
  roundMs: 4500,
  draw: (choose, scope) =>
    drawTruncation(choose, scope, { on: 'state', state: 'marker-unreplicated', nth: choose.upTo('nth', 3) }),
}

/**
 * No follower gets what the node has appended at the trigger. It restarts, or is cut off until it is fenced. When it has truncated
 * the change, the preferred leaders are elected, which usually makes it lead again.
 */
function drawTruncation(choose: Chooser, scope: FaultScope, trigger: Trigger): Chain {
  const fencedMs = scope.sessionMs + choose.pick('for', [100, 500])
  const losses: readonly Chain[] = [
    [{ trigger, strike: drawStrike(choose, scope, ['mute', 'cut-off'], fencedMs) }],
    [
      { trigger, strike: drawStrike(choose, scope, ['mute'], fencedMs) },
      {
        node: 'same',
        trigger: afterMs(choose.upTo('crash', 128)),
        strike: drawQuickRestart(choose, scope, ['process-kill', 'process-kill', 'power-loss']),
      },
    ],
    [
      { trigger, strike: blockedBrokers(choose, scope, choose.pick('blocked', [400, 800])) },
      { node: 'same', trigger: afterMs(0), strike: drawQuickRestart(choose, scope, ['clean-restart']) },
    ],
  ]
  const loss = choose.pick('loss', losses)
  const truncates = { on: 'state', state: 'truncating', nth: 1, node: 'same' } as const
  // The first election comes too early unless the replica is still in sync.
  return [...loss, { ...election(0), trigger: truncates }, election(choose.upTo('soon', 256)), election(600)]
}

/**
 * The active controller appends a decision that no follower gets, and another is elected. When it has truncated the decision, its
 * successor stops, so that it may lead again.
 */
export const truncatedControllerReturns: Scenario = {
  weight: ({ controllers }) => (controllers.length > 2 ? 8 : 0),
  roundMs: 5000,
  draw: (choose, scope) => {
    const forMs = scope.electionMs + choose.pick('for', [400, 800, scope.electionMs])
    const truncates = { on: 'event', type: 'LogTruncated', nth: 1, partition: METADATA_PARTITION } as const
    const restart: Link = {
      node: 'same',
      trigger: afterMs(choose.between('restart', 1, forMs)),
      strike: drawQuickRestart(choose, scope, ['process-kill', 'power-loss']),
    }
    // An idle controller would decide nothing.
    const request = scope.brokers.length > 1 ? [{ trigger: afterMs(0), strike: drawChange(choose, scope)[0] }] : []
    return [
      ...request,
      { trigger: leaderAppends, strike: drawStrike(choose, scope, ['mute', 'cut-off'], forMs) },
      ...(choose.oneIn('restarts', 3) ? [restart] : []),
      { trigger: truncates, strike: { kind: 'preferred-election' } },
      {
        node: 'leader',
        trigger: afterMs(choose.between('failover', 30, 300)),
        strike: { kind: 'clean-restart', downMs: choose.pick('down', [500, 1500]) },
      },
    ]
  },
}

/**
 * An operator makes a change and takes it back. Meanwhile one broker may receive no metadata, so that it acts on the old state and then
 * skips the new one, and replication may stop, so that leaders shrink their ISRs.
 */
export const revertedChange: Scenario = {
  weight: ({ brokers }) => (brokers.length > 1 ? 8 : 0),
  roundMs: 2500,
  draw: (choose, scope) => {
    const [change, revert] = drawChange(choose, scope)
    const forMs = Math.min(scope.lagMs + (scope.lagMs >> 1), 1000) + choose.pick('for', [200, 600])
    const client = `node-${choose.pick('stale', scope.brokers)}`
    const staleness: Link = {
      follows: 0,
      trigger: { on: 'response', api: apis.fetch.key, nth: 1, node: 'leader', client },
      strike: { kind: 'late-message', byMs: forMs },
    }
    const lag: Link = { follows: 0, trigger: afterMs(0), strike: blockedBrokers(choose, scope, forMs) }
    return [
      { trigger: afterMs(0), strike: change },
      ...choose.several('turns', 1, 3, (each, index) => ({
        trigger: afterMs(each.upTo('soon', forMs)),
        strike: index % 2 === 0 ? revert : change,
      })),
      ...(choose.oneIn('is-current', 3) ? [] : [staleness]),
      ...(choose.oneIn('replicates', 2) ? [] : [lag]),
    ]
  },
}

/** A change of replicas or of settings, and one that replaces it. The plan must have several brokers. */
function drawChange(choose: Chooser, scope: FaultScope): readonly [Strike, Strike] {
  if (scope.topics.length > 0 && choose.oneIn('moves', 2)) {
    const log = drawBusyLog(choose, scope)
    return [moveOf(log, drawReplicas(choose, scope, log)), drawRevertedMove(choose, scope, log)]
  }
  const shape = drawOfKind('empty-topic', choose, scope)
  return [shape, { ...shape, minInSync: 1 + (shape.minInSync % 3), isUnclean: !shape.isUnclean }]
}

/** A broker's heartbeats return while the controller is writing its fencing, which a slow sync prolongs. */
export const revertedFencing: Scenario = {
  weight: ({ nodes, brokers, sessionMs }) => (nodes.length > 1 && brokers.length > 0 && sessionMs <= 4000 ? 4 : 0),
  roundMs: 3500,
  draw: (choose, scope) => [
    {
      trigger: { on: 'request', api: apis.brokerHeartbeat.key, nth: choose.upTo('nth', 3) },
      // The session counts from the heartbeat before.
      strike: {
        kind: 'late-message',
        byMs:
          Math.max(1, scope.sessionMs - settingOf(scope.draft, 'broker.heartbeat.interval.ms')) +
          choose.upTo('by', 256),
      },
    },
    {
      trigger: { on: 'disk', operation: 'sync', nth: 1, path: METADATA_TOPIC, afterState: 'fencing' },
      strike: { kind: 'slow-operation', byMs: choose.pick('slow', [100, 400]) },
    },
  ],
}

/** The steps in which brokers carry out a move. */
const moveEvents = ['ReplicaRoleChanged', 'ReplicaRoleChanged', 'IsrChangeAsked', 'IsrAdopted', 'LogLoaded']

/** A partition is moved. At one of the steps, the move may be cancelled or replaced, and then be requested again. */
export const partitionMove: Scenario = {
  weight: withReplicas(4),
  roundMs: 2500,
  draw: (choose, scope) => {
    const log = drawBusyLog(choose, scope)
    const move = moveOf(log, drawReplicas(choose, scope, log))
    const atStep = (each: Chooser): Trigger =>
      each.oneIn('by-time', 3)
        ? afterMs(each.upTo('soon', 1024))
        : { on: 'event', type: each.pick('event', moveEvents), nth: each.upTo('nth', 3), partition: log.name }
    const revert = { trigger: atStep(choose.within('revert')), strike: drawRevertedMove(choose, scope, log) }
    const again = { trigger: atStep(choose.within('again')), strike: move }
    return [
      { trigger: whenCreated(log), strike: move },
      ...choose.pick('then', [[], [revert], [revert, again]]),
      election(choose.upTo('election', 1024)),
    ]
  },
}

/** The chains of the feature `reassignment`. They come on top of a plan's other faults. */
export function partitionMoves(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const { draft, brokers, topics } = scope
  if (draft.features?.reassignment !== true || brokers.length < 2 || topics.length === 0) return []
  return choose.several('moves', 2, 4, (each, index) => {
    const startMs = index === 0 ? each.between('start', 100, 1200) : drawStartMs(each, scope)
    return delayedBy(startMs, partitionMove.draw(each, { ...scope, startMs }))
  })
}

/** An internal topic is created when it is first needed. */
function whenCreated({ topic, appends }: BusyLog): Trigger {
  return isInternalTopic(topic) ? appends : afterMs(0)
}

function drawReplicas(choose: Chooser, { brokers }: FaultScope, { replicationFactor }: BusyLog): readonly number[] {
  return choose.shuffled('replicas', brokers).slice(0, replicationFactor)
}

function drawRevertedMove(choose: Chooser, scope: FaultScope, log: BusyLog): Strike {
  return choose.oneIn('cancels', 2) ? moveOf(log) : moveOf(log, drawReplicas(choose.within('other'), scope, log))
}

/** Without `nodes`, it cancels the move. */
function moveOf({ topic, partition }: BusyLog, nodes?: readonly number[]): Strike {
  return { kind: 'reassignment', topic, partition, ...(nodes && { nodes }) }
}
