/**
 * Keeps each student's best attempt at each task, so that all can be submitted together.
 *
 * Attempts are saved in the browser's storage. If that is unavailable, as in some browsers for pages opened from a
 * file, they last until the page is closed.
 */

import type { Lesson } from '../../lessons/lesson.ts'
import { lessons } from '../../lessons/table.ts'
import { seedOf } from '../../sharing/student.ts'

export interface KeptAttempt {
  readonly isSolved: boolean
  /** Its address, without the `#`. */
  readonly line: string
}

/** Identifies a student and a task. */
export interface TriedTask {
  readonly student: string
  readonly lesson: Lesson
  readonly taskId: string
}

const SOLVED = 'solved '
const TRIED = 'tried '

export class KeptAttempts {
  readonly #here = new Map<string, KeptAttempt>()

  /** Keeps the attempt in place of the previous one, unless that solved the task. */
  keep(tried: TriedTask, attempt: KeptAttempt): void {
    if (this.#best(tried)?.isSolved) return
    this.#here.set(keyOf(tried), attempt)
    try {
      localStorage.setItem(keyOf(tried), `${attempt.isSolved ? SOLVED : TRIED}${attempt.line}`)
    } catch {
      // There is no storage, or it is full.
    }
  }

  isSolved(tried: TriedTask): boolean {
    return this.#best(tried)?.isSolved ?? false
  }

  /** One student's attempts, in the order of lessons and tasks. */
  of(student: string): readonly KeptAttempt[] {
    return lessons.flatMap((lesson) => {
      return lesson.tasks.flatMap(({ id }) => this.#best({ student, lesson, taskId: id }) ?? [])
    })
  }

  /** A task that was only attempted here may have been solved in another window. */
  #best(tried: TriedTask): KeptAttempt | undefined {
    const here = this.#here.get(keyOf(tried))
    return here?.isSolved ? here : (storedAt(keyOf(tried)) ?? here)
  }
}

/** Like the seed, the key does not depend on how the name is written. */
function keyOf({ student, lesson, taskId }: TriedTask): string {
  return `samsa lab ${seedOf(student)} ${lesson.id} ${taskId}`
}

function storedAt(key: string): KeptAttempt | undefined {
  try {
    const text = localStorage.getItem(key) ?? ''
    const mark = [SOLVED, TRIED].find((each) => text.startsWith(each))
    return mark === undefined ? undefined : { isSolved: mark === SOLVED, line: text.slice(mark.length) }
  } catch {
    return undefined
  }
}
