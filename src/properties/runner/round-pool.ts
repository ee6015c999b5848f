/** Where rounds run: in worker threads for the built package, and in the current thread when running from source. */

import { hashOfModules } from '../../campaign/build-id.ts'
import { tuneEngineForRuns } from '../../campaign/engine-flags.ts'
import { realSimulator } from '../../campaign/real-simulator.ts'
import { taskLimits, watchedWorkers } from '../../campaign/workers/work-pool.ts'
import type { Tally } from './result.ts'
import { type RoundTask, runRound } from './round.ts'

export interface RoundPool {
  /** How many rounds run in parallel. The caller starts no more at a time. */
  readonly jobs: number
  /** Rejects if the worker dies, and with an `EndlessLoop` if a case never ends. */
  runRound(task: RoundTask): Promise<Tally>
  close(): Promise<void>
}

const isBuilt = import.meta.url.endsWith('.js')
const WORKER = new URL(`./worker.${isBuilt ? 'js' : 'ts'}`, import.meta.url)

export function openRoundPool(jobs: number): RoundPool {
  if (!isBuilt) {
    const simulator = realSimulator()
    return { jobs: 1, runRound: (task) => runRound(task, simulator), close: async () => undefined }
  }
  tuneEngineForRuns()
  return roundPoolOf(jobs, WORKER)
}

/** `worker` is a module with the export of `worker.ts`. */
export function roundPoolOf(jobs: number, worker: URL, limits = taskLimits): RoundPool {
  const { run, close } = watchedWorkers(jobs, worker, limits)
  return { jobs, runRound: (task) => run('runRound', task, task.shrinks ? limits.huntMs : limits.batchMs), close }
}

/** Returns 16 hexadecimal digits that change with any module of the properties, or of the code that they check. */
export function propertiesBuildId(): string {
  return hashOfModules(WORKER)
}
