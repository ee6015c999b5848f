/** The current task with its verdict, and all of the lesson's tasks as a worksheet for print. */

import { questionRuns } from '../../running/question-runs.ts'
import type { Scene } from '../../scenes/scene.ts'
import {
  type Challenge,
  judgeAnswer,
  judgeAttempt,
  type Question,
  solvedAtUs,
  type Task,
  type Verdict,
} from '../../tasks/task.ts'
import type { Branch } from '../branches.ts'
import { button, element, elementOf, redraw, write } from '../elements.ts'
import type { Lab } from '../lab.ts'
import type { KeptAttempts } from './kept-attempts.ts'

interface Judged {
  readonly branch: Branch
  readonly task: Challenge
  readonly verdict: Verdict
  readonly solvedUs: number | undefined
  /** An attempt is kept as a solution only once the student has seen it succeed. */
  isKeptAsSolved?: boolean
}

type Outcome = readonly [look: '' | 'solved' | 'wrong', text: string]

export class TaskCard {
  readonly #lab: Lab
  readonly #attempts: KeptAttempts
  readonly #onChanged: () => void
  readonly #field = elementOf<HTMLInputElement>('answer')
  /** The questions whose answers were already simulated, by task id. */
  readonly #questions = new WeakMap<Scene, Map<string, Question>>()
  #judged: Judged | undefined
  /** What the answer field was last filled for. */
  #filledFor = ''

  constructor(lab: Lab, attempts: KeptAttempts, onChanged: () => void) {
    this.#lab = lab
    this.#attempts = attempts
    this.#onChanged = onChanged
    elementOf('show').addEventListener('click', () => this.#show())
    elementOf('prediction').addEventListener('submit', (event) => {
      event.preventDefault()
      this.#check()
    })
  }

  draw(): void {
    const { lesson, display, t } = this.#lab
    void this.#ask()
    const goals = lesson.tasks.map((each) => this.#goalOf(each))
    redraw(elementOf('worksheet'), goals, () => goals.map((goal) => element('li', {}, goal)))
    const task = lesson.tasks.find(({ id }) => id === display.taskId)
    elementOf('task').hidden = task === undefined
    elementOf('prediction').hidden = task?.kind !== 'prediction'
    if (task === undefined) return
    const [look, text] = task.kind === 'challenge' ? this.#ofChallenge(task) : this.#ofPrediction()
    elementOf('task').className = look
    write(
      elementOf('task-kind'),
      task.kind === 'challenge' ? t('Make it happen', '직접 해 보기') : t('Predict', '예측하기'),
    )
    // Keeps a unit on the same line as its number.
    write(elementOf('goal'), this.#goalOf(task).replace(/(?<=\d) (?=m?s\b)/g, '\u00a0'))
    write(elementOf('verdict'), `${{ solved: '✓ ', wrong: '✗ ', '': '' }[look]}${text}`)
    this.#drawTabs()
  }

  #drawTabs(): void {
    const { lesson, student, display, t } = this.#lab
    const tabs = lesson.tasks.map(({ id }, index) => {
      const isSolved = this.#attempts.isSolved({ student, lesson, taskId: id })
      const ariaLabel = `${t('Task', '과제')} ${index + 1}${isSolved ? t(', solved', ', 해결함') : ''}`
      return {
        name: id,
        textContent: isSolved ? '✓' : String(index + 1),
        ariaLabel,
        ariaPressed: String(id === display.taskId),
      }
    })
    redraw(elementOf('tasks'), tabs, () =>
      tabs.map((tab) => button('', () => this.#lab.show({ taskId: tab.name, answer: undefined }), tab)),
    )
  }

  #goalOf(task: Task): string {
    const text = task.kind === 'challenge' ? task.goal : this.#questionOf(task.id)?.text
    return text === undefined
      ? this.#lab.t('The brokers are working out the question …', '브로커들이 문제를 준비하는 중…')
      : this.#lab.say(text)
  }

  #questionOf(taskId = this.#lab.display.taskId): Question | undefined {
    return this.#questions.get(this.#lab.scene)?.get(taskId ?? '')
  }

  #ofChallenge(task: Challenge): Outcome {
    const { branches, player, say, t } = this.#lab
    const branch = branches.complete
    if (branch === undefined) return ['', '…']
    if (this.#judged?.branch !== branch || this.#judged.task !== task) {
      this.#judged = {
        branch,
        task,
        verdict: judgeAttempt({ task, ...branch }),
        solvedUs: solvedAtUs(task, branch.run, branch.done),
      }
    }
    const { verdict, solvedUs, isKeptAsSolved } = this.#judged
    const isSolved = solvedUs !== undefined && solvedUs <= player.atUs
    if (isKeptAsSolved !== isSolved && branch.done.acts.length > 0) {
      this.#judged.isKeptAsSolved = isSolved
      this.#keep(isSolved, solvedUs)
    }
    if (verdict.isSolved && !isSolved) return ['', t('Play on and watch what happens.', '재생을 계속하며 지켜보세요.')]
    return [isSolved ? 'solved' : '', say(verdict.says)]
  }

  #ofPrediction(): Outcome {
    const {
      display: { answer },
      say,
    } = this.#lab
    const question = this.#questionOf()
    const filledFor = `${question?.text.en} ${answer}`
    if (filledFor !== this.#filledFor) this.#field.value = String(answer ?? '')
    this.#filledFor = filledFor
    this.#field.disabled = question === undefined
    elementOf('show').hidden = question === undefined || answer === undefined
    if (question === undefined || answer === undefined) return ['', '']
    const { isSolved, says } = judgeAnswer(question, answer)
    return [isSolved ? 'solved' : 'wrong', say(says)]
  }

  /** Waits for the run that is shown, so that it does not delay the first picture. */
  async #ask(): Promise<void> {
    const { scene, lesson, host, branches } = this.#lab
    if (branches.complete === undefined || this.#questions.has(scene)) return
    const questions = new Map<string, Question>()
    this.#questions.set(scene, questions)
    const { done, run } = branches.complete
    const runs = questionRuns(scene, host, done.acts.length + done.switches.length === 0 ? run : undefined)
    for (const task of lesson.tasks.filter((each) => each.kind === 'prediction')) {
      questions.set(task.id, await task.ask(runs))
      this.#onChanged()
    }
  }

  #check(): void {
    const question = this.#questionOf()
    if (question === undefined) return
    const answer = this.#field.valueAsNumber
    this.#lab.show({ answer })
    this.#keep(judgeAnswer(question, answer).isSolved)
    this.#onChanged()
  }

  #keep(isSolved: boolean, atUs = this.#lab.player.atUs): void {
    const { student, lesson, display } = this.#lab
    this.#attempts.keep({ student, lesson, taskId: display.taskId! }, { isSolved, line: this.#lab.addressAt(atUs) })
  }

  #show(): void {
    const { acts, shownAtUs } = this.#questionOf()!
    this.#lab.player.goTo(shownAtUs)
    this.#lab.change({ acts, switches: [] })
  }
}
