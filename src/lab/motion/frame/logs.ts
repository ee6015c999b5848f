/** The replicas: each is a row with its name, its role and the newest records of its log. */

import type { Picture, Replica } from '../../recording/picture.ts'
import { transactionStates } from '../../recording/transactions.ts'
import { batchAt, type Located, leaderIn, offsetsIn, recordAt } from '../film/partition-history.ts'
import { indexOf, topicOf } from '../film/subject.ts'
import { faded, fitting, glyph, rect, type Shape, text } from '../shape.ts'
import { isNamedByTopic, type Row, TWO_LINES_HEIGHT } from './cluster-column.ts'
import { dotAt, dotShapes, type Mark } from './dots.ts'
import type { Shot } from './shot.ts'

export const CROWN = 'M-7 5v-9l4 3.5 3-5.5 3 5.5 4-3.5v9z'
export const CARET = 'M-5-4h10l-5 8z'
const GROUP_COLOURS = 3

/** `ghosts` are the lost records of all partitions. */
export function logShapes(shot: Shot, row: Row, ghosts: readonly Located[], isDown: boolean): readonly Shape[] {
  const { film, atUs, shows } = shot
  const history = film.histories.get(row.partition)!
  const picture = history.recording.pictureAt(atUs)
  const log = picture.replicas.get(row.node)
  if (log === undefined || !shows('topics')) return []
  const key = `${row.partition}@${row.node}`
  const isLeader = history.lastLeaderAt(atUs) === row.node
  const own = isLeader ? ghosts.filter(({ partition }) => partition === row.partition) : []
  const records = recordShapes(shot, row, { log, ghosts: own, isLeader: isLeader && picture.replicas.size > 1 })
  if (!shows('partitions')) return records
  const look = `row ${shot.topicLook(row.partition)} ${isLeader ? 'leads' : 'follows'}${isDown ? ' dark' : ''}${shot.focus('partitions')}`
  return [
    rect(key, look, row.box, 8),
    ...labelShapes(shot, row, picture, isDown),
    ...records.map((shape) =>
      isDown ? { ...shape, attributes: { ...shape.attributes, class: `${shape.attributes['class']} dark` } } : shape,
    ),
    ...(isLeader && shows('groups') && shows('offsets') ? positionShapes(shot, row, picture) : []),
  ]
}

export const groupLook = ({ layout }: Shot, group: string): string =>
  `caret group-${
    Math.max(
      0,
      layout.groups.findIndex(({ name }) => name === group),
    ) % GROUP_COLOURS
  }`

/** Where a leader has its crown. */
export function crownPlaceOf({ box }: Row) {
  return box.height >= TWO_LINES_HEIGHT
    ? { x: box.x + 17, y: box.y + box.height / 2 + 9 }
    : { x: box.x + 16, y: box.y + box.height / 2 }
}

function labelShapes(shot: Shot, row: Row, picture: Picture, isDown: boolean): readonly Shape[] {
  const { film, t } = shot
  const { box, partition, node } = row
  const key = `${partition}@${node}`
  const hasTwoLines = box.height >= TWO_LINES_HEIGHT
  const isReplicated = film.histories.get(partition)!.hosts.size > 1 && picture.replicas.size > 1
  const hasCrown = isReplicated && leaderIn(picture) === node
  const isAlone = [...film.histories.keys()].filter((name) => topicOf(name) === topicOf(partition)).length === 1
  const index = indexOf(partition)
  const names = isNamedByTopic(film)
    ? [isAlone ? topicOf(partition) : partition]
    : [t(`partition ${index}`, `파티션 ${index}`), `P${index}`]
  const [x, y, dark] = [box.x + 10, box.y + box.height / 2, isDown ? ' dark' : '']
  const indent = hasTwoLines || !isReplicated ? 0 : 17
  const room = row.slotsX - x - 2
  const [status, isBad] = statusOf(shot, picture, picture.replicas.get(node)!)
  const tone = isBad && !hasTwoLines ? 'bad' : shot.topicLook(partition)
  const shapes = [
    text(
      `${key} name`,
      `${indent > 0 ? '' : 'name '}${tone}${dark}`,
      { x: x + indent, y: hasTwoLines ? y - 9 : y },
      fitting(names, room - indent, indent === 0),
    ),
  ]
  if (hasCrown) shapes.push(glyph(`${key} crown`, `crown${dark}`, crownPlaceOf(row), CROWN))
  if (hasTwoLines) {
    const look = `${isBad ? 'bad' : hasCrown ? 'leader' : 'quiet'}${dark}`
    shapes.push(text(`${key} role`, look, { x: x + (hasCrown ? 18 : 0), y: y + 9 }, fitting([status], room)))
  }
  return shapes
}

