/**
 * The best attempt of each student at each task, so that all of them can be handed in together. They are kept in the browser's
 * storage; where there is none, as with some browsers for pages from files, they last as long as the page.
 */

import type { Lesson } from '../../lessons/lesson.ts'
import { lessons } from '../../lessons/table.ts'
import { seedOf } from '../../sharing/student.ts'

export interface KeptAttempt {
  readonly isSolved: boolean
  /** Its address, without the `#`. */
  readonly line: string
}

/** Whose attempt, and at what. */
export interface TriedTask {
  readonly student: string
  readonly lesson: Lesson
  readonly taskId: string
}

const SOLVED = 'solved '
const TRIED = 'tried '

export class KeptAttempts {
  readonly #here = new Map<string, KeptAttempt>()

  /** A solution stays; anything else gives way to what was tried last. */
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

  /** Of one student, in the order of lessons and tasks. */
  of(student: string): readonly KeptAttempt[] {
    return lessons.flatMap((lesson) => {
      return lesson.tasks.flatMap(({ id }) => this.#best({ student, lesson, taskId: id }) ?? [])
    })
  }

  /** Another window may have solved what was only tried here. */
  #best(tried: TriedTask): KeptAttempt | undefined {
    const here = this.#here.get(keyOf(tried))
    return here?.isSolved ? here : (storedAt(keyOf(tried)) ?? here)
  }
}

/** The same for every way to write a name, as the seed is. */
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
