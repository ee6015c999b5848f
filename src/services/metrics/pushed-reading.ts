/** Reads the metrics that clients have pushed (KIP-714). Any client can send any bytes, and none may spoil a scrape. */

import type { Push } from '../../broker/telemetry/client-metrics.ts'
import { labelText } from './family.ts'
import { type Point, pointsOf } from './otlp.ts'
import type { Pace } from './pace.ts'

/** Limits on the characters of labels, for one client and for all. Further points are left out. */
const CLIENT_LENGTH_MAX = 2_000_000
const TOTAL_LENGTH_MAX = 20_000_000
/** What each step of decoding counts towards these limits. */
const STEP_LENGTH = 20

/** The values by their labels. */
export async function readPushed(pushes: readonly Push[], pace: Pace): Promise<ReadonlyMap<string, number>> {
  const values = new Map<string, number>()
  let length = 0
  for (const push of pushes) {
    if (pace.isDue) await pace.pause()
    const lengthMax = Math.min(length + CLIENT_LENGTH_MAX, TOTAL_LENGTH_MAX)
    for (const point of pointsOf(push.metrics)) {
      if (length >= lengthMax) break
      if (pace.isDue) await pace.pause()
      length += STEP_LENGTH
      if (point === undefined) continue
      const labels = labelsOf(push, point)
      // A long client id is shortened, but costs its whole length in work.
      length += labels.length + push.clientId.length
      if (Number.isFinite(point.value)) values.set(labels, point.value)
    }
  }
  return values
}

/** Prometheus takes labels that differ only in their order, or by an empty value, for the same series. */
function labelsOf({ clientId, instanceId }: Push, { name, attributes }: Point): string {
  const own = { name, client_id: clientId, client_instance_id: instanceId }
  const others = attributes
    .map(([key, value]) => [key.replace(/\W/g, '_'), value] as const)
    .filter(([key, value]) => /^[a-z]/i.test(key) && value !== '' && !Object.hasOwn(own, key))
  return labelText({ ...own, ...Object.fromEntries(others.sort()) })
}
