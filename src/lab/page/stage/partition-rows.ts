/** One row per partition: either its records with the committed offsets of the groups, or its owners over time. */

import { keysOf } from '../../motion/keys.ts'
import { orderOf, type StoredRecord } from '../../recording/batch-content.ts'
import { ownedBy } from '../../recording/owners.ts'
import { leadingReplica, recordsOf } from '../../recording/picture.ts'
import { picturesAt, type RecordedScene } from '../../recording/recorded-scene.ts'
import type { RowContent, StageMoment } from './row.ts'

const OWNERS_WINDOW_US = 10_000_000
const TICK_EVERY = 5
const TICK_US = 2_000_000

export function recordRows(moment: StageMoment, colourBy: 'key' | 'producer'): readonly RowContent[] {
  const { lab, run, other, atUs } = moment
  const { producers, consumers } = run.scene
  const pictures = picturesAt(run, atUs)
  const nameOf = (record: StoredRecord): string => (colourBy === 'key' ? (record.key ?? '') : orderOf(record).from)
  const names = colourBy === 'key' ? keysOf(run) : producers.map(({ name }) => name)
  const lookOf = (record: StoredRecord): string =>
    names.includes(nameOf(record)) ? `key-${names.indexOf(nameOf(record)) % 6}` : 'file'
  return [...pictures].map(([name, picture]) => {
    const log = leadingReplica(picture)
    const end = log?.endOffset ?? 0
    const compared = other?.partitions.get(name)?.pictureAt(atUs)
    return {
      name,
      ...(consumers.length > 0
        ? ownersOf(moment, name)
        : { status: `${lab.t('log end', '로그 끝')} ${end}`, look: '' }),
      batches: log?.batches,
      paint: (strip) => {
        // Partitions have independent offsets, so each has its own axis.
        strip.showOffsets([end, ...picture.positions.values()])
        for (const { baseOffset, content } of log?.batches ?? []) {
          for (const record of content?.records ?? []) {
            strip.box([record.offset, record.offset + 1], `batch ${lookOf(record)}`, [...nameOf(record)][0], baseOffset)
          }
        }
        for (const record of recordsOf(compared && leadingReplica(compared)))
          strip.shadow(record.offset, record.offset + 1, lookOf(record))
        const positions = [...picture.positions].sort()
        for (const [index, offset] of [...new Set(positions.map(([, at]) => at))].entries()) {
          const groups = positions.flatMap(([group, at]) => (at === offset ? group : []))
          strip.marker(offset, 'position', `${groups.join(', ')} ${offset}`, index % 2 === 0 ? 'above' : 'below')
        }
        for (let offset = 0; offset < end; offset += TICK_EVERY)
          strip.label(offset, offset + 1, String(offset), 'below')
        return [...recordsOf(log).slice(-10).map(nameOf), ...positions.flat()].join(' ')
      },
    }
  })
}

/** The last ten seconds, up to the cursor at the right edge. A gap is a time without a reader. */
export function ownerRows(moment: StageMoment): readonly RowContent[] {
  const { run, other, atUs } = moment
  const lookOf = (client: string): string => `colour-${run.scene.consumers.findIndex(({ name }) => name === client)}`
  const rows = [...picturesAt(run, atUs).keys()].map((name): RowContent => {
    const spansIn = (branch?: RecordedScene) => branch?.ownerships.filter(({ partition }) => partition === name) ?? []
    const owners = ownersOf(moment, name)
    return {
      name,
      ...owners,
      paint: (strip) => {
        strip.showRange(atUs - OWNERS_WINDOW_US, atUs)
        strip.box([0, atUs], 'nobody')
        for (const { client, fromUs, untilUs } of spansIn(run))
          strip.box([fromUs, untilUs], `batch ${lookOf(client)}`, client)
        for (const { client, fromUs, untilUs } of spansIn(other)) strip.shadow(fromUs, untilUs, lookOf(client))
        return owners.status
      },
    }
  })
  return [...rows, timeAxis(moment)]
}

function timeAxis({ lab: { t }, atUs }: StageMoment): RowContent {
  return {
    name: '',
    status: t('time →', '시간 →'),
    look: 'axis',
    paint: (strip) => {
      strip.showRange(atUs - OWNERS_WINDOW_US, atUs)
      for (let us = 0; us <= atUs; us += TICK_US) strip.tick(us, `${us / 1_000_000}${t(' s', '초')}`)
      return t('the last ten seconds', '최근 10초')
    },
  }
}

function ownersOf({ lab, run, atUs }: StageMoment, partition: string): Pick<RowContent, 'status' | 'look'> {
  const owners = run.scene.consumers
    .map(({ name }) => name)
    .filter((name) => ownedBy(run.ownerships, name, atUs).includes(partition))
  return owners.length > 0
    ? { status: owners.join(', '), look: '' }
    : { status: lab.t('no reader', '읽는 멤버 없음'), look: 'troubled' }
}
