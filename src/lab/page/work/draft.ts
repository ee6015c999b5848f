/** A student's work on one task: its script, with the history for undo, and where the cursor was. */

import type { Interventions } from '../../script/act.ts'

const UNDO_STEPS_MAX = 100

export class Draft {
  /** The most recent prediction. */
  answer: number | undefined
  /** The cursor when the student left the task. */
  atMs: number | undefined
  #done: Interventions
  readonly #past: Interventions[] = []
  readonly #future: Interventions[] = []

  constructor(done: Interventions, answer?: number) {
    this.#done = done
    this.answer = answer
  }

  get done(): Interventions {
    return this.#done
  }

  get canUndo(): boolean {
    return this.#past.length > 0
  }

  get canRedo(): boolean {
    return this.#future.length > 0
  }

  /** An equal script adds no step to the history. */
  change(done: Interventions): void {
    if (JSON.stringify(done) !== JSON.stringify(this.#done)) {
      if (this.#past.push(this.#done) > UNDO_STEPS_MAX) this.#past.shift()
      this.#future.length = 0
    }
    this.#done = done
  }

  undo(): void {
    this.#move(this.#past, this.#future)
  }

  redo(): void {
    this.#move(this.#future, this.#past)
  }

  #move(from: Interventions[], to: Interventions[]): void {
    const done = from.pop()
    if (done === undefined) return
    to.push(this.#done)
    this.#done = done
  }
}
