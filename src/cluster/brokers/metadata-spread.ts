/** A change of the metadata reaches the brokers one by one, and a client may ask any of them. */

import { WAIT_MS } from '../checked-fields.ts'
import { becomesTrue } from '../polling.ts'
import type { ClusterBroker } from './cluster-broker.ts'

/** Waits until each broker knows what any of them knows now, unless it is down or paused. Returns one that has stayed behind. */
export async function awaitMetadata(
  brokers: readonly ClusterBroker[],
  waitMs = WAIT_MS,
): Promise<ClusterBroker | undefined> {
  const newest = Math.max(...brokers.map(({ image }) => image?.endOffset ?? 0))
  const behind = () =>
    brokers.find(({ image, isPaused }) => image !== undefined && !isPaused && image.endOffset < newest)
  await becomesTrue(waitMs, () => behind() === undefined)
  return behind()
}
