/** The lines from producers to leaders and from leaders to their readers, and the moves of leadership and ownership. */

import type { Ownership } from '../../recording/owners.ts'
import type { Condition } from '../film/condition.ts'
import { turnsUntil } from '../film/partition-history.ts'
import { indexOf, type Machine, topicOf } from '../film/subject.ts'
import { centreOf, circle, eased, faded, glyph, line, type Point, rect, type Shape, text } from '../shape.ts'
import type { Card } from './layout.ts'
import { bow, pointOn, type Route, registryRouteOf, routeOf } from './routes.ts'
import { CROWN, crownPlaceOf } from './rows.ts'
import type { Shot } from './shot.ts'

/** Playing time: a token travels first, and then its trail fades. */
const TRAVEL_US = 1_000_000
const FADE_US = 1_000_000

export function wireShapes(shot: Shot, card: Card, condition: Condition): readonly Shape[] {
  const { film, atUs } = shot
  const { machine } = card
  const { writes, reads } = film.machineHistories.get(machine)!
  const isUsed = (firstUs: number | undefined): boolean => firstUs !== undefined && firstUs <= atUs
  const owned = film.ownerships.filter(({ client }) => client === machine.name)
  return [...film.histories].flatMap(([partition, history]) => {
    const row = shot.rowOf(partition, history.lastLeaderAt(atUs))
    if (row === undefined) return []
    const wire = (purpose: 'write' | 'read', look: string): readonly Shape[] => {
      const key = `${machine.name} ${purpose}s ${partition}`
      const route = routeOf(shot, card, row, purpose)
      const [tip, target] = purpose === 'write' ? [route.at(-1)!, row.box] : [route[0]!, card.box]
      const head = glyph(
        `${key} head`,
        `head ${look}`,
        tip,
        tip.x < centreOf(target).x ? 'M0 0l-9-5v10z' : 'M0 0l9-5v10z',
      )
      return [line(key, `wire ${look}`, route), ...(look === 'stalled' ? [] : [head])]
    }
    const isRunning = condition.state === 'running'
    const isWriter = isRunning && (topicOf(partition) === machine.topic || isUsed(writes.get(topicOf(partition))))
    const last = owned.findLast((each) => each.partition === partition && each.fromUs <= atUs)
    const isReader =
      owned.length > 0 ? last !== undefined && atUs < last.untilUs : isRunning && isUsed(reads.get(partition))
    return [
      ...(isWriter ? wire('write', 'writes') : []),
      ...(isReader ? wire('read', `reads ${shot.topicLook(partition)}`) : []),
      ...(!isReader && last !== undefined && isStillOwned(shot, machine, condition, last)
        ? wire('read', 'stalled')
        : []),
    ]
  })
}

/** The lines between a schema registry and the clients that call it. A narrow picture has no room for them. */
export function registryWireShapes(shot: Shot): readonly Shape[] {
  const { cards, isNarrow } = shot.layout
  const registry = cards.find(({ machine }) => machine.role === 'registry')
  if (registry === undefined || isNarrow) return []
  return cards
    .filter(({ machine }) =>
      shot.film.flights.some(({ kind, message }) => kind === 'call' && message.from === machine.id),
    )
    .filter((card) => card !== registry)
    .map((card) => line(`${card.machine.name} calls`, 'wire calls', registryRouteOf(shot, card, registry)))
}

/** A dead member owns its partitions until its session expires. */
function isStillOwned(
  { film, atUs }: Shot,
  { name }: Machine,
  { session, state }: Condition,
  { untilUs }: Ownership,
): boolean {
  const killed = film.troubles.findLast((each) => each.name === name && each.fromUs <= atUs)
  return state === 'down' && session !== undefined && killed !== undefined && untilUs >= killed.fromUs
}

/** The crown travels from the old leader to the new one. The rows themselves change at once. */
export function leaderMoveShapes(shot: Shot): readonly Shape[] {
  return [...shot.film.histories].flatMap(([partition, { leaders }]) => {
    const [now, before] = turnsUntil(leaders, shot.atUs, 2)
    const from = shot.rowOf(partition, before?.value)
    const to = shot.rowOf(partition, now?.value)
    if (now === undefined || now.atUs <= 0 || from === undefined || to === undefined) return []
    const key = `${partition} leadership`
    const by = shot.layout.isNarrow ? -44 : -70
    return moveShapes(shot, { key, atUs: now.atUs, route: bow(crownPlaceOf(from), crownPlaceOf(to), by) }, (at) => [
      rect(`${key} target`, 'target', to.box, 8),
      circle(`${key} token`, 'token', at, 14),
      glyph(`${key} crown`, 'crown on-token', at, CROWN),
    ])
  })
}

/** The partition's number travels from its last reader in the group to the new one. */
export function ownerMoveShapes(shot: Shot): readonly Shape[] {
  const { film, atUs } = shot
  return film.ownerships.flatMap(({ partition, client, fromUs, untilUs }, index) => {
    const to = shot.cardOf(client)
    if (to === undefined || fromUs > atUs || untilUs <= atUs || shot.sinceUs(fromUs) > TRAVEL_US + FADE_US) return []
    const isPeer = (name: string): boolean => {
      const other = shot.cardOf(name)
      return other !== undefined && film.groupOf(other.machine, atUs) === film.groupOf(to.machine, atUs)
    }
    const before = film.ownerships.findLast(
      (each, at) => at < index && each.partition === partition && isPeer(each.client),
    )
    if (before === undefined || before.client === client || before.untilUs > fromUs || !film.histories.has(partition))
      return []
    // Partitions that move together keep their distance.
    const dockOf = ({ box }: Card): Point => ({
      x: box.x + box.width - 20 - 30 * (indexOf(partition) % 4),
      y: centreOf(box).y,
    })
    const key = `${partition} ownership ${client}`
    return moveShapes(
      shot,
      { key, atUs: fromUs, route: bow(dockOf(shot.cardOf(before.client)!), dockOf(to), -30) },
      (at) => [
        rect(`${key} target`, 'target', to.box, 12),
        circle(`${key} token`, 'token', at, 14),
        text(`${key} number`, 'on-token name middle passing', at, `P${indexOf(partition)}`),
      ],
    )
  })
}

function moveShapes(
  shot: Shot,
  move: { key: string; atUs: number; route: Route },
  tokenAt: (at: Point) => readonly Shape[],
): readonly Shape[] {
  const sinceUs = shot.sinceUs(move.atUs)
  if (sinceUs > TRAVEL_US + FADE_US) return []
  const { isStill } = shot.options
  const at = pointOn(move.route, isStill ? 1 : eased(sinceUs / TRAVEL_US))
  return faded(
    [line(`${move.key} trail`, 'trail', move.route), ...tokenAt(at)],
    isStill ? 1 : 1 - (sinceUs - TRAVEL_US) / FADE_US,
  )
}
