/** Exports and imports scenes. Nothing here needs the clipboard API, which pages served over plain HTTP lack. */

import { attemptLinesIn, isHandInText } from '../../grading/hand-in-text.ts'
import { element } from '../elements.ts'
import type { Lab } from '../lab.ts'
import { closeDialog, openDialog } from './dialog.ts'

/** Only this much of a dropped file or pasted text is searched for a scene. */
const TEXT_MAX = 100_000

export function openShare(lab: Lab): void {
  const { t } = lab
  // The path of a file means nothing on another machine.
  const page = location.protocol === 'file:' ? '' : location.href.split('#')[0]
  const title = t('Share this scene', '이 장면 공유')
  const text = element('textarea', { value: `${page}#${lab.addressAt(lab.player.atUs)}`, rows: 4, ariaLabel: title })
  const hint = t(
    'Copy this text. Paste or drop it on any copy of the page to get the same picture.',
    '이 텍스트를 복사해 다른 실습 페이지에 붙여 넣으면 같은 화면이 열립니다.',
  )
  const personal = t('It contains the name and the student number.', '이름과 학번이 포함되어 있습니다.')
  openDialog(lab, title, text, element('p', {}, lab.student.number === '' ? hint : `${hint} ${personal}`))
  text.select()
}

/** Opens the submission, or the first scene, in a text or file that is pasted or dropped on the page. */
export function acceptScenes(lab: Lab): void {
  const take = async (event: Event, data: DataTransfer | null): Promise<void> => {
    const [file] = data?.files ?? []
    const plain = data?.getData('text/plain').slice(0, TEXT_MAX) ?? ''
    const isForField = event.target instanceof Element && event.target.matches('input, textarea')
    if (isForField && file === undefined && !plain.includes('lesson=')) return
    event.preventDefault()
    // A dropped folder cannot be read.
    const text =
      file === undefined
        ? plain
        : await file
            .slice(0, TEXT_MAX)
            .text()
            .catch(() => '')
    const lines = attemptLinesIn(text)
    if (lines.length > 0) closeDialog()
    if (isHandInText(text)) await lab.openSubmission(lines)
    else lab.open(lines[0] ?? '')
  }
  document.addEventListener('paste', (event) => void take(event, event.clipboardData))
  document.addEventListener('drop', (event) => void take(event, event.dataTransfer))
  document.addEventListener('dragover', (event) => event.preventDefault())
}
