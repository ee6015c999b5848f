/** Scenarios about what a disk holds at the moment of a crash, and about disks that fail or fill up. */

import { type Api, apis } from '../../../protocol/apis.ts'
import { METADATA_TOPIC } from '../../../protocol/constants.ts'
import { cleanupOf } from '../../../workloads/cleanup/topic-cleanup.ts'
import { SCRATCH_LEDGER } from '../../../workloads/inspector/inspector.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import { refusableOperations } from '../../devices/sim-disk/disk-faults.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { afterMs, atResponse, type Chain, delayedBy, type Link } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { crashes, drawQuickRestart, drawStrike, type FaultScope, restarts } from '../faults/scope.ts'
import { drawStartMs } from '../faults/times.ts'

const hasTopics = ({ topics }: FaultScope): boolean => topics.length > 0

/** A node crashes while it has unsynced data, and may crash again while it recovers or soon after. */
export const crashesWhileWriting: Scenario = {
  weight: (scope) => (!hasTopics(scope) ? 0 : scope.replicationFactor > 1 ? 3 : 10),
  roundMs: 1500,
  draw: (choose, scope) =>
    choose.several('links', 1, 3, (each, index) => {
      const operation = each.pick('operation', [
        'append',
        'append',
        'append',
        'sync',
        'sync',
        'create',
        'rename',
        'syncDirectory',
      ])
      const path = each.oneIn('any-file', 3) ? {} : { path: each.pick('topic', scope.topics).name }
      const node = index === 0 ? {} : { node: 'same' as const }
      const trigger = { on: 'disk', operation, nth: each.upTo('nth', 8), ...path, ...node } as const
      return { trigger, strike: drawQuickRestart(each, scope, index === 0 ? [...restarts, ...crashes] : crashes) }
    }),
}

/**
 * A sync is slow, its client may lose the connection and retry, and the node crashes after one of its next responses. That
 * exposes a response that did not wait for the sync, which is otherwise too short to hit. Sources: KIP-98; Rebello et al.,
 * "Can Applications Recover from fsync Failures?", ATC 2020.
 */
export const crashAfterSlowSync: Scenario = {
  weight: ({ brokers }) => (brokers.length > 1 ? 3 : 6),
  roundMs: 2500,
  draw: (choose, scope) => {
    const flushed = scope.topics.filter(({ settings }) => settings['flush.messages'] === '1')
    const { deletes } = cleanupOf(scope.draft)
    const others = [METADATA_TOPIC, ...(deletes ? ['checkpoint', 'checkpoint'] : [])]
    const path = choose.pick('path', [...flushed.flatMap(({ name }) => [name, name, name]), ...others])
    const retry: Link = {
      node: 'same',
      trigger: afterMs(choose.upTo('reset', 64)),
      strike: { kind: 'reset-connections' },
    }
    const response = atResponse(choose.pick('api', scope.clientApis), choose.upTo('response', 4))
    return [
      {
        trigger: { on: 'disk', operation: 'sync', nth: choose.upTo('nth', 4), path },
        strike: { kind: 'slow-operation', byMs: choose.pick('slow', [300, 1500, 4000]) },
      },
      ...(choose.oneIn('retries', 2) ? [retry] : []),
      {
        node: 'same',
        trigger: choose.oneIn('by-time', 4) ? afterMs(choose.upTo('crash', 2000)) : { ...response, node: 'same' },
        strike: drawStrike(choose, scope, crashes),
      },
    ]
  },
}

/** Requests whose response acknowledges a durable change. */
const writes: readonly Api[] = [
  ...[apis.produce, apis.deleteRecords, apis.createTopics, apis.initProducerId],
  ...[apis.offsetCommit, apis.syncGroup, apis.consumerGroupHeartbeat],
]

/** A node crashes right after it has acknowledged a change, before anything else can make that change durable. */
export const crashAfterResponse: Scenario = {
  weight: ({ brokers, draft }) => (brokers.length === 0 ? 0 : cleanupOf(draft).deletes ? 20 : 5),
  roundMs: 1500,
  draw: (choose, scope) => {
    const api = choose.pick(
      'api',
      scope.clientApis.filter((each) => writes.includes(each)),
    )
    return [{ trigger: atResponse(api, choose.upTo('nth', 2)), strike: drawQuickRestart(choose, scope, crashes) }]
  },
}