function statusOf({ t }: Shot, picture: Picture, log: Replica): readonly [words: string, isBad: boolean] {
  const leader = leaderIn(picture)
  const hasIsr = picture.leaderEpoch >= 0
  if (leader < 0 && hasIsr) return [t('no leader', '리더 없음'), true]
  if (picture.replicas.size === 1) {
    const count = log.batches.reduce(
      (sum, { content, baseOffset, endOffset }) => sum + (content?.records.length ?? endOffset - baseOffset),
      0,
    )
    return [t(count === 1 ? '1 record' : `${count} records`, `레코드 ${count}개`), false]
  }
  if (leader === log.node) return [t('leader', '리더'), false]
  if (log.role === 'leader') return [t('old leader', '이전 리더'), true]
  if (hasIsr && !picture.isr.includes(log.node)) return [t('not in ISR', 'ISR 제외'), true]
  return [t('follower', '팔로워'), false]
}

function recordShapes(
  shot: Shot,
  row: Row,
  of: { log: Replica; ghosts: readonly Located[]; isLeader: boolean },
): readonly Shape[] {
  const { log, ghosts } = of
  const { partition, radius } = row
  const first = shot.firstOffsetOf(row)
  const hasOffsets = row.hasOffsets && shot.shows('offsets') && shot.shows('partitions')
  const states = transactionStates(log.batches)
  const markOf = (located: Located): Mark | undefined => {
    const state = states.get(located.batch?.baseOffset ?? -1)
    if (state === 'open' || state === 'aborted') return state
    if (isDuplicate(log, located)) return 'duplicate'
    return of.isLeader && located.offset >= log.highWatermark ? 'uncommitted' : undefined
  }
  const shapes = offsetsIn({ baseOffset: Math.floor(first), endOffset: Math.floor(first + row.slots) }).flatMap(
    (offset) => {
      const ghost = offset >= log.endOffset ? ghosts.find((each) => each.offset === offset) : undefined
      if (offset >= log.endOffset && ghost === undefined) return []
      const key = `${partition}@${row.node}:${offset}`
      const located = ghost ?? { partition, offset, batch: offset < log.startOffset ? undefined : batchAt(log, offset) }
      const dot = dotAt(shot.film, located, !row.hasOffsets && shot.shows('offsets'))
      const at = shot.slotOf(row, offset)
      const parts = [
        ...dotShapes(
          key,
          { ...dot, mark: ghost ? 'lost' : (dot.mark ?? markOf(located)) },
          { ...at, radius },
          offset < first ? 'passing' : '',
        ),
      ]
      if (hasOffsets && (offset < 100 || offset % 2 === 0)) {
        parts.push(
          text(
            `${key} offset`,
            `offset${shot.focus('offsets')}${offset < first ? ' passing' : ''}`,
            { x: at.x, y: at.y + radius + 10 },
            String(offset),
          ),
        )
      }
      return faded(parts, 1 - 2 * (first - offset))
    },
  )
  if (shapes.length > 0 || log.endOffset >= first) return shapes
  const words = shot.t(`← ends at ${log.endOffset}`, `← 로그 끝 ${log.endOffset}`)
  return [
    text(`${partition}@${row.node} behind`, 'quiet', { x: row.slotsX + 4, y: row.box.y + row.box.height / 2 }, words),
  ]
}

/** A retry repeats the key, the value and the timestamp of a record in an earlier batch. */
function isDuplicate({ batches }: Replica, located: Located): boolean {
  const record = recordAt(located)
  if (record === undefined) return false
  const { key, value, timestamp } = record
  return batches.some(({ endOffset, content }) => {
    if (endOffset > located.batch!.baseOffset || content === undefined || content.header.maxTimestamp < timestamp)
      return false
    return content.records.some((other) => other.timestamp === timestamp && other.value === value && other.key === key)
  })
}

/** A caret above the place where each group continues. It stays at the left edge if that is out of view. */
function positionShapes(shot: Shot, row: Row, { positions }: Picture): readonly Shape[] {
  const framed = [...positions].filter(([group]) => shot.layout.groups.some(({ name }) => name === group))
  const all = framed.map(([group, offset]) => ({
    group,
    x: Math.max(row.slotsX, shot.slotOf(row, offset - 0.5).x),
  }))
  return all.map(({ group, x }, index) => {
    const shift = 7 * all.slice(0, index).filter((other) => other.x === x).length
    const at = {
      x: Math.min(x, row.box.x + row.box.width - 6) + shift,
      y: Math.max(row.box.y + 2, row.slotsY - row.radius - 3),
    }
    return glyph(`${row.partition} position ${group}`, groupLook(shot, group), at, CARET)
  })
}
