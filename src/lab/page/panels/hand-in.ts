/**
 * The "Hand in" button. It saves the student's attempts as a text file, and copies them to the clipboard if the browser
 * allows that.
 */

import { handInText } from '../../grading/hand-in-text.ts'
import { lessons } from '../../lessons/table.ts'
import { elementOf, write } from '../elements.ts'
import type { Lab } from '../lab.ts'
import type { KeptAttempts } from './kept-attempts.ts'

/** The most recent submission. */
interface HandedIn {
  readonly text: string
  readonly file: string
  readonly isCopied: boolean
}

export class HandIn {
  readonly #lab: Lab
  readonly #attempts: KeptAttempts
  readonly #onChanged: () => void
  #last: HandedIn | undefined

  constructor(lab: Lab, attempts: KeptAttempts, onChanged: () => void) {
    this.#lab = lab
    this.#attempts = attempts
    this.#onChanged = onChanged
    elementOf('hand-in').addEventListener('click', () => void this.#handIn())
  }

  draw(): void {
    write(elementOf('handed-in'), this.#says())
    const isReady = this.#lab.student !== '' && this.#attempts.of(this.#lab.student).length > 0
    elementOf<HTMLButtonElement>('hand-in').disabled = !isReady
  }

  #says(): string {
    const { student, t } = this.#lab
    if (student === '') return t('To hand in, enter your name first.', '제출하려면 먼저 이름을 입력하세요.')
    if (this.#last?.text === this.#text) {
      const { file, isCopied } = this.#last
      return t(
        `Saved as ${file}${isCopied ? ', and copied' : ''}`,
        `${isCopied ? '저장하고 복사함' : '저장함'}: ${file}`,
      )
    }
    const solved = this.#attempts.of(student).filter(({ isSolved }) => isSolved).length
    const all = lessons.flatMap(({ tasks }) => tasks).length
    return t(`${solved} of ${all} tasks solved`, `과제 ${all}개 중 ${solved}개 해결`)
  }

  get #text(): string {
    const { student } = this.#lab
    return handInText(
      student,
      this.#attempts.of(student).map(({ line }) => line),
    )
  }

  async #handIn(): Promise<void> {
    const text = this.#text
    const name = this.#lab.student.replace(/[^\p{L}\p{M}\p{N}]+/gu, '-').replace(/^-|-$/g, '')
    const file = `samsa-lab-${name}.txt`
    download(file, text)
    this.#note({ text, file, isCopied: false })
    // The browser may ask for permission first.
    if (await isCopied(text)) this.#note({ text, file, isCopied: true })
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
