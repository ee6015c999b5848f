/** The line below the picture: the records that went wrong, the playing speed, and as much of the legend as fits. */

import type { Batch } from '../../recording/change.ts'
import { leadingReplica } from '../../recording/picture.ts'
import type { Located } from '../film/partition-history.ts'
import { circle, glyph, type Point, rect, type Shape, text, widthOf } from '../shape.ts'
import { areaUnder, type Bubble } from './bubbles.ts'
import { TWO_LINES_HEIGHT } from './cluster-column.ts'
import { CHECK, type Dot, dotAt, dotShapes } from './dots.ts'
import { CARET } from './records.ts'
import { CROWN } from './rows.ts'
import type { Shot } from './shot.ts'

interface Entry {
  readonly key: string
  readonly words: string
  readonly isBad?: boolean
  /** The width of the symbols, in slots. */
  readonly slots: number
  /** `at` is the centre of the first slot. */
  readonly draw: (key: string, at: Point) => readonly Shape[]
}

const PITCH = 25
const GHOSTS_MAX = 6
const SPACING = 10

/** `drawn` are the other shapes of the frame. The line ends before a bubble that reaches into it. */
export function footerShapes(
  shot: Shot,
  anomalies: readonly Entry[],
  drawn: readonly Shape[],
  bubbles: readonly Bubble[],
): readonly Shape[] {
  const {
    layout: { footer },
    film: {
      pace: { factor },
    },
    t,
  } = shot
  if (!shot.shows('legend')) return []
  const y = footer.y + footer.height / 2
  let x = footer.x
  let end = Math.min(
    footer.x + footer.width,
    ...bubbles.flatMap(({ box }) => (areaUnder(box, [footer]) > 0 ? box.x - SPACING : [])),
  )
  const place = ({ key, words, isBad, slots, draw }: Entry): readonly Shape[] => {
    const left = x
    const wordsX = x + slots * PITCH + (isBad ? 9 : 3)
    const right = wordsX + widthOf(words, isBad)
    if (right > end) return []
    x = right + SPACING
    return [
      ...draw(`footer ${key} symbol`, { x: left + PITCH / 2, y }),
      text(`footer ${key}`, isBad ? 'bad name' : 'quiet', { x: wordsX, y }, words),
    ]
  }
  const shapes = anomalies.flatMap(place)
  const pace = t(`slow motion up to ${factor}×`, `최대 ${factor}배 느리게 재생`)
  // A narrow line has no room for both the speed and the value of the high watermark.
  const hasPace = factor > 1 && !shot.options.isPrinted && !(shot.layout.isNarrow && hiddenWatermarkOf(shot) !== '')
  if (hasPace && x + widthOf(pace) <= end) {
    shapes.push(text('footer pace', 'quiet right', { x: end, y }, pace))
    end -= widthOf(pace)
  }
  return [...shapes, ...legendOf(shot, drawn).flatMap(place)]
}

/** The records that went wrong. */
export function anomaliesOf({ film, atUs, t, layout }: Shot, lost: readonly Located[]): readonly Entry[] {
  const repeated = film.readings.filter((each) => each.isRepeated && each.atUs <= atUs)
  const skipped = film.readings.filter(
    ({ interruptedUs, repeatedUs = Number.POSITIVE_INFINITY, partition, reader, offset }) => {
      if (interruptedUs === undefined || interruptedUs > atUs || repeatedUs <= atUs) return false
      return (film.partitions.get(partition)!.pictureAt(atUs).positions.get(reader) ?? 0) > offset
    },
  )
  const entry = (key: string, records: readonly Located[], mark: Dot['mark'], words: string): readonly Entry[] => {
    const dots = records.slice(0, layout.isNarrow ? 3 : GHOSTS_MAX).map((each) => ({ ...dotAt(film, each), mark }))
    return records.length === 0 ? [] : [{ ...dotsEntry(key, dots, words), isBad: true }]
  }
  return [
    ...entry('lost', lost, 'lost', t(`${lost.length} acknowledged, but lost`, `ack 받고 유실 ${lost.length}개`)),
    ...entry('skipped', skipped, 'lost', t(`${skipped.length} never processed`, `처리 누락 ${skipped.length}개`)),
    ...entry('repeated', repeated, 'duplicate', t(`${repeated.length} read again`, `다시 읽음 ${repeated.length}개`)),
  ]
}

