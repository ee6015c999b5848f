/** The two sides of a fault between nodes. */

import type { Chooser } from '../../draws/chooser.ts'
import type { Disturbance } from '../fault-kind.ts'

/** Two sets of nodes. */
export interface Sides {
  readonly a: readonly number[]
  readonly b: readonly number[]
}

/**
 * Draws two disjoint sides from at least two nodes: one node against the rest, any two complementary sets, or just two
 * nodes, so that all others still reach both (Alquraan et al., "An Analysis of Network-Partitioning Failures in Cloud
 * Systems", OSDI 2018).
 */
export function drawSides(choose: Chooser, nodes: readonly number[]): Sides {
  const order = choose.shuffled('sides.order', nodes)
  const shape = choose.pick('sides.shape', ['one', 'one', 'any', 'any', 'pair'])
  const cut = shape === 'any' ? choose.between('sides.size', 1, nodes.length - 1) : 1
  const rest = order.slice(cut, shape === 'pair' ? 2 : undefined)
  return { a: rest.toSorted(ascending), b: order.slice(0, cut).toSorted(ascending) }
}

/** Every pair of a node of `a` and another node of `b`. */
export function pairsOf({ a, b }: Sides): readonly (readonly [number, number])[] {
  return a.flatMap((one) => b.filter((other) => other !== one).map((other) => [one, other] as const))
}

/** A fault between two sides counts as a disturbance of the smaller one. */
export function disturbsSmallerSide({ a, b, forMs }: Sides & { readonly forMs: number }): Disturbance {
  return { nodes: a.length <= b.length ? a : b, forMs, process: 'running' }
}

function ascending(one: number, other: number): number {
  return one - other
}
