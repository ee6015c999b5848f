/** The fault script as people edit it: one act per line, times in seconds. `8-14 kill 2` keeps node 2 down from 8 s to 14 s. */

import { type Bilingual, inBoth } from '../bilingual.ts'
import type { Scene } from '../scenes/scene.ts'
import { ACTS_MAX, type Act, inTimeOrder } from './act.ts'
import { type ReadAct, readAct, wordsOf } from './act-words.ts'

const TIMES = /^(\d{1,5}(?:\.\d{1,3})?)(?:-(\d{1,5}(?:\.\d{1,3})?))?$/

export const tooManyActs = inBoth(
  `A script has at most ${ACTS_MAX} lines. Remove some first.`,
  `장애 시나리오는 최대 ${ACTS_MAX}줄입니다. 먼저 몇 줄을 지우세요.`,
)

export function lineOf(act: Act): string {
  const until = act.untilMs === undefined ? '' : `-${act.untilMs / 1000}`
  return `${act.atMs / 1000}${until} ${wordsOf(act).join(' ')}`
}

/** All acts, or the first problem with its line number. `#` starts a comment. */
export function readScript(text: string, scene: Scene): { acts: readonly Act[] } | { problem: Bilingual } {
  const acts: Act[] = []
  for (const [index, whole] of text.split(/\r\n|\r|\n/).entries()) {
    const line = whole.split('#', 1)[0]!.trim()
    if (line === '') continue
    if (acts.length === ACTS_MAX) return { problem: tooManyActs }
    const read = readLine(line, scene)
    if ('problem' in read) {
      return { problem: inBoth(`Line ${index + 1}: ${read.problem.en}`, `${index + 1}번째 줄: ${read.problem.ko}`) }
    }
    acts.push(read.act)
  }
  return { acts: inTimeOrder(acts) }
}

function readLine(line: string, scene: Scene): ReadAct {
  // People write a setting as name=value.
  const [times = '', ...words] = line.split(/[\s=]+/)
  const [, from, until] = TIMES.exec(times) ?? []
  if (from === undefined) {
    return {
      problem: inBoth(
        'Start with a time in seconds, such as 8.5 or 8-14.',
        '8.5나 8-14처럼 초 단위 시각으로 시작하세요.',
      ),
    }
  }
  const ms = (seconds: string): number => Math.round(Number(seconds) * 1000)
  return readAct(words, scene, ms(from), until === undefined ? undefined : ms(until))
}
