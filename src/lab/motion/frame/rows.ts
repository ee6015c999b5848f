/** The replicas: each is a row with its name, its role and the newest records of its log. */

import type { Picture, Replica } from '../../recording/picture.ts'
import { type Located, leaderIn } from '../film/partition-history.ts'
import { indexOf, topicOf } from '../film/subject.ts'
import { fitting, glyph, rect, type Shape, text, withLook } from '../shape.ts'
import { isNamedByTopic, type Row, TWO_LINES_HEIGHT } from './cluster-column.ts'
import { positionShapes, recordShapes, watermarkShapes } from './records.ts'
import type { Shot } from './shot.ts'

export const CROWN = 'M-7 5v-9l4 3.5 3-5.5 3 5.5 4-3.5v9z'

/** `ghosts` are the lost records of all partitions. */
export function rowShapes(shot: Shot, row: Row, ghosts: readonly Located[], isDown: boolean): readonly Shape[] {
  const { film, atUs, shows } = shot
  const history = film.histories.get(row.partition)!
  const picture = history.recording.pictureAt(atUs)
  const log = picture.replicas.get(row.node)
  if (log === undefined || !shows('topics')) return []
  const key = `${row.partition}@${row.node}`
  const isLeader = history.lastLeaderAt(atUs) === row.node
  const own = isLeader ? ghosts.filter(({ partition }) => partition === row.partition) : []
  const records = recordShapes(shot, row, { log, ghosts: own, showsWatermark: isLeader && picture.replicas.size > 1 })
  if (!shows('partitions')) return records
  // In a lesson with groups, the bars mark their committed offsets instead.
  const showsWatermark = film.showsWatermarks || (picture.replicas.size > 1 && shot.layout.groups.length === 0)
  const look = `row ${shot.topicLook(row.partition)} ${isLeader ? 'leads' : 'follows'}${isDown ? ' dark' : ''}${shot.focus('partitions')}`
  return [
    rect(key, look, row.box, 8),
    ...labelShapes(shot, row, picture, isDown),
    ...(isDown ? withLook(records, 'dark') : records),
    ...(showsWatermark ? watermarkShapes(shot, row, log) : []),
    ...(isLeader && shows('groups') && shows('offsets') ? positionShapes(shot, row, picture) : []),
  ]
}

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
  const x = box.x + 10
  const y = box.y + box.height / 2
  const dark = isDown ? ' dark' : ''
  const indent = hasTwoLines || !isReplicated ? 0 : 17
  const room = row.slotsX - x - 2
  const [status, isBad] = statusOf(shot, picture, picture.replicas.get(node)!)
  if (row.hasTopLabel) {
    return [
      text(`${key} name`, `name ${shot.topicLook(partition)}${dark}`, { x, y: box.y + 14 }, names[0]!),
      text(
        `${key} role`,
        `${isBad ? 'bad' : 'quiet'} right${dark}`,
        { x: box.x + box.width - 10, y: box.y + 14 },
        status,
      ),
    ]
  }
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
    shapes.push(text(`${key} role`, look, { x: x + (hasCrown ? 18 : 0), y: y + 9 }, fitting([status], room + 6)))
  }
  return shapes
}

function statusOf({ t }: Shot, picture: Picture, log: Replica): readonly [words: string, isBad: boolean] {
  const leader = leaderIn(picture)
  const hasIsr = picture.leaderEpoch >= 0
  if (leader < 0 && hasIsr) return [t('no leader', '리더 없음'), true]
  if (picture.replicas.size === 1) {
    const count = log.batches.reduce(
      (sum, { content, summary, baseOffset, endOffset }) =>
        sum + (content?.records.length ?? summary?.records ?? endOffset - baseOffset),
      0,
    )
    return [t(count === 1 ? '1 record' : `${count} records`, `레코드 ${count}개`), false]
  }
  if (leader === log.node) return [t('leader', '리더'), false]
  if (log.role === 'leader') return [t('old leader', '이전 리더'), true]
  if (hasIsr && !picture.isr.includes(log.node)) return [t('not in ISR', 'ISR 제외'), true]
  return [t('follower', '팔로워'), false]
}
