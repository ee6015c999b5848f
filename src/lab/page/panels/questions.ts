/** The questions of the lesson's predictions. Each needs simulation runs, so it is computed once for a scene. */

import { questionRuns } from '../../running/question-runs.ts'
import type { Scene } from '../../scenes/scene.ts'
import type { Question } from '../../tasks/task.ts'
import type { Lab } from '../lab.ts'

export class Questions {
  readonly #lab: Lab
  readonly #onChanged: () => void
  /** By task id. */
  readonly #ofScene = new WeakMap<Scene, Map<string, Question>>()

  constructor(lab: Lab, onChanged: () => void) {
    this.#lab = lab
    this.#onChanged = onChanged
  }

  /** Undefined until the question has been computed. */
  of(taskId = this.#lab.display.taskId): Question | undefined {
    return this.#ofScene.get(this.#lab.scene)?.get(taskId ?? '')
  }

  /** Starts only when the shown run is complete, so that it does not delay the first picture. */
  async compute(): Promise<void> {
    const { scene, lesson, host, branches } = this.#lab
    if (branches.complete === undefined || this.#ofScene.has(scene)) return
    const questions = new Map<string, Question>()
    this.#ofScene.set(scene, questions)
    const { done, run } = branches.complete
    const runs = questionRuns(scene, host, done.acts.length + done.switches.length === 0 ? run : undefined)
    for (const task of lesson.tasks.filter((each) => each.kind === 'prediction')) {
      questions.set(task.id, await task.ask(runs))
      this.#onChanged()
    }
  }
}
