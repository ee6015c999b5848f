/** The script editor, the help, and the measured benchmark. */

import { usagesIn } from '../../script/act-words.ts'
import { lineOf, readScript } from '../../script/script-text.ts'
import { element, elementOf } from '../elements.ts'
import type { Lab } from '../lab.ts'
import { openDialog, openForm, table } from './dialog.ts'

export function openScriptEditor(lab: Lab): void {
  const { t, scene } = lab
  const title = t('Fault script', '결함 스크립트')
  const value = lab.done.acts.map((act) => `${lineOf(act)}\n`).join('')
  const text = element('textarea', { value, rows: 7, spellcheck: false, placeholder: '8-14 kill 1', ariaLabel: title })
  const hint = t(
    'Each line: a time or a range in seconds, then an action. Delays and clocks are in ms.',
    '한 줄에 초 단위 시각이나 구간, 그리고 동작을 씁니다. 지연과 시계는 ms 단위입니다.',
  )
  openForm(lab, title, [text, element('p', {}, hint), element('pre', {}, usagesIn(scene).join('\n'))], () => {
    const read = readScript(text.value, scene)
    if ('problem' in read) return read.problem
    lab.change(read)
    return undefined
  })
}

export function openHelp(lab: Lab): void {
  const { t } = lab
  const stage = t(
    'The real broker runs in this page, in virtual time. A box is a batch with its first offset, coloured by leader epoch, and dashed until it is committed. Acting in the past forks the run; Compare draws the other branch as thin boxes.',
    '이 페이지에서는 실제 브로커가 가상 시간으로 실행됩니다. 상자는 첫 오프셋이 적힌 배치이고, 색은 리더 에포크이며, 커밋 전에는 점선입니다. 과거에 개입하면 실행이 분기되고, 비교를 켜면 다른 분기가 얇은 상자로 그려집니다.',
  )
  const keys = table([
    ['Space', t('play or pause', '재생, 일시 정지')],
    ['← →', t('one event; with Shift one second', '이벤트 하나 이동, Shift와 함께 1초')],
    ['Home, End', t('start, end', '처음, 끝')],
    ['1 … 6, K', t('kill or start a node, the first consumer', '노드, 첫 컨슈머 종료 또는 시작')],
    ['M, D', t('list the messages, enlarge the diagram', '메시지 목록, 다이어그램 확대')],
    ['E, C, S', t('edit the script, compare, share', '스크립트 편집, 비교, 공유')],
    ['Ctrl+Z, Ctrl+Y', t('undo, redo', '실행 취소, 다시 실행')],
    ['P, L', t('present, language', '발표, 언어')],
    ['Page Up, Down', t('previous, next lesson', '이전, 다음 레슨')],
  ])
  openDialog(lab, `samsa lab ${lab.build}`, element('p', {}, stage), keys)
}

export function openBenchmark(lab: Lab): void {
  const { t } = lab
  const title = t('Throughput by batch size, measured on a real machine', '실제 머신에서 측정한 배치 크기별 처리량')
  const src = `data:image/svg+xml,${elementOf('benchmark').textContent}`
  const note = t(
    'Virtual time has no processor cost, so this lesson cannot show throughput. docs/performance.md has the setup of this chart; “npx samsa bench” measures your own machine.',
    '가상 시간에는 프로세서 비용이 없어 이 레슨은 처리량을 보여 줄 수 없습니다. 측정 환경은 docs/performance.md에 있고, “npx samsa bench”로 직접 측정할 수 있습니다.',
  )
  openDialog(lab, title, element('img', { src, alt: title }), element('p', {}, note))
}
