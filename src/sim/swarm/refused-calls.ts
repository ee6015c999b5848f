/** Draws a client whose requests get the errors that Kafka returns for them (`workloads/inspector/clients`). */

import type { clientCalls } from '../../workloads/inspector/clients/table.ts'
import type { Chooser } from '../draws/chooser.ts'
import { nodesIn } from '../plan/topology.ts'
import { type Draft, membersOf, shareOperationsOf, transactionsOf } from './draft.ts'

type Use = keyof typeof clientCalls

/** It starts at once, so that short runs have it. Its topic takes fewer events on a single broker. */
export function drawRefusedCalls(choose: Chooser, draft: Draft) {
  if (!draft.workload.writesRecords && draft.nodes.length > 1) return []
  if (nodesIn(draft, 'broker').length > 1 && !choose.oneIn('in-cluster', 2)) return []
  const [api] = choose.weighted('use', usesIn(draft), ([, weight]) => weight)
  return [{ actor: 'client-inspector', atMs: 0, request: { api, variant: choose.between('variant', 0, 999_999) } }]
}

/** Groups and transactions need the settings that only some plans have. Those uses have more weight, because they are rarer. */
function usesIn(draft: Draft): readonly (readonly [Use, weight: number])[] {
  const hasTransactions = transactionsOf(draft).length > 0
  const uses: readonly (readonly [Use, number])[] = [
    ['scratch-records-refused', 1],
    ['scratch-group-refused', membersOf(draft).length > 0 ? 3 : 0],
    ['scratch-queue-refused', shareOperationsOf(draft).length > 0 ? 3 : 0],
    ['scratch-transactions-refused', hasTransactions ? 3 : 0],
    ['scratch-offsets-refused', hasTransactions && 'offsets.topic.num.partitions' in draft.settings ? 3 : 0],
  ]
  return uses.filter(([, weight]) => weight > 0)
}
