/** Producers, consumers and other clients. Each is a card with a tray of the records that it holds or has just read. */

import { countWhile } from '../../../world/binary-search.ts'
import { ownedBy } from '../../recording/owners.ts'
import { type Condition, lastStep } from '../film/condition.ts'
import { indexOf, type Machine, type MachineRole } from '../film/subject.ts'
import { type Box, centreOf, fitting, glyph, rect, type Shape, text, widthOf } from '../shape.ts'
import { type Dot, dotAt, dotOfRecord, dotShapes } from './dots.ts'
import type { Card } from './layout.ts'
import { machineShape, problemOf, sessionBar, sessionWords, statusLook } from './nodes.ts'
import { CARET, caretLook } from './records.ts'
import type { Shot } from './shot.ts'

const RADIUS = 11
const PITCH = 25

const roleWords: Readonly<Partial<Record<MachineRole, readonly [en: string, ko: string]>>> = {
  producer: ['producer', '프로듀서'],
  consumer: ['consumer', '컨슈머'],
  processor: ['processor', '프로세서'],
  mirror: ['mirror', '미러'],
  registry: ['schema registry', '스키마 레지스트리'],
}

/** Where a card holds its records. */
export function trayOf({ box, machine }: Card): Box {
  const { x, y, width, height } = box
  if (height > 70) return { x: x + 8, y: y + height - 33, width: width - 16, height: PITCH }
  const isFlat = width > 220
  const textWidth = isFlat ? Math.max(130, widthOf(machine.name, true) + 16) : widthOf(machine.name, true) + 14
  const trayWidth = Math.max(0, Math.floor((width - textWidth - 6) / PITCH)) * PITCH
  return {
    x: x + width - 6 - trayWidth,
    y: isFlat || height < 40 ? y + (height - PITCH) / 2 : y + 3,
    width: trayWidth,
    height: PITCH,
  }
}

export function groupShapes(shot: Shot): readonly Shape[] {
  const { layout, t, shows } = shot
  return (shows('groups') ? layout.groups : []).flatMap(({ name, cluster, box, hasTwoLines }) => {
    const shown = cluster === '' ? name : t(`${name} in ${cluster}`, `${name}(${cluster})`)
    const type = shot.film.shareGroups?.includes(name)
      ? t('share group', '공유 그룹')
      : t('consumer group', '컨슈머 그룹')
    const shorter = shot.film.shareGroups?.length ? type : t(`group ${shown}`, `그룹 ${shown}`)
    const titles = [`${type} ${shown}`, shorter, shown]
    const key = `group ${name} ${cluster}`.trim()
    const hasCaret =
      shows('offsets') &&
      [...shot.film.partitions.values()].some((each) => each.pictureAt(shot.atUs).positions.has(name))
    return [
      rect(key, `frame${shot.focus('groups')}`, box, 16),
      text(
        `${key} title`,
        'quiet',
        { x: box.x + 14, y: box.y + 15 },
        hasTwoLines ? type : fitting(titles, box.width - 36),
      ),
      ...(hasTwoLines
        ? [text(`${key} name`, 'name', { x: box.x + 14, y: box.y + 32 }, fitting([shown], box.width - 28, true))]
        : []),
      ...(hasCaret
        ? [glyph(`${key} caret`, caretLook(shot, name), { x: box.x + box.width - 15, y: box.y + 14 }, CARET)]
        : []),
    ]
  })
}

export function cardShapes(shot: Shot, card: Card, condition: Condition): readonly Shape[] {
  const { machine, box } = card
  const { session, state } = condition
  const key = `machine ${machine.name}`
  const problem = problemOf(shot, condition)
  const statuses = session ? sessionWords(shot, session) : problem ? [problem] : usualStatusOf(shot, machine)
  const look = shot.focus(machine.role === 'producer' ? 'producers' : 'consumers')
  const isOneLine = box.height < 40
  const x = box.x + 10
  const nameY = isOneLine ? centreOf(box).y : box.y + 15
  const name = fitting([machine.name], box.width - 18, true)
  const tray = trayOf(card)
  const shapes = [
    machineShape(machine, box, condition, { label: `${machine.name} ${problem ?? statuses[0]}`, look }),
    text(`${key} name`, `name${state === 'down' ? ' dark' : ''}`, { x, y: nameY }, name),
    ...(session ? [sessionBar(machine, box, session)] : []),
  ]
  const showsTray = state === 'running' && !(isOneLine && problem) && machine.role !== 'registry'
  if (!isOneLine) {
    const room = (showsTray && box.width > 220 ? tray.x : box.x + box.width) - x - 4
    shapes.push(
      text(
        `${key} status`,
        statusLook(condition),
        { x, y: box.y + (box.height > 70 ? 33 : box.height - 14) },
        fitting(statuses, room),
      ),
    )
  } else if (problem !== undefined) {
    const words = fitting(statuses, box.width - widthOf(name, true) - 24)
    shapes.push(text(`${key} status`, `${statusLook(condition)} right`, { x: box.x + box.width - 8, y: nameY }, words))
  }
  if (!showsTray) return shapes
  return [
    ...shapes,
    ...trayShapes(
      key,
      tray,
      machine.role === 'producer' ? heldBy(shot, machine) : readBy(shot, machine, Math.floor(tray.width / PITCH)),
    ),
  ]
}

