/**
 * Outages whose length follows from one of the plan's timeouts (`drawOutageMs`). Each hits the party that is waited for, because the
 * invariants excuse the delays of a node that is disturbed itself. `absentMember` and `requestOutlivesTransaction` do the same for the
 * timeouts of groups and transactions.
 */

import type { BrokerSettingName } from '../../../broker/config/broker-setting-table.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTIONS_TOPIC } from '../../../protocol/constants.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import { settingOf } from '../draft.ts'
import { afterMs, aroundRequest, atRequest, atResponse, type Chain, delayedBy, type Link } from '../faults/chain.ts'
import { drawBusyLog, hasBusyReplicas } from '../faults/logs.ts'
import type { Scenario } from '../faults/scenario.ts'
import { drawQuickRestart, drawStrike, type FaultScope } from '../faults/scope.ts'
import { drawOutageMs, drawStartMs } from '../faults/times.ts'
import { blockedBrokers } from './replicas.ts'

interface Deadline {
  /** Undefined if nothing in the plan waits for it. */
  timeoutMs(scope: FaultScope): number | undefined
  /** Draws an outage of `forMs`. */
  draw(choose: Chooser, scope: FaultScope, forMs: number): Chain
}

/** Longer outages would outlast most runs. */
const TIMEOUT_MS_MAX = 4000

type Condition = (scope: FaultScope) => boolean

/** The sum of these settings, in the plans that meet the condition. */
const settings =
  (applies: Condition, ...names: readonly BrokerSettingName[]): Deadline['timeoutMs'] =>
  (scope) =>
    applies(scope) ? names.reduce((sum, name) => sum + settingOf(scope.draft, name), 0) : undefined

const hasRemoteController: Condition = ({ nodes, brokers }) => nodes.length > 1 && brokers.length > 0
const hasVoters: Condition = ({ controllers }) => controllers.length > 1
const hasWriters: Condition = ({ brokers, draft }) => brokers.length > 0 && draft.workload.writesRecords
const uses = (topic: string) => (scope: FaultScope) => scope.topics.some(({ name }) => name === topic)
const usesRemote = (topic: string) => (scope: FaultScope) => scope.brokers.length > 1 && uses(topic)(scope)

/** A broker sends no heartbeats. */
const silentBroker: Deadline['draw'] = (choose, scope, forMs) => [
  {
    trigger: afterMs(0),
    node: choose.pick('node', scope.brokers),
    strike: drawStrike(choose, scope, ['mute', 'cut-off', 'pause', 'process-kill'], forMs),
  },
]

/** Followers cannot fetch. A leader may then change while they catch up. */
const laggingFollowers: Deadline['draw'] = (choose, scope, forMs) => {
  const handover: Link = {
    waitMs: Math.max(0, forMs - choose.upTo('before', 256)),
    trigger: atRequest(apis.produce, 1),
    strike: drawQuickRestart(choose, scope, ['clean-restart']),
  }
  return [
    {
      trigger: drawBusyLog(choose, scope).appends,
      strike: blockedBrokers(choose, scope, forMs, choose.pick('node', scope.brokers)),
    },
    ...(choose.oneIn('hands-over', 2) ? [handover] : []),
  ]
}

const isolatedLeader: Deadline['draw'] = (choose, scope, forMs) => [
  { trigger: afterMs(0), node: 'leader', strike: drawStrike(choose, scope, ['cut-off', 'deaf', 'mute'], forMs) },
]

/** The controller does not respond to a forwarded request, to a change of an ISR, or to a request for producer ids. */
const silentController: Deadline['draw'] = (choose, scope, forMs) => {
  const { brokers, controllers, lagMs } = scope
  const others = choose.pick('outage', [
    { node: 'leader', strike: drawStrike(choose, scope, ['pause', 'mute', 'deaf'], forMs) },
    { strike: { kind: 'blocked-port', a: brokers, b: controllers, listener: 'controller', forMs } },
  ] as const)
  const at = ({ key }: Api): Link => ({ trigger: { on: 'request', api: key, nth: 1 }, ...others })
  const forwarded: Chain = [{ trigger: afterMs(0), strike: { kind: 'preferred-election' } }, at(apis.envelope)]
  const ofIsr: Chain = [
    { trigger: afterMs(0), strike: blockedBrokers(choose, scope, 2 * lagMs + 200) },
    at(apis.alterPartition),
  ]
  const restart = drawQuickRestart(choose, scope, ['clean-restart'])
  const ofIds: Chain = [
    { trigger: afterMs(0), node: choose.pick('node', brokers), strike: restart },
    at(apis.allocateProducerIds),
  ]
  return choose.pick('request', [
    forwarded,
    ...(hasBusyReplicas(scope) && lagMs < 1000 ? [ofIsr, ofIsr] : []),
    ...(hasWriters(scope) ? [ofIds] : []),
  ])
}

