/** The saved plans, each with the mutant or the patches that remove its fix or its excuse. */

import { readFileSync } from 'node:fs'
import { parsePlan } from '../../src/sim/parse/parse.ts'
import type { Plan } from '../../src/sim/plan/plan.ts'
import type { Patch } from './patches.ts'

export const pairings: Readonly<Record<string, { readonly mutant?: string; readonly patches?: readonly Patch[] }>> = {
  'regressions/alter-partition-overtaken-by-its-retry': { mutant: 'kip-497-refusal-overtakes-its-request' },
  'regressions/deleted-row-back-on-a-late-follower': { mutant: 'log-replica-misses-the-tombstone' },
  'regressions/failed-apply-beyond-the-loss-budget': {
    patches: [
      {
        file: 'sim/run/broker-process.ts',
        after: '#beforeApply(to: ',
        replace: 'this.#options.mayEnd()',
        by: 'true',
      },
    ],
  },
  'regressions/generations-on-a-full-disk': {
    patches: [
      {
        file: 'sim/invariants/groups/rebalances.ts',
        after: 'These changes end a wait',
        replace: "change.type === 'GenerationBegun'",
        by: 'false',
      },
      {
        file: 'sim/invariants/groups/rebalances.ts',
        replace: "'GenerationCompleted'",
        by: "'GenerationBegun'",
      },
    ],
  },
  'regressions/halted-while-a-commit-is-delivered': {
    patches: [
      {
        file: 'broker/quorum/delivery.ts',
        after: '#deliver(committed: ',
        replace: 'observer.watching',
        by: 'listeners.forEach((listener) => listener.committed?.(committed)), observer.watching',
      },
      { file: 'broker/quorum/delivery.ts', replace: 'listener.committed?.(committed)', by: 'undefined' },
    ],
  },
  'regressions/heartbeat-fails-while-a-join-waits': {
    patches: [
      {
        file: 'client/group/classic-membership.ts',
        after: 'const isInGroup',
        replace: "this.#state === 'awaiting-topics'",
        by: 'false',
      },
    ],
  },
  'regressions/heartbeat-waits-behind-the-fencing': {
    patches: [{ file: 'broker/controller/broker-sessions.ts', replace: 'session.waiting > 0', by: 'false' }],
  },
  'regressions/indexes-trusted-though-never-synced': {
    patches: [{ file: 'broker/log/log-flusher.ts', replace: 'this.#indexFiles(finished)', by: '[]' }],
  },
  'regressions/lingers-longer-than-the-bound': {
    patches: [{ file: 'workloads/order-processing/order-processing.ts', replace: 'count * lingerMs(member)', by: '0' }],
  },
  'regressions/lost-member-rejoins-unnoticed': {
    patches: [
      {
        file: 'client/group/consumer-membership.ts',
        after: '#goOn(): void',
        replace: "this.#state === 'outside'",
        by: 'false',
      },
    ],
  },
  'regressions/probe-reconnects-after-its-end': {
    patches: [{ file: 'workloads/job-queue/probes/probe.ts', replace: '!this.#isOpen', by: 'false' }],
  },
  'regressions/probed-topic-deleted-during-a-step': {
    patches: [{ file: 'workloads/job-queue/probes/probe.ts', replace: 'all.length === 0', by: 'false' }],
  },
  'regressions/record-waits-for-known-metadata': {
    patches: [{ file: 'client/metadata-refresh.ts', replace: 'this.#onRefreshed?.()', by: 'undefined' }],
  },
  'regressions/recreated-log-inherits-a-start-offset': {
    patches: [
      {
        file: 'broker/replication/present-logs.ts',
        replace: 'directory.forgetMissingLogs(present)',
        by: 'undefined',
      },
    ],
  },
  'regressions/replaced-disks-never-lead': {
    patches: [{ file: 'broker/replication/directory-report.ts', replace: 'topics.length === 0', by: 'true' }],
  },
  'regressions/request-during-a-delivery': {
    patches: [{ file: 'broker/quorum/step-runner.ts', replace: 'queue.whileHeld(deliver)', by: 'deliver()' }],
  },
  'regressions/retry-after-a-restart': { mutant: 'kip-98-snapshot-keeps-one-batch' },
  'regressions/retry-at-a-leader-with-a-restarted-log': {
    patches: [
      {
        file: 'sim/invariants/records/producers.ts',
        replace: 'replica.log?.startOffset ?? 0',
        by: '0',
      },
    ],
  },
  'regressions/retry-of-a-deleted-record': {
    patches: [
      {
        file: 'sim/invariants/replicas/committed.ts',
        replace: "log.fateOf(batch) !== 'committed'",
        by: 'false',
      },
    ],
  },
  'regressions/rewind-counts-as-polling': {
    patches: [{ file: 'client/group/group-consumer.ts', replace: 'rewound !== undefined', by: 'false' }],
  },
  'regressions/removed-leader-commits': { mutant: 'raft-removed-leader-counts-itself' },
  'regressions/two-voters-join-at-once': { mutant: 'raft-overlapping-voter-changes' },
  'regressions/wiped-dynamic-voter': { mutant: 'kip-853-voter-known-by-id' },
  'regressions/skipped-leader-epoch': { mutant: 'kip-101-progress-of-a-skipped-epoch' },
  'regressions/slow-sync-outlives-the-healing': {
    patches: [
      {
        file: 'sim/run/phases/recovery.ts',
        replace: 'model.clock.allQuietSinceUs(this.#core)',
        by: "model.clock.allQuietSinceUs(this.#core, ['process', 'space'])",
      },
      { file: 'sim/run/phases/recovery.ts', replace: "clock.quietSinceUs(id, ['disk'])", by: '0' },
    ],
  },
  'regressions/snapshot-deleted-during-its-download': {
    patches: [{ file: 'broker/quorum/metadata-log.ts', replace: 'this.#leases.renew(known)', by: 'undefined' }],
  },
  'regressions/snapshot-forgotten-on-a-full-disk': {
    patches: [{ file: 'broker/metadata/snapshot-keeper.ts', replace: 'this.#bytesSince += bytes', by: 'undefined' }],
  },
  'regressions/snapshot-not-tried-again-without-news': {
    patches: [
      {
        file: 'broker/metadata/snapshot-keeper.ts',
        after: '#tryAgainLater(): void',
        replace: 'this.#takeIfDue()',
        by: 'undefined',
      },
    ],
  },
  'regressions/start-offsets-rot-after-a-deletion': {
    patches: [
      {
        file: 'broker/log/directory/log-checkpoints.ts',
        replace: '!hasStartOffsets',
        after: '#compareStarts(hasStartOffsets: boolean)',
        by: 'false',
      },
    ],
  },
  'regressions/topic-id-never-synced': {
    patches: [{ file: 'broker/log/recovery/log-loader.ts', replace: 'syncTopicId(world, directory)', by: 'undefined' }],
  },
  'false-alarms/controller-works-off-a-backlog': {
    patches: [{ file: 'sim/run/spins.ts', replace: 'hadResponded && responds', by: 'false' }],
  },
  'false-alarms/deleted-record-is-compacted': {
    patches: [{ file: 'sim/invariants/disk/compaction.ts', replace: 'offset < replica.startOffset', by: 'false' }],
  },
  'false-alarms/deletion-disabled-for-a-tenant': {
    patches: [
      {
        file: 'sim/invariants/security/authorization.ts',
        replace: 'neededPermissions.get(api)!.isForwarded ? UNDECIDED : []',
        by: 'neededPermissions.get(api)!.isForwarded ? UNDECIDED.slice(0, -1) : []',
      },
    ],
  },
  'false-alarms/deposed-controller-finds-nothing-to-change': {
    patches: [{ file: 'sim/invariants/responses/changes.ts', replace: 'node.deliveredEnd', by: 'Infinity' }],
  },
  'false-alarms/epoch-assigned-again-after-a-power-loss': {
    patches: [
      {
        file: 'sim/invariants/records/acknowledged-records-survive.ts',
        replace: 'transactions.mayBeTakenForRetry(readBatchHeader(sent, 0), batch.header)',
        by: 'false',
      },
    ],
  },
  'false-alarms/fetch-error-during-an-offset-reset': {
    patches: [
      {
        file: 'sim/model/clients/consumer.ts',
        replace: 'read.offsets[0] !== position.offset',
        by: '!read.isSeeking && read.offsets[0] !== position.offset',
      },
    ],
  },
  'false-alarms/flipped-bit-in-the-shutdown-marker': {
    patches: [{ file: 'sim/invariants/metadata/registrations.ts', replace: 'own.hasRottenMarker', by: 'false' }],
  },
  'false-alarms/flush-waits-for-a-split-batch': {
    patches: [
      {
        file: 'sim/model/clients/producer.ts',
        replace: 'send.flushesBefore = batch.sends[0]!.flushesBefore',
        by: 'undefined',
      },
    ],
  },
  'false-alarms/follower-rejoins-with-its-next-fetch': {
    patches: [
      {
        file: 'sim/invariants/progress/requests.ts',
        replace: "model.node(node).setting('replica.fetch.wait.max.ms')",
        by: '0',
      },
    ],
  },
  'false-alarms/heartbeat-handled-after-its-broker-stopped': {
    patches: [
      { file: 'sim/invariants/controller/progress.ts', replace: 'term.heartbeats(state, id).length', by: '0' },
      {
        file: 'sim/invariants/controller/progress.ts',
        replace: 'term.answeredUs.get(id)',
        by: 'term.sessions.get(id)?.contactUs',
      },
    ],
  },
  'false-alarms/inspected-while-a-truncation-saves-records': {
    patches: [{ file: 'sim/model/nodes/inspections.ts', replace: 'replica.awaitsCut', by: 'false' }],
  },
  'false-alarms/late-offsets-join-a-decided-transaction': {
    patches: [
      { file: 'sim/model/transactions/late-requests.ts', replace: 'transaction !== sender.landedIn', by: 'false' },
    ],
  },
  'false-alarms/leaving-member-starts-no-matching': {
    patches: [
      {
        file: 'sim/invariants/groups/patterns.ts',
        replace: 'call.body.memberEpoch >= 0',
        by: 'true',
      },
    ],
  },
  'false-alarms/request-with-the-fencing-epoch': {
    patches: [{ file: 'sim/model/transactions/specification.ts', replace: 'producerEpoch <= EPOCH_MAX', by: 'true' }],
  },
  'false-alarms/reset-sender-leaves-half-a-message': {
    patches: [
      {
        file: 'sim/devices/sim-network/pipe.ts',
        replace: 'this.#resetAfterBytes < NEVER && this.sender.gone',
        by: 'false',
      },
    ],
  },
  'false-alarms/retry-of-an-init-that-replaced-the-id': {
    patches: [
      {
        file: 'sim/model/transactions/term.ts',
        replace: '{ ...state, ...fields }',
        by: '{ ...state, lastEpoch: fields.lastEpoch }',
      },
    ],
  },
  'false-alarms/share-fetch-waits-for-its-turn': {
    patches: [
      { file: 'sim/invariants/queues/progress.ts', replace: '!hasHadTimeToAsk(loaded, fromUs, model)', by: 'false' },
    ],
  },
  'false-alarms/share-group-at-a-hanging-transaction': {
    patches: [
      {
        file: 'workloads/job-queue/job-queue.ts',
        replace: 'await areAtHangingTransactions(session, behind)',
        by: 'false',
      },
    ],
  },
  'false-alarms/loaded-marker-above-the-high-watermark': {
    patches: [
      { file: 'sim/model/queues/loaded-queue.ts', replace: 'Math.max(highWatermark, loadedEnd)', by: 'highWatermark' },
    ],
  },
  'false-alarms/damaged-replica-without-a-leader': {
    patches: [
      {
        file: 'sim/invariants/metadata/images.ts',
        replace: 'partition.leader < 0 && isDamaged && hasRival',
        by: 'false',
      },
    ],
  },
  'false-alarms/unadded-write-without-verification': {
    patches: [
      {
        file: 'sim/model/transactions/late-requests.ts',
        replace: 'this.#writers.has(producerOf(producer))',
        by: 'false',
      },
    ],
  },
  'false-alarms/voters-described-before-their-delivery': {
    patches: [
      {
        file: 'sim/model/quorum/voter-sets.ts',
        replace: 'Math.min(highWatermark, this.#model.metadata.endOffset)',
        by: 'highWatermark',
      },
    ],
  },
  'false-alarms/partitions-take-turns-to-retry': {
    patches: [{ file: 'sim/run/spins.ts', replace: 'this.#followsBackoff(node)', by: 'false' }],
  },
  'false-alarms/fetch-reads-many-partitions': {
    patches: [{ file: 'sim/model/clock.ts', replace: 'addWork(machine.work, nowUs, untilUs)', by: 'undefined' }],
  },
  'false-alarms/throttled-client-is-paused': {
    patches: [
      {
        file: 'sim/model/clock.ts',
        replace: 'this.quietSinceUs(party, needs)',
        by: 'this.quietSinceUs(parties[0], needs)',
      },
    ],
  },
  'false-alarms/tombstone-lost-in-a-failover': {
    patches: [
      {
        file: 'sim/model/partitions/releases.ts',
        replace: '{ key, value, headers, timestampMs: timestamp, timestampType }',
        by: '{ key, value, timestampMs: timestamp, timestampType }',
      },
    ],
  },
  'false-alarms/transaction-open-after-the-clock-was-set-back': {
    patches: [{ file: 'sim/run/phases/core.ts', replace: 'correctClock(machines.loop, node)', by: 'undefined' }],
  },
}

/** `broke` is the invariant that the plan violates without its fix. @throws if the plan or the mutant is invalid. */
export function readSavedPlan(
  name: string,
  mutant: string | null = null,
): { plan: Plan; story: string; broke: string } {
  const json = JSON.parse(readFileSync(new URL(`${name}.json`, import.meta.url), 'utf8'))
  const parsed = parsePlan({ ...json, mutant })
  if ('problem' in parsed) throw new Error(`${name}: ${parsed.problem}`)
  return { plan: parsed.plan, story: json.story, broke: json.broke }
}
