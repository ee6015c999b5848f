/**
 * Generates the plan of the workload *topic administration*.
 *
 * Actors: `admin-0` … (2–4). They all use the same few names, so that two of them make the same change at once, and
 * deleted topics are created again.
 */

import { type Draft, numbered } from '../choices/operation-order.ts'
import type { Choose, WorkloadPlan } from '../workload.ts'

/** The settings that are changed. An operation's `partition` is the index into this list. */
export const changedSettings = ['retention.ms', 'retention.bytes', 'max.message.bytes'] as const

/** The settings of new topics. An operation's `partition` is the index into this list. */
export const settingsAtFirst: readonly Readonly<Record<string, string>>[] = [
  {},
  { 'retention.ms': '86400000' },
  { 'max.message.bytes': '2000000', 'retention.bytes': '900000' },
]

const partitionsMax = 4

/** Generates about `size` operations. */
export function planAdministration(choose: Choose, size: number): WorkloadPlan {
  const spanMs = 2000 + choose('span', 0, 18_001)
  const admins = 2 + choose('admins', 0, 3)
  const kinds = kindsOf(choose)
  // With few names, many topics are deleted or created twice. With many names, most are created once.
  const names = [4, size >> 1, size][choose('names', 0, 3)]!
  const topics = Array.from({ length: choose('topics', 0, 3) }, (_, ordinal) => ({
    name: nameOf(ordinal),
    partitions: 1 + choose('partitions', ordinal, partitionsMax),
    settings: {},
  }))
  const drafts = Array.from({ length: size }, (_, ordinal): Draft => {
    const kind = kinds[choose('kind', ordinal, kinds.length)]!
    return {
      atMs: choose('when', ordinal, spanMs),
      actor: `admin-${choose('who', ordinal, admins)}`,
      kind,
      topic: kind === 'list-topics' ? '' : nameOf(choose('name', ordinal, names)),
      partition: drawSettings(choose, ordinal, kind),
      count: kind === 'create-topic' ? 1 + choose('partitions-of', ordinal, partitionsMax) : 1,
    }
  })
  return { topics, operations: numbered(drafts) }
}

/** Chooses the settings of an operation that has any. */
function drawSettings(choose: Choose, ordinal: number, kind: string): number {
  if (kind === 'set-config') return choose('setting', ordinal, changedSettings.length)
  return kind === 'create-topic' ? choose('settings-at-first', ordinal, settingsAtFirst.length) : 0
}

function nameOf(number: number): string {
  return `topic-${number}`
}

/** Most operations are creations. Each plan has its own mix of the others. */
function kindsOf(choose: Choose): readonly string[] {
  const kinds = ['create-topic', 'create-topic', 'create-topic', 'list-topics']
  if (choose('deletes', 0, 3) > 0) kinds.push('delete-topic')
  if (choose('configs', 0, 3) > 0) kinds.push('set-config', 'set-config')
  return kinds
}
