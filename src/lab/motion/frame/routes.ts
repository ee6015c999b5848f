/** The ways between clients and replicas. Lines are drawn along them, and records travel on them. */

import { type Box, centreOf, type Point } from '../shape.ts'
import type { Row } from './cluster-column.ts'
import type { Card } from './layout.ts'
import type { Shot } from './shot.ts'

export type Route = readonly Point[]

const CURVE_POINTS = 16
const CORNER = 10
const ARROW = 8

const leftOf = (box: Box): Point => ({ x: box.x, y: centreOf(box).y })
const rightOf = (box: Box): Point => ({ x: box.x + box.width, y: centreOf(box).y })

/** From the edge of the client's card to the edge of the row. */
export function routeOf({ layout, shows }: Shot, card: Card, row: Row, purpose: 'write' | 'read'): Route {
  const node = layout.nodes.find(({ machine }) => machine.id === row.node)!.box
  const isLeft = card.side === 'column' ? purpose === 'write' : card.side === 'left'
  const edgeOf = isLeft ? leftOf : rightOf
  const box = shows('partitions') ? row.box : (shows('topics') && layout.topicBox) || node
  const end = shows('partitions')
    ? { x: edgeOf(box).x, y: row.lines > 1 ? centreOf(box).y : row.slotsY }
    : { x: edgeOf(box).x, y: centreOf(node).y }
  const gate = { x: edgeOf(node).x, y: end.y }
  // A line to the left of a row would cross the name of a broker that is written there.
  const inside = isLeft && row.box.x - node.x > 40 ? [] : [end]
  if (card.side !== 'column') {
    const start = isLeft ? rightOf(card.box) : leftOf(card.box)
    const x = (start.x + gate.x) / 2
    // Both ends are straight, for the arrowheads.
    const by = isLeft ? ARROW : -ARROW
    const bend = curve(
      { ...start, x: start.x + (isLeft ? 0 : by) },
      { x, y: start.y },
      { x, y: gate.y },
      { ...gate, x: gate.x - (inside.length > 0 ? 0 : by) },
    )
    return [start, ...bend, gate, ...inside]
  }
  const start = edgeOf(card.box)
  const neighbours = layout.cards.filter(
    ({ machine, side }) => side === 'column' && (machine.role === 'producer') === (card.machine.role === 'producer'),
  )
  const lane = layout.isNarrow
    ? 7 + (neighbours.indexOf(card) * (isLeft ? 9 : 15)) / Math.max(2, neighbours.length - 1)
    : 22
  const x = gate.x + (isLeft ? -lane : lane)
  const turn = Math.sign(gate.y - start.y) * CORNER
  const inward = Math.min(CORNER, lane) * (isLeft ? 1 : -1)
  const corner = (y: number, by: number): Route => curve({ x: x + inward, y }, { x, y }, { x, y }, { x, y: y + by }, 4)
  return [start, ...corner(start.y, turn), ...corner(gate.y, -turn).toReversed(), ...inside]
}

/** From the top of a client, or of its group, to the nearer side of the registry. In a narrow picture it is straight. */
export function registryRouteOf({ layout }: Shot, { box, side }: Card, registry: Card): Route {
  if (side === 'column') return [centreOf(box), centreOf(registry.box)]
  const group = layout.groups.find(
    (each) => side === 'right' && each.box.y <= box.y && box.y < each.box.y + each.box.height,
  )
  const start = { x: centreOf(box).x, y: (group?.box ?? box).y }
  const end = side === 'left' ? leftOf(registry.box) : rightOf(registry.box)
  const corner = { x: start.x, y: end.y }
  return curve(start, corner, corner, end)
}

/** A cubic Bézier curve, as points. */
export function curve(from: Point, first: Point, second: Point, to: Point, count = CURVE_POINTS): Route {
  return Array.from({ length: count + 1 }, (_, index) => {
    const t = index / count
    const u = 1 - index / count
    const along = (axis: 'x' | 'y'): number =>
      u * u * u * from[axis] + 3 * u * t * (u * first[axis] + t * second[axis]) + t * t * t * to[axis]
    return { x: along('x'), y: along('y') }
  })
}

/** An arc between two points that are roughly above each other. A negative `by` bends it to the left. */
export function bow(from: Point, to: Point, by: number): Route {
  return curve(from, { x: from.x + by, y: from.y }, { x: to.x + by, y: to.y }, to)
}

/** The point at that share of the route's length. */
export function pointOn(route: Route, share: number): Point {
  const lengths = route.slice(1).map(({ x, y }, index) => Math.hypot(x - route[index]!.x, y - route[index]!.y))
  let left = share * lengths.reduce((sum, length) => sum + length, 0)
  for (const [index, length] of lengths.entries()) {
    const from = route[index]!
    const to = route[index + 1]!
    if (left < length)
      return { x: from.x + ((to.x - from.x) * left) / length, y: from.y + ((to.y - from.y) * left) / length }
    left -= length
  }
  return route.at(-1)!
}
