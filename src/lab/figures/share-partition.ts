/** A share partition as its leader reports it: the state, the lock and the delivery count of each record, and the start offset. */

import type { RecordState } from '../../broker/observe/queue-events.ts'
import { type Bilingual, inBoth } from '../bilingual.ts'
import { offsetsIn } from '../motion/film/partition-history.ts'
import { keysOf } from '../motion/keys.ts'
import { leadingReplica, recordsOf } from '../recording/picture.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'
import { clipped, type Figure, type GridRow, note, type Rule, type Tile } from './figure.ts'

const COLUMNS = { narrow: 6, wide: 11 } as const

interface Delivery {
  readonly state: RecordState
  readonly deliveryCount: number
  readonly lock?: { readonly holder: string; readonly untilUs: number }
}

const stateNames: Readonly<Record<RecordState, Bilingual>> = {
  available: inBoth('Available', '전달 가능'),
  acquired: inBoth('Acquired', '잠김'),
  acknowledged: inBoth('Acknowledged', '수락됨'),
  archived: inBoth('Archived', '전달 종료'),
}

interface ShareOptions {
  readonly group: string
  /** A consumer group, whose committed offset is shown for comparison. */
  readonly other: string
  readonly isNarrow: boolean
}

export function sharePartitionFigure(
  run: RecordedScene,
  atUs: number,
  { group, other, isNarrow }: ShareOptions,
): Figure {
  const picture = run.recording.pictureAt(atUs)
  const records = recordsOf(leadingReplica(picture))
  const { startOffset, deliveries } = stateAt(run, atUs, group)
  const locked = [...deliveries].flatMap(([offset, { lock }]) => (lock === undefined ? [] : offset))
  const offsets = shownOffsets(startOffset, records.length, locked, isNarrow ? COLUMNS.narrow : COLUMNS.wide)
  const columns = offsets.map((offset, index) => `${offset > (offsets[index - 1] ?? -1) + 1 ? '… ' : ''}${offset}`)
  const keys = keysOf(run)
  const tileOf = (offset: number, state: string): Tile | null => {
    const record = records.find((each) => each.offset === offset)
    const { state: own = 'available', deliveryCount = 0, lock } = deliveries.get(offset) ?? {}
    if (record === undefined || own !== state) return null
    const name = `${clipped(record.key ?? '', 5)}${deliveryCount > 0 ? ` ×${deliveryCount}` : ''}`
    const left = lock && (Math.max(0, lock.untilUs - atUs) / 1e6).toFixed(1)
    return {
      lines: lock === undefined ? [name] : [name, lock.holder, inBoth(`${left} s`, `${left}초`)],
      colour: record.key === undefined ? undefined : keys.indexOf(record.key),
      look: offset < startOffset ? 'pale' : undefined,
      tone: lock && 'accent',
    }
  }
  const rows = Object.entries(stateNames).map(([state, name]): GridRow => {
    const tiles = offsets.map((offset) => tileOf(offset, state))
    if (state !== 'acquired') return { name, tiles }
    return { name, status: inBoth('holder, lock left', '멤버, 남은 잠금'), tiles, linesMin: 3 }
  })
  const ruleAt = (offset: number) => offsets.filter((each) => each < offset).length
  const committed = picture.positions.get(other) ?? 0
  const rules: Rule[] = [
    {
      at: ruleAt(startOffset),
      words: inBoth(`start offset ${startOffset}`, `시작 오프셋 ${startOffset}`),
      tone: 'accent',
    },
    {
      at: ruleAt(committed),
      words: inBoth(`consumer group at\u00a0${committed}`, `컨슈머 그룹의 오프셋 ${committed}`),
      tone: 'quiet',
    },
  ]
  return [
    note(inBoth(`The share group ${group}. ×2: delivered twice`, `공유 그룹 ${group}. ×2: 두 번 전달됨`), 'quiet'),
    { kind: 'grid', axis: inBoth('offset', '오프셋'), columns, rows, rules },
  ]
}

/** `count` offsets from just before the start offset on. Locks that are further ahead take the last places. */
function shownOffsets(
  startOffset: number,
  endOffset: number,
  locked: readonly number[],
  count: number,
): readonly number[] {
  const first = Math.max(0, Math.min(startOffset - 1, endOffset - count))
  const wanted = new Set([...locked, ...offsetsIn({ baseOffset: first, endOffset: first + count })])
  return [...wanted].slice(0, count).sort((a, b) => a - b)
}

/** Records below the start offset keep their last state, which the broker has dropped. */
function stateAt({ traces, recording }: RecordedScene, untilUs: number, group: string) {
  const deliveries = new Map<number, Delivery>()
  let startOffset = 0
  let isLoaded = false
  for (const { atUs, event, client = '' } of traces) {
    if (atUs > untilUs || !('group' in event) || event.group !== group) continue
    isLoaded = event.type !== 'SharePartitionUnloaded'
    if ('startOffset' in event) startOffset = event.startOffset
    if (event.type === 'SharePartitionLoaded')
      for (const offset of deliveries.keys()) if (offset >= startOffset) deliveries.delete(offset)
    for (const range of 'ranges' in event ? event.ranges : []) {
      const delivery: Delivery =
        'lockMs' in event
          ? { ...range, state: 'acquired', lock: { holder: client, untilUs: atUs + 1000 * event.lockMs } }
          : { state: 'available', ...range }
      for (let offset = range.firstOffset; offset <= range.lastOffset; offset++) deliveries.set(offset, delivery)
    }
  }
  // Locks exist only in the leader's memory.
  const { nodes, leader } = recording.pictureAt(untilUs)
  for (const [offset, { lock, deliveryCount }] of deliveries) {
    if (lock !== undefined && (!isLoaded || nodes.get(leader) !== 'ready'))
      deliveries.set(offset, { state: 'available', deliveryCount })
  }
  return { startOffset, deliveries }
}
