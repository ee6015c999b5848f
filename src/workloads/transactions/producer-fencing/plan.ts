/**
 * Generates the plan of the workload *producer fencing*.
 *
 * Actors: `instance-0` and `instance-1` (with the same transactional id, and possibly different protocols), and
 * `reader`. The instances take turns. The turns overlap, so that takeovers meet transactions in every state.
 */

import { chooseCompression } from '../../choices/compression-choices.ts'
import { type Draft, numbered } from '../../choices/operation-order.ts'
import { chooseTopics } from '../../choices/topic-choices.ts'
import type { Choose, WorkloadPlan } from '../../workload.ts'
import { chooseProducer, chooseTails, chooseTransaction } from '../transaction-choices.ts'

/** The most records in one transaction. */
const RECORDS_MAX = 6
/** One in this many operations is a restart, and one in this many belongs to the instance whose turn it is not. */
const RESTARTS_ONE_IN = 8
const STRAYS_ONE_IN = 6

/** Generates the topics and about `size` operations. */
export function planProducerFencing(choose: Choose, size: number): WorkloadPlan {
  const topics = chooseTopics(choose, ['journal'], 3)
  const spanMs = 4000 + choose('span', 0, 12_001)
  const turnMs = 500 + choose('turn', 0, 2500)
  const drafts: Draft[] = [...chooseTails(choose, size >> 2, spanMs)]
  for (let ordinal = 0; drafts.length < size; ordinal++) {
    const atMs = choose('when', ordinal, spanMs)
    const instance = (Math.floor(atMs / turnMs) + Number(choose('strays', ordinal, STRAYS_ONE_IN) === 0)) % 2
    drafts.push({
      atMs,
      actor: `instance-${instance}`,
      kind: choose('restarts', ordinal, RESTARTS_ONE_IN) === 0 ? 'restart' : 'write',
      topic: topics[0]!.name,
      partition: choose('where', ordinal, topics[0]!.partitions),
      count: 1 + choose('count', ordinal, RECORDS_MAX),
      ...chooseCompression(choose, instance),
      transaction: chooseTransaction(choose, ordinal, chooseProducer(choose, instance, 'journal-writer')),
    })
  }
  return { topics, operations: numbered(drafts) }
}
