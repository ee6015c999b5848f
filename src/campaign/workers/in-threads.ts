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

/** Yields the results in the order of `tasks`. */
export async function* inThreads<Task, Result>(
  tasks: readonly Task[],
  { module, name, run }: ThreadWork<Task, Result>,
): AsyncGenerator<Result, void> {
  tuneEngineForRuns()
  if (tasks.length <= 1 || !import.meta.url.endsWith('.js')) {
    for (const task of tasks) {
      yield await run(task)
      // A task may never wait, so timers and signals would have no turn.
      await setImmediate()
    }
    return
  }
  const threads = Math.min(tasks.length, availableParallelism(), THREADS_MAX)
  const pool = new Piscina({ filename: module.href, minThreads: threads, maxThreads: threads })
  const results = tasks.map((task): Promise<Result> => pool.run(task, { name }))
  // A task may fail before its turn, and those that are left fail when the pool is destroyed.
  void Promise.allSettled(results)
  try {
    yield* results
  } finally {
    await pool.destroy()
  }
}
