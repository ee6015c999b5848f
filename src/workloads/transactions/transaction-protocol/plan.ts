/**
 * Generates the plan of the workload *transaction protocol*.
 *
 * Actors: `producer-0` to `producer-3`. Each changes to a new transactional id now and then, which partitions do not know yet, and
 * returns to earlier ones, which they may have forgotten. `producer-3` is a second instance for the ids of the others.
 */

import { type Draft, numbered } from '../../choices/operation-order.ts'
import type { Choose, PlannedTransaction, WorkloadPlan } from '../../workload.ts'
import { behaviours } from './behaviours.ts'

const TOPIC = 'ledger'
const OWNERS = 3
const IDS_PER_OWNER = 3
/** One in this many operations belongs to the second instance, and one in this many returns to an earlier id. */
const STRAYS_ONE_IN = 16
/** After one in this many operations, the producer continues without a pause. */
const CONTINUES_ONE_IN = 5

/** These have the most variants. */
const commonKinds = [
  'pipeline',
  'repeat-markers',
  'repeat-markers',
  'repeat-requests',
  'commit-offsets',
  'commit-offsets',
  'end-early',
]
const firstKinds = ['skip-batch', 'write-unadded', 'write-unadded', 'end-early'] as const
const ends = ['commit', 'commit', 'commit', 'commit', 'commit', 'abort', 'abort', 'abort', 'abandon'] as const
const pausesMs = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 10, 10, 10, 50, 50, 150, 700] as const

/** Generates the topic and over twice `size` operations, which are cheap. A plan favours some kinds of operation, and has all the others. */
export function planTransactionProtocol(choose: Choose, size: number): WorkloadPlan {
  const pick = <T>(purpose: string, ordinal: number, items: readonly T[]): T =>
    items[choose(purpose, ordinal, items.length)]!
  const partitions = pick('partitions', 0, [2, 3, 4])
  const spanMs = 7000 + choose('span', 0, 4001)
  const kinds = [...Object.keys(behaviours), ...commonKinds].flatMap((kind, ordinal) =>
    Array<string>(pick('weight', ordinal, [1, 1, 2])).fill(kind),
  )
  const drafts = Array.from({ length: 2 * size }, (_, ordinal): Draft => {
    const atMs = choose('when', ordinal, spanMs)
    const owner = choose('owner', ordinal, OWNERS)
    const latest = Math.floor((atMs * IDS_PER_OWNER) / spanMs)
    const generation = choose('returns', ordinal, STRAYS_ONE_IN) === 0 ? choose('id', ordinal, latest + 1) : latest
    const id = generation * OWNERS + owner
    const transaction: PlannedTransaction = {
      transactionalId: `ledger-writer-${id}`,
      ...(choose('protocol', id, 2) === 0 && { protocol: 'old' }),
      timeoutMs: pick('timeout', id, [500, 1500, 3000]),
      pauseMs: pick('pause', ordinal, pausesMs),
      end: pick('end', ordinal, ends),
    }
    return {
      atMs,
      kind: pick('kind', ordinal, kinds),
      topic: TOPIC,
      transaction,
      actor: `producer-${choose('strays', ordinal, STRAYS_ONE_IN) === 0 ? OWNERS : owner}`,
      partition: choose('where', ordinal, partitions),
      count: pick('count', ordinal, [1, 1, 2]),
    }
  })
  const continuations = drafts
    .filter((_, ordinal) => choose('continues', ordinal, CONTINUES_ONE_IN) === 0)
    .map((draft) => ({ ...draft, kind: 'back-to-back' }))
  // Only the first batches of a producer id meet a leader that does not know it.
  const used = new Set<string | undefined>()
  const operations = numbered([...drafts, ...continuations]).map((operation) => {
    const id = operation.transaction?.transactionalId
    const kind = used.has(id) ? operation.kind : pick('first-kind', operation.id, firstKinds)
    used.add(id)
    return { ...operation, kind }
  })
  return { topics: [{ name: TOPIC, partitions, settings: {} }], operations }
}
