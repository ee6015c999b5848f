/**
 * One frame of the cluster's picture. It is a pure function of the recording and the cursor, so playing, stepping and
 * rewinding all give the same picture of a moment.
 */

import { conditionOf } from '../film/condition.ts'
import type { Film } from '../film/film.ts'
import type { Shape } from '../shape.ts'
import { bubbleOf } from './bubbles.ts'
import { cardShapes, groupShapes } from './clients.ts'
import { anomaliesOf, footerShapes } from './footer.ts'
import type { Size } from './layout.ts'
import { clusterShapes, countdownShapes, nodeShapes, topicShapes } from './nodes.ts'
import { rowShapes } from './rows.ts'
import { type FrameOptions, Shot } from './shot.ts'
import { trafficShapes } from './traffic.ts'
import { leaderMoveShapes, ownerMoveShapes, registryWireShapes, wireShapes } from './wires.ts'

/** The size is in the picture's own units. */
export interface Frame extends Size {
  /** A narrow picture is as high as its content needs. A wide one has the proportions of its place. */
  readonly isNarrow: boolean
  /** From back to front. */
  readonly shapes: readonly Shape[]
}

export function frameOf(film: Film, atUs: number, options: FrameOptions): Frame {
  const shot = new Shot(film, atUs, options)
  const { nodes, rows, width, height, isNarrow } = shot.layout
  const cards = shot.layout.cards.filter(({ machine }) => shot.cardOf(machine.id) !== undefined)
  const conditions = new Map(film.machines.map((machine) => [machine.id, conditionOf(film, machine, atUs)]))
  const isDown = (node: number | undefined): boolean => conditions.get(node ?? -1)?.state === 'down'
  const lost = [...film.histories.values()].flatMap((history) => history.lostAt(atUs))
  const still = [
    ...clusterShapes(shot),
    ...groupShapes(shot),
    ...registryWireShapes(shot),
    ...cards
      .filter(({ machine }) => machine.role === 'producer')
      .flatMap((card) => cardShapes(shot, card, conditions.get(card.machine.id)!)),
    ...nodes.flatMap((place) => nodeShapes(shot, place, conditions.get(place.machine.id)!)),
    ...topicShapes(shot, isDown(rows[0]?.node)),
    ...cards.flatMap((card) => wireShapes(shot, card, conditions.get(card.machine.id)!)),
    ...rows.flatMap((row) => rowShapes(shot, row, lost, isDown(row.node))),
    ...cards
      .filter(({ machine }) => machine.role !== 'producer')
      .flatMap((card) => cardShapes(shot, card, conditions.get(card.machine.id)!)),
  ]
  const anomalies = anomaliesOf(shot, lost)
  const bubbles = cards.flatMap((card) => bubbleOf(shot, card, anomalies.length > 0 ? [shot.layout.footer] : []) ?? [])
  const shapes = [
    ...still,
    ...footerShapes(shot, anomalies, still, bubbles),
    ...nodes.flatMap((place) => countdownShapes(shot, place, conditions.get(place.machine.id)!)),
    ...(shot.shows('partitions') ? [...leaderMoveShapes(shot), ...ownerMoveShapes(shot)] : []),
    ...trafficShapes(shot),
    ...bubbles.flatMap((bubble) => bubble.shapes),
  ]
  return { width, height, isNarrow, shapes }
}
