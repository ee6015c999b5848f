/**
 * Generates the plan of *stream processing*. Actors: `source-0` …, which send events, and `counter-0` …, which run a
 * processor.
 */

import { type Draft, numbered } from '../choices/operation-order.ts'
import { rushOf } from '../choices/rushes.ts'
import type { MemberProfile } from '../history/operation.ts'
import type { Workload } from '../workload.ts'

export const INPUT = 'ad-clicks'
const OUTPUT = 'click-windows'
/** If a plan has this topic instead of `OUTPUT`, all its processors run with `exactlyOnce`. */
export const EXACT_OUTPUT = 'click-windows-exact'
export const GROUP = 'click-counter'

/** The output topic among these names. Shrinking may remove every processor, and with them that topic. */
export function outputIn(topics: readonly string[]): string | undefined {
  return [EXACT_OUTPUT, OUTPUT].find((name) => topics.includes(name))
}

/** Generates the topics and about `size` operations. */
export const planStreamProcessing: Workload['generate'] = (choose, size) => {
  const partitions = 1 + choose('partitions', 0, 3)
  const spanMs = 3000 + choose('span', 0, 7001)
  const member: MemberProfile = {
    group: GROUP,
    commits: 'after',
    sessionMs: 1000 + 500 * choose('session', 0, 3),
    pollMs: 20_000,
    ...(choose('protocol', 0, 2) === 0
      ? { assignor: 'cooperative-sticky' }
      : { protocol: 'consumer', assignor: 'uniform' }),
  }
  const output = choose('exactly once', 0, 2) === 0 ? OUTPUT : EXACT_OUTPUT
  const drafts: Draft[] = []
  for (let counter = choose('counters', 0, 3); counter >= 0; counter--) {
    const who = { actor: `counter-${counter}`, topic: output, partition: 0, count: 1, member }
    const endMs = choose('end', counter, spanMs)
    drafts.push(
      { ...who, atMs: 0, kind: 'start' },
      { ...who, atMs: endMs, kind: choose('how', counter, 2) === 0 ? 'crash' : 'stop' },
      { ...who, atMs: Math.min(spanMs, endMs + choose('down', counter, 2000)), kind: 'start' },
      { ...who, atMs: spanMs, kind: 'stop' },
    )
  }
  for (let ordinal = Math.max(size >> 1, size - drafts.length) - 1; ordinal >= 0; ordinal--) {
    const { lead, afterMs } = rushOf(choose, ordinal)
    drafts.push({
      atMs: choose('when', lead, spanMs) + afterMs,
      actor: `source-${choose('who', ordinal, 2)}`,
      kind: 'send',
      topic: INPUT,
      partition: choose('where', lead, partitions),
      count: 1 + choose('count', ordinal, 5),
    })
  }
  const topics = [
    { name: INPUT, partitions, settings: { 'retention.ms': '-1' } },
    // A batch of windows can be larger than the tiny default segments of some plans.
    { name: output, partitions, settings: { 'retention.ms': '-1', 'segment.bytes': '1048576' } },
  ]
  return { topics, operations: numbered(drafts) }
}
