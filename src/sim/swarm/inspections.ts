/** Draws the operations of the inspector (`workloads/inspector`), which calls the APIs that workloads do not need. */

import { inspectedApis, REQUEST_KIND } from '../../workloads/inspector/inspector.ts'
import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import type { Draft } from './draft.ts'

/** The APIs whose responses depend on the most state. The others have the weight 1. */
const weights: Readonly<Record<string, number>> = {
  ListOffsets: 6,
  Fetch: 5,
  CreateTopics: 6,
  IncrementalAlterConfigs: 5,
  CreatePartitions: 3,
  Produce: 3,
  EndTxn: 5,
  AlterConfigs: 2,
  DeleteTopics: 2,
  DescribeConfigs: 2,
  DescribeProducers: 2,
  OffsetForLeaderEpoch: 5,
}

/** The operations, numbered after those of the draft. One plan in four has none, so that clusters are also seen idle. */
export function drawInspections(choose: Chooser, { operations, workload, lastMs }: Draft): readonly PlannedOperation[] {
  if (operations.length === 0 || choose.oneIn('none', 4)) return []
  // If a workload writes no records, brokers may be lost together with the only replica of a partition.
  const allowed = inspectedApis.filter((api) => workload.writesRecords || (api !== 'Produce' && api !== 'EndTxn'))
  const drawn = choose.several('count', 15, 45, (each) => ({
    atMs: each.between('when', 0, lastMs),
    request: {
      api: each.weighted('api', allowed, (api) => weights[api] ?? 1),
      variant: each.between('variant', 0, 999_999),
    },
  }))
  const firstId = Math.max(...operations.map(({ id }) => id)) + 1
  const common = { actor: 'inspector', kind: REQUEST_KIND, topic: '', partition: 0, count: 1 }
  return drawn
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, request }, index) => ({ id: firstId + index, atMs, ...common, request }))
}
