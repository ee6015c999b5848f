/** Grades students in worker threads. */

import { inThreads } from '../../../campaign/workers/in-threads.ts'
import type { TaskGrade } from '../../grading/student-grades.ts'
import { type GradingTask, gradeOne } from './grading-worker.ts'

/** Returns the grades of each student, in the order of `tasks`. */
export function gradeAll(
  tasks: readonly GradingTask[],
  onGraded: () => void,
): Promise<readonly (readonly TaskGrade[])[]> {
  const module = new URL('./grading-worker.js', import.meta.url)
  return Array.fromAsync(inThreads(tasks, { module, name: 'gradeOne', run: gradeOne }), (grades) => {
    onGraded()
    return grades
  })
}
