/** An operator changes the voters of a dynamic quorum throughout a run, in addition to the run's other faults. KIP-853. */

import type { Chooser } from '../../draws/chooser.ts'
import { afterMs, type Chain, delayedBy, type Link } from '../faults/chain.ts'
import { drawStrike, type FaultScope } from '../faults/scope.ts'
import { failures, leaderAppends, wipedVoter } from './quorum.ts'

/** The time for one round, in milliseconds. */
const ROUND_MS = 4000
const ROUNDS_MAX = 8

export function voterChanges(choose: Chooser, scope: FaultScope, initialVoters: number): readonly Chain[] {
  const { controllers, draft } = scope
  const count = Math.min(ROUNDS_MAX, 2 + Math.floor(draft.lastMs / ROUND_MS))
  const stepMs = Math.floor(draft.lastMs / count)
  // After a removal, the loss budget rarely allows an empty disk.
  const replacements = controllers.length > 2 ? choose.pick('replacements', [0, 0, 1, count]) : 0
  const rounds = Array.from({ length: count }, (_, index) => {
    const each = choose.within(index)
    const round = index < replacements ? replacement(each, scope) : removals(each, scope)
    return delayedBy(index * stepMs + each.between('start', 0, stepMs), round)
  })
  return [...controllers.slice(initialVoters).map((node) => [addition(choose, node, 512)]), ...rounds]
}

function replacement(choose: Chooser, scope: FaultScope): Chain {
  const wipe = wipedVoter.draw(choose, scope)
  return [...wipe, { ...addition(choose, wipe[0]!.node as number, ROUND_MS), follows: 0 }]
}

/** One or two voters leave, often while a node fails. Later all controllers are added again. */
function removals(choose: Chooser, scope: FaultScope): Chain {
  const drawNode = (each: Chooser) => (each.oneIn('leader', 2) ? 'leader' : each.pick('node', scope.controllers))
  const leaving = choose.several(
    'removals',
    1,
    2,
    (each): Link => ({
      node: drawNode(each),
      trigger: afterMs(each.upTo('gap', 64)),
      strike: { kind: 'voter-removal' },
    }),
  )
  const failing = choose.several(
    'failures',
    0,
    2,
    (each): Link => ({
      node: drawNode(each),
      trigger: each.oneIn('at-append', 2) ? leaderAppends : afterMs(each.upTo('delay', 64)),
      strike: drawStrike(each, scope, failures, each.between('duration', 1, 2 * scope.electionMs)),
      follows: 0,
    }),
  )
  return [
    ...leaving,
    ...failing,
    ...scope.controllers.map((node) => ({ ...addition(choose, node, ROUND_MS), follows: 0 })),
  ]
}

function addition(choose: Chooser, node: number, withinMs: number): Link {
  return { node, trigger: afterMs(choose.between(`addition-${node}`, 0, withinMs)), strike: { kind: 'voter-addition' } }
}
