/** The replicas of a partition with the leader epoch of each record, where they differ, and what the last truncation removed. */

import { inBoth } from '../bilingual.ts'
import { firstDifference } from '../explanations/failure.ts'
import type { Recording } from '../recording/recording.ts'
import { type Figure, note, type Rule } from './figure.ts'
import { byEpoch, epochLegend, type LogRow, logsGrid, replicaRow, replicasIn } from './logs.ts'

const NARROW_COLUMNS_MAX = 5

export function epochsFigure(recording: Recording, atUs: number, isNarrow: boolean): Figure {
  const picture = recording.pictureAt(atUs)
  const replicas = replicasIn(picture)
  const differs = firstDifference(replicas)
  const led = picture.replicas.get(picture.leader)?.batches ?? []
  const start = led.find(({ epoch }) => epoch > 0 && epoch === picture.leaderEpoch)
  const rules: Rule[] = []
  if (start !== undefined)
    rules.push({
      at: start.baseOffset,
      words: inBoth(`epoch ${start.epoch} starts`, `에포크 ${start.epoch} 시작`),
      tone: 'leader',
    })
  if (differs !== undefined)
    rules.push({ at: differs, words: inBoth('the logs diverge', '로그가 갈라진 지점'), tone: 'bad' })
  const rows = [...replicas.map((replica) => replicaRow(picture, replica)), ...truncatedRow(recording, atUs)]
  const featured = rules.map((rule) => rule.at)
  return [
    note(epochLegend, 'quiet'),
    logsGrid(rows, isNarrow ? { rules, columnsMax: NARROW_COLUMNS_MAX } : { rules, featured }),
  ]
}

/** The records of the last truncation up to that time. Empty if there was none. */
function truncatedRow(recording: Recording, atUs: number): readonly LogRow[] {
  for (let index = recording.countAt(atUs) - 1; index >= 0; index--) {
    const { change, atUs: cutUs } = recording.steps[index]!
    if (change.kind !== 'truncated') continue
    const { batches = [] } = recording.pictureAfter(index).replicas.get(change.node) ?? {}
    const removed = batches.filter(({ endOffset }) => endOffset > change.endOffset)
    if (removed.length === 0) continue
    const seconds = (cutUs / 1e6).toFixed(1)
    const status = inBoth(`broker ${change.node}, at ${seconds} s`, `브로커 ${change.node}, ${seconds}초`)
    const stretches = byEpoch(removed).map((stretch) => ({ ...stretch, look: 'gone' as const }))
    return [{ name: inBoth('Truncated', '잘라 낸 레코드'), status, stretches }]
  }
  return []
}
