/**
 * Scenarios about transactions. Most of their known bugs need a request that arrives on an old connection after its transaction
 * has ended. Sources: KIP-890, KIP-1228; Jepsen's analyses of Redpanda and Bufstream.
 */

import { apis } from '../../../protocol/apis.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { settingOf } from '../draft.ts'
import { afterMs, aroundRequest, type Chain, delayedBy, type Link } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import {
  crashes,
  drawQuickRestart,
  drawStrike,
  type FaultScope,
  restarts,
  separations,
  transactionApis,
} from '../faults/scope.ts'
import { drawOutageMs, drawStartMs } from '../faults/times.ts'

const LATE_VERIFICATIONS_MAX = 12

/** If transactions are only a small part of a workload, their scenarios must not displace those of its main part. */
function withTransactions(weight: number): Scenario['weight'] {
  return ({ transactions, draft }) => {
    if (transactions.length === 0) return 0
    return 4 * transactions.length < draft.operations.length ? weight >> 3 : weight
  }
}

/** Some messages are late, and their senders retry on new connections. The originals arrive during later transactions. */
export const lateTransactionMessages: Scenario = {
  weight: withTransactions(70),
  roundMs: 1500,
  draw: (choose, scope) =>
    choose.several('messages', 1, 4, (each): Link => {
      const api = each.pick('api', transactionApis(scope.transactions, scope.members)).key
      const isResponse = each.oneIn('response', 5)
      const byMs = each.pick('by', [100, 300, 600, 1200, drawTimeoutMs(each, scope) + 1200])
      return {
        trigger: { on: isResponse ? 'response' : 'request', api, nth: each.upTo('nth', 3) },
        strike: { kind: 'late-message', byMs, resetsSender: !isResponse && !each.oneIn('waits', 4) },
      }
    }),
}

/** A request is late, and its producer is silent meanwhile, so the transaction times out before the request arrives. */
export const requestOutlivesTransaction: Scenario = {
  weight: withTransactions(25),
  roundMs: 2500,
  draw: (choose, scope) => {
    const api = choose.pick('api', [apis.produce, apis.produce, apis.endTxn, apis.addPartitionsToTxn])
    const checkMs = settingOf(scope.draft, 'transaction.abort.timed.out.transaction.cleanup.interval.ms')
    const forMs = drawOutageMs(choose, scope, drawTimeoutMs(choose, scope) + checkMs)
    const trigger = aroundRequest(choose, api, choose.upTo('nth', 3))
    return [{ trigger, client: 'asker', strike: drawStrike(choose, scope, ['pause', 'stall', 'partition'], forMs) }]
  },
}

/** A coordinator fails or is cut off in the middle of a transaction. It may return and act on what it knew. */
export const interruptedCoordinator: Scenario = {
  weight: withTransactions(45),
  roundMs: 3500,
  draw: (choose, scope) => {
    const state = choose.pick('state', [
      'transaction-open',
      'transaction-prepared',
      'transaction-prepared',
      'transaction-markers-written',
    ] as const)
    const trigger = choose.oneIn('at-request', 3)
      ? aroundRequest(choose, apis.endTxn, choose.upTo('nth', 3))
      : ({ on: 'state', state, nth: choose.upTo('nth', 3) } as const)
    const separates = scope.brokers.length > 1 && choose.oneIn('separates', 2)
    const strike = separates
      ? drawStrike(choose, scope, separations, Math.min(scope.sessionMs, 4000) + choose.pick('for', [500, 1500]))
      : drawQuickRestart(choose, scope, [...restarts, ...crashes])
    return [{ trigger, strike }]
  },
}

/** A marker is late and its coordinator hands over, so that a successor completes the transaction before the marker arrives. */
export const markerOutlivesCoordinator: Scenario = {
  weight: (scope) => (scope.brokers.length > 1 ? withTransactions(25)(scope) : 0),
  roundMs: 3000,
  draw: (choose, scope) => [
    {
      trigger: { on: 'request', api: apis.writeTxnMarkers.key, nth: choose.upTo('nth', 2) },
      strike: { kind: 'late-message', byMs: choose.pick('by', [600, 1500, 3000]), resetsSender: true },
    },
    { node: 'same', trigger: afterMs(0), strike: drawQuickRestart(choose, scope, ['clean-restart']) },
  ],
}

/**
 * In clusters, the responses to the verifications of some transactions are late, so that markers can overtake them. Transactions
 * that end without waiting for their writes are preferred. The leader is not known in advance, so each broker gets a fault.
 */
export function lateVerifications(choose: Chooser, { transactions, brokers, draft }: FaultScope): readonly Chain[] {
  if (brokers.length < 2) return []
  const all = choose.shuffled(
    'transactions',
    draft.operations.filter(({ transaction }) => transaction !== undefined),
  )
  // In version 2 the marker has a new epoch, which fences a late batch whatever its verification says.
  const risk = ({ kind, transaction }: PlannedOperation) =>
    2 * Number(kind === 'end-early') + Number(transaction?.protocol === 'old')
  const count = Math.min(LATE_VERIFICATIONS_MAX, transactions.length >> 3)
  // A short run reaches only the first third.
  const rank = (operation: PlannedOperation) => risk(operation) + Number(3 * operation.atMs < draft.lastMs)
  const chosen = all.toSorted((a, b) => rank(b) - rank(a)).slice(0, count)
  return chosen.flatMap(({ id, atMs }) =>
    brokers.map((broker): Chain => {
      const trigger = { on: 'response', api: apis.addPartitionsToTxn.key, client: `node-${broker}`, nth: 1 } as const
      const byMs = choose.within(id).pick('by', [60, 120, 120, 200])
      return delayedBy(atMs, [{ trigger, strike: { kind: 'late-message', byMs } }])
    }),
  )
}

/** In one of four plans with transactions, the cluster has a lower `transaction.version`, and may be upgraded while they run. */
export function transactionVersions(choose: Chooser, scope: FaultScope): readonly Chain[] {
  if (scope.transactions.length === 0 || !choose.oneIn('lowered', 4)) return []
  const lowered: Link = {
    trigger: afterMs(0),
    strike: { kind: 'transaction-version', level: choose.between('level', 0, 1) },
  }
  const raised: Link = {
    trigger: afterMs(drawStartMs(choose, scope)),
    strike: { kind: 'transaction-version', level: 2 },
  }
  return [choose.oneIn('stays', 2) ? [lowered] : [lowered, raised]]
}

function drawTimeoutMs(choose: Chooser, { transactions }: FaultScope): number {
  return Math.min(choose.pick('transaction', transactions).timeoutMs, 5000)
}
