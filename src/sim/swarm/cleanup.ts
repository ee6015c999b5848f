/**
 * Adds retention and compaction to the topics of any workload that writes records, and a janitor that deletes records and changes
 * the policy. Segments are so small that something is removed within the first seconds. `settings/logs.ts` draws how often brokers look.
 */

import { partitionsOf, withoutNulls } from '../../workloads/choices/topic-choices.ts'
import { INPUT } from '../../workloads/stream-processing/plan.ts'
import { streamProcessing } from '../../workloads/stream-processing/stream-processing.ts'
import { transactionProtocol } from '../../workloads/transactions/transaction-protocol/transaction-protocol.ts'
import type { PlannedOperation, PlannedTopic, Workload } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import type { Features } from '../plan/features.ts'
import type { Plan } from '../plan/plan.ts'
import type { Settings } from './draft.ts'
import { always, sometimes } from './settings/values.ts'

type Work = Pick<Plan, 'topics' | 'operations'>

const POLICY = 'cleanup.policy'

/** The operations stay in the order of their times. A topic keeps what its workload has asked for, and gains what the feature names. */
export function withCleanup(
  choose: Chooser,
  { workload, features: { cleanup } }: { readonly workload: Workload; readonly features: Features },
  work: Work,
): Work {
  if (cleanup === 'none' || !workload.writesRecords || work.operations.length === 0) return work
  // The history has no offsets for the windows of stream processing, so nothing could say which of them may be gone.
  const chosen = work.topics.filter(({ name }) => workload !== streamProcessing || name === INPUT)
  const cleaned = chosen.map((topic) => ({
    ...topic,
    settings: withPolicy(choose.within(topic.name), topic.settings, cleanup, workload),
  }))
  const operations = work.operations.map((operation) =>
    operation.kind === 'create-topic'
      ? {
          ...operation,
          settings: withPolicy(choose.within(operation.id), withoutNulls(operation.settings), cleanup, workload),
        }
      : operation,
  )
  const lastMs = Math.max(...work.operations.map(({ atMs }) => atMs))
  const firstId = Math.max(...work.operations.map(({ id }) => id)) + 1
  const chores = [
    ...(cleanup === 'compaction' ? [] : drawDeletions(choose.within('deletions'), cleaned, lastMs)),
    ...drawChanges(choose.within('changes'), cleaned, lastMs),
  ].map((chore, index) => ({ id: firstId + index, actor: 'janitor', ...chore }))
  return {
    topics: work.topics.map((topic) => cleaned.find(({ name }) => name === topic.name) ?? topic),
    operations: [...operations, ...chores].toSorted((one, other) => one.atMs - other.atMs),
  }
}

function withPolicy(choose: Chooser, own: Settings, cleanup: Features['cleanup'], workload: Workload): Settings {
  const isLimited = ['retention.ms', 'retention.bytes'].some((name) => (own[name] ?? '-1') !== '-1')
  const deletes = cleanup !== 'compaction' || isLimited
  const compacts = cleanup !== 'retention' || own[POLICY]?.includes('compact') === true
  // The largest record of most workloads has 2 KiB. A batch of the transaction protocol has 80 bytes.
  const segmentBytes = workload === transactionProtocol ? 300 : 2200
  return {
    ...own,
    ...always(choose, { 'internal.segment.bytes': [segmentBytes, segmentBytes, segmentBytes + 800] }),
    ...(choose.oneIn('rolls-by-size', 4) ? {} : always(choose, { 'segment.ms': [50, 200, 600] })),
    ...sometimes(choose, 2, { 'file.delete.delay.ms': [0, 100] }),
    ...sometimes(choose, 3, { 'segment.jitter.ms': [40, 150, 1000] }),
    ...(cleanup === 'compaction' ? {} : drawRetention(choose, segmentBytes, compacts)),
    ...(cleanup === 'retention' ? {} : drawCompaction(choose)),
    [POLICY]: [...(compacts ? ['compact'] : []), ...(deletes ? ['delete'] : [])].join(),
  }
}

/** The limits of a compacted topic are higher, so that the cleaner finds segments before they are deleted. */
function drawRetention(choose: Chooser, segmentBytes: number, isCompacted: boolean): Settings {
  const limit = choose.pick('limit', ['size', 'time', 'time', 'both'])
  const segments = isCompacted ? [0.5, 1, 2] : [0, 0, 0.5, 1]
  const agesMs = isCompacted ? [600, 1000, 2500] : [0, 150, 400, 1500]
  return always(choose, {
    'retention.bytes': limit === 'time' ? [-1] : segments.map((count) => count * segmentBytes),
    'retention.ms': limit === 'size' ? [-1] : agesMs,
  })
}

function drawCompaction(choose: Chooser): Settings {
  return {
    ...always(choose, { 'min.cleanable.dirty.ratio': [0, 0, 0.1, 0.5], 'delete.retention.ms': [0, 0, 150, 1000] }),
    ...sometimes(choose, 4, { 'min.compaction.lag.ms': [100, 500], 'max.compaction.lag.ms': [1500, 3000] }),
  }
}

type Chore = Omit<PlannedOperation, 'id' | 'actor'>

/** A deletion moves the log start into a segment, and often into a batch or a transaction. */
function drawDeletions(choose: Chooser, topics: readonly PlannedTopic[], lastMs: number): readonly Chore[] {
  if (choose.oneIn('none', 3)) return []
  return choose.several('count', 2, 6, (each) => ({
    atMs: drawEarlyMs(each, lastMs),
    kind: 'delete-records',
    ...each.pick('partition', partitionsOf(topics)),
    count: each.upTo('records', 8),
  }))
}

/** In one plan of three, a topic loses a part of its policy or all of it, and gets it back later. */
function drawChanges(choose: Chooser, topics: readonly PlannedTopic[], lastMs: number): readonly Chore[] {
  if (!choose.oneIn('has-changes', 3)) return []
  const { name: topic, settings } = choose.pick('topic', topics)
  const policy = settings[POLICY]!
  const change = (atMs: number, to: string): Chore => ({
    atMs,
    kind: 'alter-topic',
    topic,
    partition: 0,
    count: 1,
    settings: { [POLICY]: to },
  })
  const fromMs = drawEarlyMs(choose, lastMs)
  const reduced = choose.pick('policy', policy.includes(',') ? policy.split(',') : [''])
  return [change(fromMs, reduced), change(Math.min(lastMs, fromMs + choose.between('for', 100, 1500)), policy)]
}

/** Half of the times are in the first third of the run, because most runs are short. */
function drawEarlyMs(choose: Chooser, lastMs: number): number {
  return choose.between('when', lastMs >> 4, choose.oneIn('is-early', 2) ? Math.floor(lastMs / 3) : lastMs)
}
