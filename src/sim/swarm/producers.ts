/** Draws the options that all producers of a plan share. */

import type { PlannedTopic } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import type { PlannedProducers } from '../plan/plan.ts'

/**
 * Sequence numbers may start so high that they soon wrap. Producers may time out and continue with a new epoch while
 * requests of the old one are in flight (KIP-360). Their batches may be too large for the topics, and must then be split.
 */
export function drawProducers(choose: Chooser): PlannedProducers {
  return {
    ...(choose.oneIn('wraps', 4) ? { firstSequence: 2 ** 31 - choose.upTo('sequences-left', 64) } : {}),
    ...(choose.oneIn('impatient', 4) ? { deliveryTimeoutMs: choose.pick('timeout', [150, 250, 400, 1000]) } : {}),
    ...(choose.oneIn('never-blocks', 6) ? { maxBlockMs: choose.pick('block', [300, 1000]) } : {}),
    ...(choose.oneIn('large-batches', 8) ? { batchBytes: 8192 } : {}),
  }
}

/** Limits the topic's batches to a little more than the largest record of a workload. */
export function withSmallBatches(topic: PlannedTopic): PlannedTopic {
  return { ...topic, settings: { ...topic.settings, 'max.message.bytes': '2400' } }
}