function usualStatusOf({ film, atUs, t, shows, options }: Shot, machine: Machine): readonly string[] {
  const role = t(...roleWords[machine.role]!)
  const news = lastStep(film, machine, 'app', atUs)?.change
  if (news?.fact?.kind === 'fenced') return [t('fenced', '차단됨')]
  if (machine.label !== undefined) return [machine.label[options.language], role]
  if (film.histories.size === 1 || film.topics.length > 1 || !shows('partitions') || options.shows !== undefined)
    return [role]
  const member = lastStep(film, machine, 'member', atUs)
  if (member === undefined) return [role]
  const owned = ownedBy(film.ownerships, machine.name, atUs).map(indexOf)
  if (owned.length === 0)
    return [
      member.change.state === 'joining' && !film.ownerships.some(({ fromUs }) => fromUs <= atUs)
        ? t('joining', '참여 중')
        : t('no partition', '담당 파티션 없음'),
    ]
  const list = owned.join(', ')
  const noun = owned.length === 1 ? 'partition' : 'partitions'
  return [
    t(`${noun} ${list}`, `파티션 ${list} 담당`),
    owned.map((index) => `P${index}`).join(' '),
    `P ${owned.join(' ')}`,
  ]
}

interface Held {
  readonly key: string
  readonly dot: Dot
}

/** The records whose outcome a producer does not know yet. Those that it has sent are hollow. */
function heldBy({ film, atUs, shows }: Shot, { name, id }: Machine): readonly Held[] {
  const diedUs = Math.max(
    Number.NEGATIVE_INFINITY,
    ...film.troubles.flatMap((each) =>
      each.name === name && each.fromUs <= atUs && (each.kind === 'kill' || each.kind === 'power') ? each.fromUs : [],
    ),
  )
  const held = film.sends.flatMap((send, index) => {
    const { client, settledUs = Number.POSITIVE_INFINITY } = send
    return client === name && send.atUs >= diedUs && send.atUs <= atUs && atUs < settledUs ? { ...send, index } : []
  })
  if (held.length === 0) return []
  const sentUs = new Map<string | null, number>()
  const [from, until] = [held[0]!.atUs - 1, atUs].map((us) =>
    countWhile(film.flights, ({ message }) => message.sentUs <= us),
  )
  for (const { message, cargo } of film.flights.slice(from, until)) {
    for (const { value, isTombstone } of message.from === id ? (cargo?.records ?? []) : [])
      sentUs.set(isTombstone ? null : value, message.sentUs)
  }
  return held.flatMap(({ key, value, index, atUs: heldUs }) => {
    const isSent = (sentUs.get(value) ?? Number.NEGATIVE_INFINITY) >= heldUs
    if (isSent && !shows('acks')) return []
    return { key: String(index), dot: { ...dotOfRecord(film, key, name), mark: isSent ? 'open' : undefined } }
  })
}

/** The last records that a consumer has read. */
function readBy({ film, atUs }: Shot, { name }: Machine, count: number): readonly Held[] {
  const held: Held[] = []
  for (
    let index = countWhile(film.readings, (each) => each.atUs <= atUs) - 1;
    index >= 0 && held.length < count;
    index--
  ) {
    const reading = film.readings[index]!
    if (reading.client !== name) continue
    const dot = dotAt(film, reading)
    if (dot.mark !== undefined && dot.mark !== 'tombstone') continue
    held.unshift({ key: String(index), dot: reading.isRepeated ? { ...dot, mark: 'duplicate' } : dot })
  }
  return held
}

/** If the records do not fit, the last slots have their number. */
function trayShapes(owner: string, tray: Box, held: readonly Held[]): readonly Shape[] {
  const slots = Math.floor(tray.width / PITCH)
  const shown = held.length > slots ? held.slice(0, Math.max(0, slots - (held.length - slots < 9 ? 1 : 2))) : held
  const at = (index: number) => ({ x: tray.x + (index + 0.5) * PITCH, y: centreOf(tray).y, radius: RADIUS })
  const shapes = shown.flatMap(({ key, dot }, index) => dotShapes(`${owner} holds ${key}`, dot, at(index)))
  if (shown.length === held.length || slots < 2) return shapes
  return [...shapes, text(`${owner} more`, 'quiet', at(shown.length - 0.4), `+${held.length - shown.length}`)]
}
