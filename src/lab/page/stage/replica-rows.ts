/**
 * The replicas of one partition on a shared offset axis, so that logs that differ are visibly misaligned. A batch's
 * colour shows its leader epoch. A dashed batch is not committed.
 */

import { machineName } from '../../explanations/explanation.ts'
import { firstDifference } from '../../explanations/failure.ts'
import { type Picture, type Replica, skippedOffsets } from '../../recording/picture.ts'
import { clusterOf, inCluster, nodesIn, partitionName, type View } from '../../scenes/scene.ts'
import type { Lab } from '../lab.ts'
import { statusOf } from './machine-status.ts'
import type { RowContent, StageMoment } from './row.ts'
import type { Strip } from './strip.ts'

const epochLook = (epoch: number): string => `colour-${Math.max(0, epoch) % 4}`

export function replicaRows(moment: StageMoment, view: Extract<View, { kind: 'replicas' }>): readonly RowContent[] {
  const { lab, run, other, atUs } = moment
  const { t, say, scene } = lab
  const name = [...run.partitions.keys()][lab.display.partition] ?? ''
  const picture = (run.partitions.get(name) ?? run.recording).pictureAt(atUs)
  const compared = other?.partitions.get(name)?.pictureAt(atUs)
  const logs = [...picture.replicas.values()]
  const brokers = nodesIn(inCluster(scene, clusterOf(scene, String(logs[0]?.node))), 'broker')
  const diverged = firstDifference(logs)
  const offsets = [
    ...[...logs, ...(compared?.replicas.values() ?? [])].map(({ endOffset }) => endOffset),
    ...picture.positions.values(),
    ...skippedOffsets(picture).slice(-1),
    ...(diverged === undefined ? [] : [diverged]),
  ]
  const ofBrokers = brokers.map((node): RowContent => {
    const log = picture.replicas.get(node)
    const badge = picture.isr.includes(node)
      ? { text: '● ISR', look: 'in-sync' }
      : { text: t('○ not in ISR', '○ ISR 제외'), look: 'out-of-sync' }
    return {
      name: say(machineName(scene, node)),
      who: String(node),
      ...statusOf(moment, String(node), picture),
      badge: brokers.length > 1 ? badge : undefined,
      batches: log?.batches,
      paint: (strip) => {
        if (log === undefined) return ''
        strip.showOffsets(offsets, view.offsets)
        const description = paintLog(strip, log, compared?.replicas.get(node), lab)
        if (diverged !== undefined) strip.marker(diverged, 'diverged', t('logs diverge', '로그 불일치'), 'below')
        if (view.showsFiles && log.flushedEnd > 0)
          strip.marker(log.flushedEnd, 'position', `${t('flushed', '디스크 기록')} ${log.flushedEnd}`, 'below')
        if ((brokers.length > 1 || scene.consumers.length > 1) && node === picture.leader) {
          for (const [group, offset] of picture.positions)
            strip.marker(offset, 'position', `${group} ${offset}`, 'below')
        }
        return description
      },
    }
  })
  if (brokers.length > 1) return ofBrokers
  const files = view.showsFiles && logs[0] !== undefined ? [filesRow(logs[0], offsets, lab)] : []
  // A picture counts the work on a record over all consumers, so it cannot tell several apart.
  const readers = scene.consumers.length === 1 ? scene.consumers : []
  return [...ofBrokers, ...files, ...readers.map((consumer) => consumerRow(moment, consumer.name, picture, offsets))]
}

function paintLog(strip: Strip, log: Replica, compared: Replica | undefined, { t, scene }: Lab): string {
  const { batches, highWatermark } = log
  // With one replica, epochs and the high watermark teach nothing.
  const isAlone = nodesIn(scene, 'broker').length === 1
  for (const { baseOffset, endOffset, epoch } of batches) {
    const look = `batch ${epochLook(isAlone ? 0 : epoch)}${endOffset > highWatermark ? ' uncommitted' : ''}`
    const offsets = endOffset - baseOffset > 1 ? `${baseOffset}–${endOffset - 1}` : String(baseOffset)
    strip.box([baseOffset, endOffset], look, offsets, baseOffset)
    strip.notches(baseOffset, endOffset)
  }
  for (const { baseOffset, endOffset, epoch } of compared?.batches ?? [])
    strip.shadow(baseOffset, endOffset, epochLook(epoch))
  const watermark = `${t('high watermark', '하이 워터마크')} ${highWatermark}`
  const end = `${t('log end', '로그 끝')} ${log.endOffset}`
  strip.marker(log.endOffset, 'end', end, 'below')
  if (log.startOffset > 0)
    strip.marker(log.startOffset, 'end', `${t('log start', '로그 시작')} ${log.startOffset}`, 'below')
  if (isAlone) return end
  strip.marker(highWatermark, 'watermark', watermark, 'above')
  for (const epoch of new Set(batches.map((batch) => batch.epoch).reverse())) {
    const band = batches.filter((batch) => batch.epoch === epoch)
    strip.label(band[0]!.baseOffset, band.at(-1)!.endOffset, `${t('epoch', '에포크')} ${epoch}`, 'above')
  }
  return `${end}, ${watermark}`
}

/** A segment file is named after its first offset, padded to 20 digits. */
function filesRow(
  { segments, batches, endOffset }: Replica,
  offsets: readonly number[],
  { t, display }: Lab,
): RowContent {
  const files = segments.map((from, index) => {
    const to = segments[index + 1] ?? endOffset
    const inside = batches.filter(({ baseOffset }) => baseOffset >= from && baseOffset < to)
    const bytes = inside.reduce((sum, { content }) => sum + (content?.header.sizeBytes ?? 0), 0)
    return { from, to, name: `…${String(from).padStart(4, '0')}.log`, size: t(`${bytes} bytes`, `${bytes}바이트`) }
  })
  return {
    name: t('Segment files', '세그먼트 파일'),
    status: `${partitionName(display.partition)}/`,
    look: '',
    paint: (strip) => {
      strip.showOffsets(offsets)
      for (const { from, to, name, size } of files.toReversed()) {
        strip.box([from, to], 'file', name)
        strip.label(from, to, size, 'below')
      }
      return files.map(({ name, size }) => `${name} ${size}`).join(', ')
    },
  }
}

/** A cell for each record that the consumer has received. */
function consumerRow(moment: StageMoment, who: string, picture: Picture, offsets: readonly number[]): RowContent {
  const { t } = moment.lab
  const { begun, finished, committedOffset = 0 } = picture
  const work = picture.members.get(who)?.work
  const { status, look } = statusOf(moment, who, picture)
  return {
    name: who,
    who,
    status: work !== undefined && look === '' ? t('processing …', '처리 중…') : status,
    look,
    paint: (strip) => {
      strip.showOffsets(offsets)
      for (const [offset, times] of begun.entries()) {
        const isInWork = work !== undefined && work.baseOffset <= offset && offset < work.endOffset
        const [state, sign] = isInWork ? ['working', '…'] : finished[offset] ? ['done', '✓'] : ['open', '✗']
        strip.box([offset, offset + 1], `record ${state}${times > 1 ? ' again' : ''}`, times > 1 ? `${times}×` : sign)
      }
      const committed = `${t('committed offset', '커밋된 오프셋')} ${committedOffset}`
      strip.marker(committedOffset, 'position', committed, 'above')
      return committed
    },
  }
}
