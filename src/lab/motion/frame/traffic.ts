/** The messages that are on the network: batches of records, acknowledgements, and calls to the schema registry. */

import { type Flight, progressOf } from '../film/flights.ts'
import { isInternal } from '../film/subject.ts'
import {
  centreOf,
  circle,
  clamp,
  eased,
  faded,
  glyph,
  type Point,
  rect,
  type Shape,
  text,
  widthOf,
  withLook,
} from '../shape.ts'
import { trayOf } from './clients.ts'
import type { Row } from './cluster-column.ts'
import { CHECK, CROSS, type Dot, dotAt, dotOfRecord, dotShapes } from './dots.ts'
import { bow, curve, pointOn, type Route, registryRouteOf, routeOf } from './routes.ts'
import type { Shot } from './shot.ts'

type Carrying = Exclude<Flight, { kind: 'call' }>

/** A larger batch shows fewer dots, and the number of the others. */
const DOTS_MAX = 4
const FLIGHTS_MAX = 40

/** The key of each shape starts with the key of its flight. */
export function trafficShapes(shot: Shot): readonly Shape[] {
  const { film, atUs, options } = shot
  const flying = film.flights.filter(({ message }) => progressOf(message, atUs, film.usualUs) !== undefined)
  return flying.slice(-FLIGHTS_MAX).flatMap((flight) => {
    const { share, opacity, isHeld } = progressOf(flight.message, atUs, film.usualUs)!
    const placeOn = (route: Route): Point => pointOn(route, options.isStill ? 0.5 : eased(share))
    const shapes = flight.kind === 'call' ? callShapes(shot, flight, placeOn) : carriedShapes(shot, flight, placeOn)
    return faded(isHeld ? withLook(shapes, 'held') : shapes, options.isStill ? 1 : opacity)
  })
}

function callShapes(shot: Shot, { key, message }: Flight, placeOn: (route: Route) => Point): readonly Shape[] {
  const from = shot.cardOf(message.from)
  const to = shot.cardOf(message.to)
  if (from === undefined || to === undefined) return []
  const at = placeOn(
    message.isResponse ? registryRouteOf(shot, to, from).toReversed() : registryRouteOf(shot, from, to),
  )
  return [circle(key, 'token', at, 14), text(`${key} sign`, 'on-token middle passing', at, '{ }')]
}

function carriedShapes(shot: Shot, flight: Carrying, placeOn: (route: Route) => Point): readonly Shape[] {
  const { key, kind, message, cargo } = flight
  const isToNode = kind === 'produce' || kind === 'copy'
  const row = shot.rowOf(cargo.partition, isToNode ? message.to : message.from)
  const route = row && wayOf(shot, flight, row)
  if (row === undefined || route === undefined) return []
  const at = placeOn(route)
  if (kind !== 'acknowledge') return batchShapes(shot, flight, at, row)
  const isRefused = cargo.error !== undefined
  return [
    circle(key, isRefused ? 'refusal' : 'ack', at, 10),
    glyph(`${key} sign`, 'sign on-token', at, isRefused ? CROSS : CHECK),
  ]
}

/** The way of the message's centre. Returns undefined if one of its ends is hidden. */
function wayOf(shot: Shot, { kind, message, cargo }: Carrying, row: Row): Route | undefined {
  const { from, to, arrivedUs = shot.atUs } = message
  const history = shot.film.histories.get(cargo.partition)!
  const baseOffset = cargo.baseOffset ?? history.recording.pictureAt(arrivedUs - 1).replicas.get(to)?.endOffset ?? 0
  const half = (Math.min(cargo.count, DOTS_MAX) - 1) / 2
  const placeIn = (each: Row): Point => {
    if (!shot.shows('topics')) return centreOf(shot.layout.nodes.find(({ machine }) => machine.id === each.node)!.box)
    const first = shot.firstOffsetOf(each)
    const { x, y } =
      shot.slotOf(each, clamp(baseOffset, first, first + each.slots * each.lines - 1)) ?? centreOf(each.box)
    return { x: Math.min(x + half * each.pitch, each.box.x + each.box.width - each.pitch / 2), y }
  }
  if (kind === 'copy') {
    const source = shot.rowOf(cargo.partition, from)
    return source && bow(placeIn(source), placeIn(row), Math.min(60, Math.abs(row.slotsY - source.slotsY) / 4))
  }
  const card = shot.cardOf(kind === 'produce' ? from : to)
  if (card === undefined || (kind === 'acknowledge' && !shot.shows('acks'))) return undefined
  const route = routeOf(shot, card, row, kind === 'fetch' ? 'read' : 'write')
  if (kind === 'acknowledge') return route.toReversed()
  const tray = centreOf(trayOf(card))
  const slot = placeIn(row)
  if (kind === 'fetch') return [tray, ...route, slot].toReversed()
  // New records jump over the log to its end.
  const edge = route.at(-1)!
  const y = edge.y - (shot.shows('topics') ? Math.min(2.8 * row.radius + 8, Math.abs(slot.x - edge.x) / 4) : 0)
  return [tray, ...route, ...curve(edge, { x: edge.x + (slot.x - edge.x) / 4, y }, { x: slot.x, y: y - 10 }, slot)]
}

function dotsOf({ film }: Shot, { cargo, message }: Carrying): readonly Dot[] {
  const { count, records, baseOffset, partition } = cargo
  const history = film.histories.get(partition)!
  return Array.from({ length: count > DOTS_MAX ? DOTS_MAX - 1 : count }, (_, index): Dot => {
    if (baseOffset !== undefined) return dotAt(film, history.locate(message.from, baseOffset + index, message.sentUs))
    const record = isInternal(partition) ? undefined : records?.[index]
    return {
      ...dotOfRecord(film, record?.key, record && film.authors.get(record.value)),
      mark: record?.isTombstone ? 'tombstone' : undefined,
    }
  })
}

/** The dots of one batch, in a capsule. */
function batchShapes(shot: Shot, flight: Carrying, at: Point, { radius, pitch }: Row): readonly Shape[] {
  const {
    key,
    cargo: { count },
  } = flight
  const dots = dotsOf(shot, flight)
  const more = count > dots.length ? `+${count - dots.length}` : ''
  const width = (dots.length - 1) * pitch + 2 * radius + 8 + (more === '' ? 0 : widthOf(more) + 8)
  const left = clamp(at.x - width / 2, 1, shot.layout.width - width - 1)
  return [
    rect(`${key} capsule`, 'capsule', { x: left, y: at.y - radius - 4, width, height: 2 * radius + 8 }, radius + 4),
    ...dots.flatMap((dot, index) =>
      dotShapes(`${key} ${index}`, dot, { x: left + 4 + radius + index * pitch, y: at.y, radius }, 'passing'),
    ),
    ...(more === '' ? [] : [text(`${key} more`, 'right passing', { x: left + width - 8, y: at.y }, more)]),
  ]
}
