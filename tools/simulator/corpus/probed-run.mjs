/** The worker that runs a default seed on a build with probes. It is JavaScript, so that the thread needs no loader. */

import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { workerData } from 'piscina'

const { build, counters } = workerData
const load = (path) => import(pathToFileURL(join(build, path)).href)

// The counters must exist before a module with probes is loaded.
const counts = new Int32Array(counters)
globalThis.probeCounts = counts
const { realSimulator } = await load('campaign/real-simulator.js')
const { withShortStacks } = await load('campaign/short-stacks.js')
const { featurePairs, pairCounter } = await load('sim/run/used-features.js')
const simulator = withShortStacks(realSimulator())

/** Resolves with a `ProbedRun`. */
export async function run(seed) {
  const plan = simulator.plan(seed, null)
  counts.fill(0)
  const { events, violations, coverage } = await simulator.run(plan)
  const met = featurePairs.map((pair) => coverage.get(pairCounter(pair)) ?? 0)
  counts.set(met, counters - met.length)
  return {
    seed,
    events,
    hits: counts.reduce((sum, count) => sum + count, 0),
    magnitudes: Uint8Array.from(counts, (count) => 32 - Math.clz32(count)),
    violation: violations.length === 0 ? null : `${violations[0].invariant}: ${violations[0].message}`,
  }
}
