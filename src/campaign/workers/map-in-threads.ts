/** Runs a list of tasks that simulate, on all cores. A single task runs in this thread, and so do all if samsa runs from its sources. */

import { availableParallelism } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import { Piscina } from 'piscina'
import { tuneEngineForRuns } from '../engine-flags.ts'

/** Each thread needs about 200 MB, and compiles the broker for itself. */
const THREADS_MAX = 8

export interface ThreadWork<Task, Result> {
  /** The built module that exports `run` under `name`. */
  readonly module: URL
  readonly name: string
  readonly run: (task: Task) => Promise<Result>
}

/** The results are in the order of `tasks`. `onProgress` gets the number of finished tasks. */
export async function mapInThreads<Task, Result>(
  tasks: readonly Task[],
  { module, name, run }: ThreadWork<Task, Result>,
  onProgress?: (done: number) => void,
): Promise<readonly Result[]> {
  tuneEngineForRuns()
  let done = 0
  const counted = (result: Result): Result => {
    done++
    onProgress?.(done)
    return result
  }
  if (tasks.length <= 1 || !import.meta.url.endsWith('.js')) {
    const results: Result[] = []
    for (const task of tasks) {
      results.push(counted(await run(task)))
      // A task may never wait, so timers and signals would have no turn.
      await setImmediate()
    }
    return results
  }
  const threads = Math.min(tasks.length, availableParallelism(), THREADS_MAX)
  const pool = new Piscina({ filename: module.href, minThreads: threads, maxThreads: threads })
  try {
    return await Promise.all(tasks.map((task) => pool.run(task, { name }).then(counted)))
  } finally {
    await pool.destroy()
  }
}
