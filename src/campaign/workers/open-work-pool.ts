/** Chooses where a campaign runs, depending on whether the package is built or runs from source. */

import type { RunResult } from '../../sim/run/verdict.ts'
import { tuneEngineForRuns } from '../engine-flags.ts'
import { resultWithoutRun } from '../outcome.ts'
import { brokerSubject } from '../real-simulator.ts'
import type { Simulator, Subject } from '../simulator.ts'
import { EndlessLoop } from './endless-loop.ts'
import { poolInThisThread, taskLimits, type WorkPool, workerPool } from './work-pool.ts'

/** Returns worker threads for the built package, and the current thread when running from source. */
export function openWorkPool(
  jobs: number,
  { simulator, worker, ownFrames } = brokerSubject,
): WorkPool & AsyncDisposable {
  const isBuilt = import.meta.url.endsWith('.js')
  if (isBuilt) tuneEngineForRuns()
  const pool = isBuilt ? workerPool(jobs, worker, taskLimits, ownFrames) : poolInThisThread(simulator())
  return { ...pool, [Symbol.asyncDispose]: pool.close }
}

/**
 * Calls `work` with a simulator that runs plans in a worker, so that an endless loop ends as a violation. Under a
 * debugger the plans run in this thread, where breakpoints work.
 */
export async function withWatchedSimulator<Result>(
  subject: Subject,
  work: (simulator: Simulator) => Promise<Result>,
): Promise<Result> {
  const isDebugged = process.features.inspector && (await import('node:inspector')).url() !== undefined
  if (isDebugged) return work(subject.simulator())
  await using pool = openWorkPool(1, subject)
  return await work(simulatorIn(pool, subject))
}

export function simulatorIn(pool: WorkPool, subject = brokerSubject): Simulator {
  const run: Simulator['run'] = (plan, options) =>
    pool.run({ plan, options }).catch((error: unknown): RunResult => {
      if (!(error instanceof EndlessLoop)) throw error
      return resultWithoutRun(error.violation)
    })
  return { ...subject.simulator(), run }
}
