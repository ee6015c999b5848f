/** Chooses where a campaign runs, depending on whether the package is built or runs from source. */

import { tuneEngineForRuns } from './engine-flags.ts'
import { realSimulator } from './real-simulator.ts'
import { poolInThisThread, type WorkPool, workerPool } from './work-pool.ts'

/** Returns worker threads for the built package, and the current thread when running from source. */
export function openWorkPool(jobs: number): WorkPool {
  const isBuilt = import.meta.url.endsWith('.js')
  if (!isBuilt) return poolInThisThread(realSimulator())
  tuneEngineForRuns()
  return workerPool(jobs, new URL('./worker.js', import.meta.url))
}