/** Entries depend on the whole run where possible, so that the legend does not flicker. */
function legendOf(shot: Shot, drawn: readonly Shape[]): readonly Entry[] {
  const { film, layout, t, shows } = shot
  const has = (look: string): boolean => drawn.some(({ attributes }) => String(attributes['class']).includes(look))
  const dot = (key: string, mark: Dot['mark'], words: string): Entry =>
    dotsEntry(key, [{ colour: 'key-0', letter: '', mark }], words, 8)
  const symbol = (key: string, words: string, draw: Entry['draw']): Entry => ({ key, words, slots: 1, draw })
  const [topic = ''] = film.topics
  const markers = (['commit', 'abort'] as const).map((mark): Dot => ({ colour: 'key-none', letter: '', mark }))
  const batches = lastBatchesOf(film)
  const isTransactional = batches.some(({ content }) => content?.header.isTransactional === true)
  const transactionEntries = [
    dot('open', 'open', t('in an open transaction', '진행 중인 트랜잭션')),
    dot('aborted', 'aborted', t('aborted', '중단됨')),
  ]
  const entries: readonly (Entry | false)[] = [
    has('duplicate') &&
      !film.readings.some(({ isRepeated }) => isRepeated) &&
      dot('duplicate', 'duplicate', t('duplicate', '중복')),
    has('caret') &&
      symbol('position', t('committed offset', '커밋된 오프셋'), (key, at) => [glyph(key, 'caret group-0', at, CARET)]),
    has('watermark') &&
      symbol('watermark', t('high watermark', '하이 워터마크') + hiddenWatermarkOf(shot), (key, { x, y }) => [
        rect(key, 'watermark', { x: x + 2, y: y - 10, width: 4, height: 20 }, 2),
      ]),
    shows('partitions') &&
      layout.topicBox === undefined &&
      film.topics.length === 1 &&
      symbol('topic', t(`partition of topic ${topic}`, `${topic} 토픽의 파티션`), (key, { x, y }) => [
        rect(key, 'row topic-0 leads', { x: x - 9, y: y - 7, width: 18, height: 14 }, 4),
      ]),
    dot(
      'record',
      undefined,
      film.hasContent ? t('record', '레코드') : t('record, coloured by epoch', '레코드(에포크별 색)'),
    ),
    ...(isTransactional ? transactionEntries : []),
    (isTransactional || batches.some(({ summary }) => summary?.marker !== undefined)) &&
      dotsEntry('markers', markers, t('commit and abort markers', '커밋·중단 마커'), 9),
    film.flights.some(({ kind, cargo }) => kind === 'produce' && cargo.count > 1) && {
      key: 'batch',
      words: t('batch', '배치'),
      slots: 1.45,
      draw: (key, { x, y }) => [
        rect(key, 'band', { x: x - 10, y: y - 9, width: 33, height: 18 }, 9),
        ...[-1, 14].map((by) => circle(`${key} ${by}`, 'dot key-0', { x: x + by, y }, 6.5)),
      ],
    },
    has('removed') && dot('removed', 'removed', t('deleted', '삭제됨')),
    has('tombstone') && dot('tombstone', 'tombstone', t('tombstone', '툼스톤')),
    shows('acks') &&
      symbol('ack', 'ack', (key, at) => [circle(key, 'ack', at, 9), glyph(`${key} sign`, 'sign on-token', at, CHECK)]),
    film.histories.size < layout.rows.length && dot('uncommitted', 'uncommitted', t('being copied', '복제 중')),
    has('crown') &&
      layout.rows.some(({ box }) => box.height < TWO_LINES_HEIGHT) &&
      symbol('leader', t('leader', '리더'), (key, at) => [glyph(key, 'crown', at, CROWN)]),
  ]
  return entries.filter((entry) => entry !== false)
}

/** The value of a single partition's high watermark, if its offset has scrolled out of the leader's row. */
function hiddenWatermarkOf(shot: Shot): string {
  const [only, other] = shot.film.partitions
  const log = only === undefined || other !== undefined ? undefined : leadingReplica(only[1].pictureAt(shot.atUs))
  const row = log && shot.rowOf(only![0], log.node)
  return log !== undefined && row !== undefined && log.highWatermark < shot.firstOffsetOf(row)
    ? ` ${log.highWatermark} ←`
    : ''
}

function lastBatchesOf({ partitions, endUs }: Shot['film']): readonly Batch[] {
  const logs = [...partitions.values()].flatMap((recording) => [...recording.pictureAt(endUs).replicas.values()])
  return logs.flatMap(({ batches }) => batches)
}

function dotsEntry(key: string, dots: readonly Dot[], words: string, radius = 10.5): Entry {
  const draw: Entry['draw'] = (prefix, { x, y }) =>
    dots.flatMap((dot, index) => dotShapes(`${prefix} ${index}`, dot, { x: x + index * PITCH, y, radius }))
  return { key, words, slots: dots.length, draw }
}
