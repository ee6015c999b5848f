/** The fault script: a line for each act, and a mark for each on the timeline. */

import { explainAct } from '../../explanations/explain-act.ts'
import { type Act, lasts } from '../../script/act.ts'
import { lineOf } from '../../script/script-text.ts'
import { button, element, elementOf, redraw } from '../elements.ts'
import type { Lab } from '../lab.ts'

export function drawScript(lab: Lab): void {
  const {
    done: { acts, switches },
    scene,
    display,
    t,
  } = lab
  const state = [display.language, lab.lesson.id, acts]
  const empty = t(
    'Empty. What you do to a node, client or message appears here.',
    '아직 비어 있습니다. 장애를 일으키거나 설정을 바꾸면 여기에 기록됩니다.',
  )
  redraw(elementOf('script'), state, () =>
    acts.length === 0
      ? [element('li', { className: 'quiet' }, empty)]
      : acts.map((act, index) => itemOf(lab, act, index)),
  )
  elementOf<HTMLButtonElement>('clear').disabled = acts.length + switches.length === 0
  elementOf<HTMLButtonElement>('undo').disabled = !lab.canUndo
  redraw(elementOf('flags'), [state, display.revealedAtUs], () => [
    ...answerMark(lab),
    ...acts.map((act) => {
      const untilMs = lasts(act) ? Math.min(scene.endMs, act.untilMs ?? scene.endMs) : act.atMs
      const mark = element('span', { title: lineOf(act) })
      mark.style.left = `${(100 * act.atMs) / scene.endMs}%`
      mark.style.width = `${(100 * (untilMs - act.atMs)) / scene.endMs}%`
      return mark
    }),
  ])
}

function answerMark({ display: { revealedAtUs }, scene, t }: Lab): readonly HTMLElement[] {
  if (revealedAtUs === undefined) return []
  const mark = element('span', { className: 'answer', title: t('The answer', '정답') })
  mark.style.left = `${revealedAtUs / 10 / scene.endMs}%`
  return [mark]
}

function itemOf(lab: Lab, act: Act, index: number): HTMLElement {
  const line = lineOf(act)
  const remove = button('×', () => lab.change({ acts: lab.done.acts.toSpliced(index, 1) }), {
    ariaLabel: `${lab.t('Remove', '삭제')}: ${line}`,
  })
  return element('li', { title: lab.say(explainAct(act, false, lab.scene).what) }, element('code', {}, line), remove)
}