/** One request between brokers gets no response in time, or none of its retries does. */
const silentPeer =
  (...requests: readonly Api[]): Deadline['draw'] =>
  (choose, scope, forMs) => {
    const api = choose.pick('api', requests).key
    if (choose.oneIn('retries-fail', 2))
      return [{ trigger: { on: 'request', api, nth: 1 }, strike: blockedBrokers(choose, scope, forMs) }]
    const trigger = { on: choose.pick('late', ['request', 'response']), api, nth: choose.upTo('nth', 2) }
    return [{ trigger, strike: { kind: 'late-message', byMs: forMs } }]
  }

/** A coordinator's record is not committed, because it is not replicated or not flushed. */
const slowCommit =
  (topic: string): Deadline['draw'] =>
  (choose, scope, forMs) => {
    const log = drawBusyLog(choose, { ...scope, topics: scope.topics.filter(({ name }) => name === topic) })
    if (scope.replicationFactor > 1) return [{ trigger: log.appends, strike: blockedBrokers(choose, scope, forMs) }]
    return [{ trigger: syncOf(topic), strike: { kind: 'slow-operation', byMs: forMs } }]
  }

const slowFlush: Deadline['draw'] = (choose, scope, forMs) => [
  { trigger: syncOf(drawBusyLog(choose, scope).topic), strike: { kind: 'slow-operation', byMs: forMs } },
]

/** A client does nothing after one of these requests. */
const silentClient =
  (...requests: readonly Api[]): Deadline['draw'] =>
  (choose, scope, forMs) => [
    {
      trigger: atResponse(choose.pick('api', requests), choose.upTo('nth', 4)),
      client: 'asker',
      strike: drawStrike(choose, scope, ['pause', 'pause', 'partition'], forMs),
    },
  ]

/** A client keeps running, and gets no responses. */
const unansweredClient: Deadline['draw'] = (choose, scope, forMs) => [
  {
    trigger: aroundRequest(choose, choose.pick('api', scope.clientApis), choose.upTo('nth', 4)),
    client: 'asker',
    strike: drawStrike(choose, scope, ['partition', 'partition', 'stall'], forMs),
  },
]

const ofClients =
  (timeoutOf: (draft: FaultScope['draft']) => number | undefined): Deadline['timeoutMs'] =>
  ({ brokers, draft }) =>
    brokers.length > 0 ? timeoutOf(draft) : undefined

const REQUEST = 'internal.request.timeout.ms'
const shareStateApis = [apis.writeShareGroupState, apis.writeShareGroupState, apis.readShareGroupState]