/** The steps in which the cleaner replaces segments. Together they take only a few milliseconds. */
const cleanerSteps = [
  { operation: 'append', path: '.log.cleaned' },
  { operation: 'sync', path: '.log.cleaned' },
  { operation: 'rename', path: '.cleaned' },
  { operation: 'rename', path: '.log' },
  { operation: 'rename', path: '.log.swap' },
  { operation: 'rename', path: '.swap' },
  // The most renames are unsynced just before a directory is synced.
  ...Array.from({ length: 4 }, () => ({ operation: 'syncDirectory', afterState: 'cleaning' }) as const),
]

/** A node crashes while the cleaner replaces segments, and again when the cleaner repeats that work. */
export const crashesWhileCleaning: Scenario = {
  weight: ({ compacts, draft }) => (!compacts ? 0 : cleanupOf(draft).compacts ? 40 : 4),
  roundMs: 2000,
  draw: (choose, scope) =>
    choose.several('links', 1, 3, (each) => ({
      trigger: each.oneIn('when-done', 6)
        ? { on: 'event', type: each.pick('event', ['SegmentsCleaned', 'LogCleaned']), nth: 1 }
        : { on: 'disk', ...each.pick('step', cleanerSteps), nth: each.upTo('nth', 3) },
      strike: drawQuickRestart(each, scope, [...crashes, 'power-loss']),
    })),
}

/** A disk stays full for a long time, and its broker must stop and start meanwhile. */
export const restartsOnFullDisk: Scenario = {
  weight: () => 2,
  roundMs: 10_000,
  draw: (choose, scope) => {
    const node = choose.pick('node', scope.nodes)
    const forMs = choose.pick('for', [3000, 8000, 20_000])
    return [
      { node, trigger: afterMs(0), strike: drawStrike(choose, scope, ['full-disk'], forMs) },
      ...choose.several('restarts', 0, 3, (each) => ({
        node,
        trigger: afterMs(each.between('wait', 1, forMs >> 1)),
        strike: drawQuickRestart(each, scope, [...restarts, 'clean-restart']),
      })),
    ]
  },
}

/** A read of a log fails once. Neither a fetch, nor the cleaner, nor a loading coordinator may give up the log. */
export const failedRead: Scenario = {
  weight: (scope) => (hasTopics(scope) ? 2 : 0),
  roundMs: 1500,
  draw: (choose, { topics }) => [
    {
      trigger: { on: 'disk', operation: 'read', nth: choose.upTo('nth', 16), path: choose.pick('topic', topics).name },
      strike: { kind: 'disk-error' },
    },
  ],
}

/** While the inspector has a log rewritten, one read of it takes so long that the cleaner or retention overtakes it. */
export function overtakenReads(choose: Chooser, inspections: readonly PlannedOperation[]): readonly Chain[] {
  return inspections
    .filter(({ request }) => request?.api === SCRATCH_LEDGER)
    .map(({ atMs }, index) => {
      const each = choose.within(index)
      const path = each.pick('path', [SCRATCH_LEDGER, '.txnindex'])
      const trigger = { on: 'disk', operation: 'read', nth: each.between('nth', 1, 12), path } as const
      return delayedBy(atMs, [{ trigger, strike: { kind: 'slow-operation', byMs: each.pick('slow', [400, 800]) } }])
    })
}

/** On Windows, a virus scanner holds a few files just when they are created, renamed or removed. */
export function scannedFiles(choose: Chooser, scope: FaultScope): readonly Chain[] {
  if (!scope.draft.disk?.ignoresDirectorySyncs) return []
  return choose.several('files', 1, 4, (each) => {
    const operation = each.pick('operation', refusableOperations)
    const moment = each.oneIn('of-a-removed-log', 4) && ({ afterState: 'removing-log' } as const)
    const trigger = { on: 'disk', operation, nth: moment ? 1 : each.upTo('nth', 8), ...moment } as const
    return delayedBy(drawStartMs(each, scope), [{ trigger, strike: drawStrike(each, scope, ['busy-file']) }])
  })
}
