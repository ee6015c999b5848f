/**
 * Grades students in worker threads. A single student is graded in this thread, and so is everyone if samsa runs from
 * its sources.
 */

import { availableParallelism } from 'node:os'
import { Piscina } from 'piscina'
import { tuneEngineForRuns } from '../../../campaign/engine-flags.ts'
import type { TaskGrade } from '../../grading/student-grades.ts'
import { type GradingTask, gradeOne } from './grading-worker.ts'

/** Returns the grades of each student, in the order of `tasks`. */
export async function gradeAll(tasks: readonly GradingTask[]): Promise<readonly (readonly TaskGrade[])[]> {
  tuneEngineForRuns()
  if (tasks.length <= 1 || !import.meta.url.endsWith('.js')) {
    const grades: (readonly TaskGrade[])[] = []
    for (const task of tasks) grades.push(await gradeOne(task))
    return grades
  }
  const filename = new URL('./grading-worker.js', import.meta.url).href
  const pool = new Piscina({ filename, maxThreads: Math.min(tasks.length, availableParallelism()) })
  try {
    return await Promise.all(tasks.map((task) => pool.run(task, { name: 'gradeOne' }) as Promise<readonly TaskGrade[]>))
  } finally {
    await pool.destroy()
  }
}
