/** Grades submissions, as many at a time as there are cores. Every stage runs, whatever the earlier ones gave. */

import { availableParallelism } from 'node:os'
import type { Language } from '../../lab/bilingual.ts'
import type { Sandbox } from '../../real/processes/isolation/sandbox.ts'
import { Checker } from '../checker/checker.ts'
import type { Assignment, Stage } from '../engine/assignment.ts'
import { notStarted } from '../folder/course-folder.ts'
import type { Submission } from './submissions.ts'

export interface Grading {
  readonly counted: readonly Assignment[]
  readonly seeds: readonly number[]
  readonly language: Language
  readonly sandbox?: Sandbox | undefined
}

export interface StageGrade {
  readonly assignment: Assignment
  readonly stage: Stage
  /** Undefined if no solution was run. */
  readonly points: number | undefined
  /** Empty if it is passed. */
  readonly problem: string
}

export interface Graded extends Submission {
  readonly grades: readonly StageGrade[]
}

/** Returns the grades in the order of the submissions. */
export async function gradeAll(
  submissions: readonly Submission[],
  grading: Grading,
  onGraded: (graded: Graded) => void,
): Promise<readonly Graded[]> {
  const graded: Graded[] = []
  const queue = submissions.entries()
  const work = async (): Promise<void> => {
    for (const [index, submission] of queue) {
      graded[index] = await gradeOne(submission, grading)
      onGraded(graded[index])
    }
  }
  await Promise.all(Array.from({ length: availableParallelism() }, work))
  return graded
}

/** The grades of a student who has handed in nothing. */
export function emptyGrades({ counted, language }: Grading): readonly StageGrade[] {
  return counted.flatMap((assignment) =>
    assignment.stages.map((stage) => ({ assignment, stage, points: undefined, problem: notStarted[language] })),
  )
}

async function gradeOne(submission: Submission, grading: Grading): Promise<Graded> {
  const checker = new Checker(grading.language, grading.sandbox)
  const grades = [...emptyGrades(grading)]
  try {
    for (const [index, { assignment, stage }] of grades.entries()) {
      const { source, note } = submission.works.get(assignment)!
      if (source === undefined) {
        grades[index] = { assignment, stage, points: undefined, problem: note![grading.language] }
        continue
      }
      const { problem } = await checker.run({
        assignment: assignment.name,
        stage: stage.id,
        source,
        seeds: grading.seeds,
        wantsPage: false,
      })
      grades[index] = {
        assignment,
        stage,
        points: problem === undefined ? stage.points : 0,
        problem: String(problem ?? ''),
      }
    }
  } finally {
    await checker.close()
  }
  return { grades, ...submission }
}