const deadlines: readonly Deadline[] = [
  { timeoutMs: settings(hasRemoteController, 'broker.session.timeout.ms'), draw: silentBroker },
  // Leaders look for lagging followers twice in this time.
  { timeoutMs: (scope) => (hasBusyReplicas(scope) ? 1.5 * scope.lagMs : undefined), draw: laggingFollowers },
  {
    timeoutMs: settings(hasBusyReplicas, 'replica.socket.timeout.ms', 'replica.fetch.wait.max.ms'),
    draw: laggingFollowers,
  },
  { timeoutMs: settings(hasVoters, 'controller.quorum.fetch.timeout.ms'), draw: isolatedLeader },
  // A leader resigns after 1.5 fetch timeouts, which count from the end of a fetch that it holds for 500 ms.
  { timeoutMs: (scope) => (hasVoters(scope) ? 1.5 * scope.electionMs + 500 : undefined), draw: isolatedLeader },
  { timeoutMs: settings(hasRemoteController, 'internal.controller.attempt.timeout.ms'), draw: silentController },
  { timeoutMs: settings(hasRemoteController, REQUEST), draw: silentController },
  { timeoutMs: settings(usesRemote(TRANSACTIONS_TOPIC), REQUEST), draw: silentPeer(apis.writeTxnMarkers) },
  { timeoutMs: settings(usesRemote(TRANSACTIONS_TOPIC), REQUEST), draw: silentPeer(apis.addPartitionsToTxn) },
  {
    timeoutMs: settings(
      usesRemote(SHARE_STATE_TOPIC),
      'internal.share.state.request.timeout.ms',
      'internal.share.state.retry.ms',
    ),
    draw: silentPeer(...shareStateApis),
  },
  { timeoutMs: settings(uses(OFFSETS_TOPIC), 'offsets.commit.timeout.ms'), draw: slowCommit(OFFSETS_TOPIC) },
  {
    timeoutMs: settings(uses(TRANSACTIONS_TOPIC), 'internal.transaction.commit.timeout.ms'),
    draw: slowCommit(TRANSACTIONS_TOPIC),
  },
  {
    timeoutMs: settings(uses(SHARE_STATE_TOPIC), 'share.coordinator.write.timeout.ms'),
    draw: slowCommit(SHARE_STATE_TOPIC),
  },
  { timeoutMs: settings((scope) => hasWriters(scope) && scope.topics.length > 0, REQUEST), draw: slowFlush },
  {
    timeoutMs: settings(uses(SHARE_STATE_TOPIC), 'group.share.record.lock.duration.ms'),
    draw: silentClient(apis.shareFetch),
  },
  {
    timeoutMs: settings(uses(SHARE_STATE_TOPIC), 'group.share.session.timeout.ms'),
    draw: silentClient(apis.shareGroupHeartbeat),
  },
  {
    timeoutMs: settings(hasWriters, 'producer.id.expiration.ms', 'log.retention.check.interval.ms'),
    draw: silentClient(apis.produce),
  },
  {
    timeoutMs: settings(
      uses(TRANSACTIONS_TOPIC),
      'transactional.id.expiration.ms',
      'transaction.remove.expired.transaction.cleanup.interval.ms',
    ),
    draw: silentClient(apis.endTxn, apis.initProducerId),
  },
  { timeoutMs: settings(hasWriters, 'connections.max.idle.ms'), draw: silentClient(apis.produce, apis.fetch) },
  { timeoutMs: ofClients((draft) => draft.clientTimeouts?.requestTimeoutMs), draw: unansweredClient },
  { timeoutMs: ofClients((draft) => draft.clientTimeouts?.defaultApiTimeoutMs), draw: unansweredClient },
  { timeoutMs: ofClients((draft) => draft.producers?.deliveryTimeoutMs), draw: unansweredClient },
]

function syncOf(topic: string): Trigger {
  return { on: 'disk', operation: 'sync', nth: 1, path: topic }
}

function deadlinesOf(scope: FaultScope): readonly Deadline[] {
  return deadlines.filter(({ timeoutMs }) => (timeoutMs(scope) ?? Infinity) <= TIMEOUT_MS_MAX)
}

/** An outage for one of the timeouts that the plan has lowered. */
export const timedOutage: Scenario = {
  weight: (scope) => Math.min(40, 5 * deadlinesOf(scope).length),
  roundMs: 4000,
  draw: (choose, scope) => {
    const { timeoutMs, draw } = choose.pick('deadline', deadlinesOf(scope))
    return draw(choose.within('faults'), scope, drawOutageMs(choose, scope, Math.ceil(timeoutMs(scope)!)))
  },
}

/** In half of the plans, one outage comes on top of the other faults. */
export function addedOutages(choose: Chooser, scope: FaultScope): readonly Chain[] {
  if (timedOutage.weight(scope) === 0 || choose.oneIn('none', 2)) return []
  const startMs = drawStartMs(choose, scope) >> 1
  return [delayedBy(startMs, timedOutage.draw(choose, { ...scope, startMs }))]
}
