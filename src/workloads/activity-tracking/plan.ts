/**
 * Generates the plan of the workload *activity tracking*.
 *
 * Actors: `tracker-0` … (3–6 producers, each with one acknowledgement style), `reader` (a consumer that starts half-way
 * and reads everything again at the end), `admin` (creates topics that the trackers then use, and lists topics),
 * `keeper` (changes the timestamp type of topics).
 */

import type { Compression } from '../../protocol/record-batch.ts'
import { chooseCompression } from '../choices/compression-choices.ts'
import { type Draft, numbered } from '../choices/operation-order.ts'
import { rushOf } from '../choices/rushes.ts'
import { chooseTimestampChanges, timestampTypeSetting } from '../choices/timestamp-choices.ts'
import { choosePartition, chooseTopics, topicKinds, withoutNulls } from '../choices/topic-choices.ts'
import type { Acks } from '../history/operation.ts'
import type { Choose, PlannedOperation, WorkloadPlan } from '../workload.ts'

/** A producer's acks and idempotence settings. */
export interface Style {
  readonly acks: Acks
  readonly idempotent: boolean
}

/** The send operations and their styles. Each tracker uses one. */
export const sendStyles: ReadonlyMap<string, Style> = new Map([
  ['send-idempotent', { acks: 'all', idempotent: true }],
  ['send-all', { acks: 'all', idempotent: false }],
  ['send-leader', { acks: 1, idempotent: false }],
  ['send-none', { acks: 0, idempotent: false }],
])

/** The most records in one operation. */
const burstMax = 20
/** The most polls in one operation of the reader. */
const pollsMax = 6

/** Generates the topics and about `size` operations. */
export function planActivity(choose: Choose, size: number): WorkloadPlan {
  const names = ['clicks', 'views', 'searches'].slice(0, 2 + choose('topics', 0, 2))
  const topics = chooseTopics(choose, names, 3)
  const spanMs = 2000 + choose('span', 0, 18_001)
  const trackers = chooseTrackers(choose)
  const drafts: Draft[] = []
  const readings = Math.max(2, size >> 3)
  for (let ordinal = 0; ordinal < readings; ordinal++) drafts.push(reading(choose, ordinal, readings, spanMs))
  const creations = choose('creations', 0, 3)
  const additions: Draft[] = []
  for (let ordinal = 0; ordinal < creations; ordinal++) {
    additions.push(...creation(choose, ordinal, spanMs, trackers))
  }
  additions.push({ ...admin, atMs: spanMs, kind: 'list-topics', topic: '', count: 1 })
  drafts.push(...additions, ...chooseTimestampChanges(choose, topics, spanMs))
  const bursts = Math.max(1, size - drafts.length)
  for (let ordinal = 0; ordinal < bursts; ordinal++) {
    const { lead, afterMs } = rushOf(choose, ordinal)
    const place = choosePartition(topics, (below) => choose('where', lead, below))
    const atMs = Math.min(spanMs, choose('when', lead, spanMs) + afterMs)
    drafts.push(burst(choose, ordinal, trackers[choose('who', lead, trackers.length)]!, { atMs, ...place }))
  }
  return { topics, operations: numbered(drafts) }
}

const admin = { actor: 'admin', partition: 0 } as const

interface Tracker {
  readonly actor: string
  readonly kind: string
  readonly compression?: Compression
}

/** The first tracker is idempotent, so that every run checks exact counts. */
function chooseTrackers(choose: Choose): readonly Tracker[] {
  const kinds = [...sendStyles.keys()]
  return Array.from({ length: 3 + choose('trackers', 0, 4) }, (_, ordinal) => ({
    actor: `tracker-${ordinal}`,
    kind: kinds[ordinal === 0 ? 0 : choose('style', ordinal, kinds.length)]!,
    ...chooseCompression(choose, ordinal),
  }))
}

/** The reader's first operation is half-way and its last is at the end. Those in between continue reading. */
function reading(choose: Choose, ordinal: number, readings: number, spanMs: number): Draft {
  const middleMs = spanMs >> 1
  const isFirst = ordinal === 0
  const isLast = ordinal === readings - 1
  return {
    atMs: isFirst ? middleMs : isLast ? spanMs : middleMs + choose('reading-when', ordinal, spanMs - middleMs),
    actor: 'reader',
    kind: isFirst || isLast ? 'replay' : 'read-on',
    topic: '',
    partition: 0,
    count: 1 + choose('polls', ordinal, pollsMax),
  }
}

/** Creates a topic in the first half of the run, and sends to it afterwards. */
function creation(choose: Choose, ordinal: number, spanMs: number, trackers: readonly Tracker[]): readonly Draft[] {
  const atMs = choose('creation-when', ordinal, spanMs >> 1)
  const topic = `campaign-${ordinal}-kind-${choose('creation-kind', ordinal, 2 * topicKinds.length)}`
  const count = 1 + choose('creation-partitions', ordinal, 3)
  const drafts: Draft[] = [{ ...admin, atMs, kind: 'create-topic', topic, count }]
  const uses = 1 + choose('uses', ordinal, 3)
  for (let use = 0; use < uses; use++) {
    // Above the ordinals of the other bursts.
    const drawn = 1_000_000 + ordinal * 10 + use
    const when = atMs + 1 + choose('when', drawn, spanMs - atMs)
    const tracker = trackers[choose('who', drawn, trackers.length)]!
    drafts.push(burst(choose, drawn, tracker, { atMs: when, topic, partition: choose('where', drawn, count) }))
  }
  return drafts
}

function burst(
  choose: Choose,
  ordinal: number,
  tracker: Tracker,
  place: { readonly atMs: number; readonly topic: string; readonly partition: number },
): Draft {
  return { ...place, ...tracker, count: 1 + choose('count', ordinal, burstMax) }
}

/**
 * The settings of a topic that is created during the run. Its name ends with the number of their kind. Higher numbers
 * repeat the kinds with LogAppendTime. The operation's own settings override them.
 */
export function settingsOfCreated({ topic, settings }: PlannedOperation): Readonly<Record<string, string>> {
  const kind = Number(/-(\d+)$/.exec(topic)?.[1] ?? 0)
  return {
    ...topicKinds[kind % topicKinds.length]!,
    ...(kind >= topicKinds.length && { [timestampTypeSetting]: 'LogAppendTime' }),
    ...withoutNulls(settings),
  }
}
