/**
 * Generates the plan of the workload *bank transfers*.
 *
 * Actors: `teller-0` … (each with its own transactional id), `writer` (sends without transactions) and `reader`. A
 * teller often starts its next transaction at once, while requests of the previous one may still be in flight.
 */

import { chooseCompression } from '../../choices/compression-choices.ts'
import { type Draft, numbered } from '../../choices/operation-order.ts'
import { rushOf } from '../../choices/rushes.ts'
import { chooseTopics } from '../../choices/topic-choices.ts'
import type { Choose, WorkloadPlan } from '../../workload.ts'
import { choosePlainSends, chooseProducer, chooseTails, chooseTransaction } from '../transaction-choices.ts'

/** The most transfers in one transaction. */
const TRANSFERS_MAX = 3

/** Generates the topics and about `size` operations. */
export function planBankTransfers(choose: Choose, size: number): WorkloadPlan {
  const topics = chooseTopics(choose, ['checking', 'savings'], 2)
  const spanMs = 4000 + choose('span', 0, 12_001)
  const drafts: Draft[] = [
    ...chooseTails(choose, size >> 2, spanMs),
    ...choosePlainSends(choose, choose('plain-sends', 0, 2) * (size >> 3), spanMs, topics),
  ]
  const tellers = 1 + choose('tellers', 0, 3)
  for (let ordinal = 0; drafts.length < size; ordinal++) {
    const { lead, afterMs } = rushOf(choose, ordinal)
    const teller = choose('who', lead, tellers)
    const actor = `teller-${teller}`
    drafts.push({
      atMs: Math.min(spanMs, choose('when', lead, spanMs) + afterMs),
      actor,
      kind: 'transfer',
      topic: '',
      partition: 0,
      count: 1 + choose('count', ordinal, TRANSFERS_MAX),
      ...chooseCompression(choose, teller),
      transaction: chooseTransaction(choose, ordinal, chooseProducer(choose, teller, actor)),
    })
  }
  return { topics, operations: numbered(drafts) }
}
