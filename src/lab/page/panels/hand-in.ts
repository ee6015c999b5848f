/**
 * The foot of the task panel: whom the work counts for, the score, and "Hand in". That button saves the attempts as a
 * text file, and copies them to the clipboard if the browser allows that.
 */

import { handInText } from '../../grading/hand-in-text.ts'
import { lessons } from '../../lessons/table.ts'
import { identityOf, labelOf } from '../../sharing/student.ts'
import { button, element, redraw } from '../elements.ts'
import type { Lab } from '../lab.ts'
import { openStudentDialog } from './student-form.ts'

/** The most recent submission. */
interface HandedIn {
  /** What `#state` was at that time. */
  readonly state: string
  readonly file: string
  readonly isCopied: boolean
}

export class HandIn {
  readonly element = element('div', { id: 'account' })
  readonly #lab: Lab
  readonly #onChanged: () => void
  #last: HandedIn | undefined

  constructor(lab: Lab, onChanged: () => void) {
    this.#lab = lab
    this.#onChanged = onChanged
  }

  draw(): void {
    const { display, student, isOwnScene, work } = this.#lab
    const status = this.#status()
    this.element.className = isOwnScene ? '' : 'foreign'
    redraw(this.element, [display.language, student, work.user, work.attempts.length, status], () => {
      if (!isOwnScene) return this.#ofForeignScene()
      return identityOf(student) === '' ? this.#ofPractice() : this.#ofStudent(status)
    })
  }

  #ofStudent(status: string): readonly Node[] {
    const lab = this.#lab
    const { work, t } = lab
    const title = t('Change the name or student number', '이름이나 학번 변경')
    const name = button(labelOf(work.user), () => openStudentDialog(lab), { id: 'student', className: 'link', title })
    return [
      element('p', {}, name, element('span', { id: 'handed-in', role: 'status' }, status)),
      button(t('Hand in', '제출'), () => void this.#handIn(), {
        id: 'hand-in',
        disabled: work.attempts.length === 0 || lab.display.isRestoring === true,
      }),
    ]
  }

  #ofPractice(): readonly Node[] {
    const { t } = this.#lab
    return [element('p', {}, t('Practice: nothing is graded.', '연습 중에는 채점되지 않습니다.')), this.#signIn()]
  }

  /** A shared scene has another seed, so solving it proves nothing about the user's own. */
  #ofForeignScene(): readonly Node[] {
    const lab = this.#lab
    const { student, work, t } = lab
    const [en, ko] =
      identityOf(student) === '' ? ['the whole class', '수업용'] : [labelOf(student), `${labelOf(student)} 님의`]
    const note = element(
      'p',
      {},
      t(`This is the scene of ${en}. It does not count for you.`, `${ko} 장면입니다. 내 점수에는 반영되지 않습니다.`),
    )
    if (identityOf(work.user) !== '') {
      const back = () => lab.begin(lab.lesson, lab.display.taskId)
      return [note, button(t('Back to mine', '내 장면으로'), back, { id: 'mine' })]
    }
    return [note, button(t('That’s me', '본인입니다'), () => lab.signIn(student), { id: 'claim' }), this.#signIn()]
  }

  #signIn(): HTMLElement {
    const lab = this.#lab
    return button(lab.t('Enter your name', '이름 입력'), () => openStudentDialog(lab), {
      id: 'student',
      className: 'link',
    })
  }

  #status(): string {
    const { work, display, t } = this.#lab
    if (display.isRestoring) return t('Checking the attempts in your file …', '제출 파일의 풀이를 확인하는 중…')
    if (this.#last !== undefined && this.#last.state === this.#state) {
      const { file, isCopied } = this.#last
      return t(
        `Saved as ${file}${isCopied ? ' and copied' : ''}. Upload it to your course.`,
        `${file} 파일로 저장${isCopied ? '하고 복사' : ''}했습니다. 과제 게시판에 올리세요.`,
      )
    }
    const solved = work.attempts.filter(({ isSolved }) => isSolved).length
    const all = lessons.flatMap(({ tasks }) => tasks).length
    const score = t(`${solved} of ${all} tasks solved`, `과제 ${all}개 중 ${solved}개 해결`)
    const warning = t(
      'This browser saves nothing: hand in before you close the page.',
      '이 브라우저에는 기록이 저장되지 않습니다. 페이지를 닫기 전에 제출하세요.',
    )
    return work.isUnsaved ? `${score}. ${warning}` : score
  }

  get #state(): string {
    return JSON.stringify([this.#lab.work.user, this.#lab.work.attempts])
  }

  async #handIn(): Promise<void> {
    const { work } = this.#lab
    const state = this.#state
    const text = handInText(labelOf(work.user), work.lines())
    const label = labelOf(work.user).replace(/[^\p{L}\p{M}\p{N}]+/gu, '-')
    const file = `samsa-lab-${label.replace(/^-|-$/g, '')}.txt`
    download(file, text)
    this.#note({ state, file, isCopied: false })
    // The browser may ask for permission first.
    if (await isCopied(text)) this.#note({ state, file, isCopied: true })
  }

  #note(last: HandedIn): void {
    this.#last = last
    this.#onChanged()
  }
}

function download(file: string, text: string): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }))
  link.download = file
  link.click()
  // The browser has started the download by the next task.
  setTimeout(() => URL.revokeObjectURL(link.href))
}

/** Pages served over plain HTTP have no clipboard access. */
async function isCopied(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    return false
  }
}
