/**
 * An operator changes the voters of a dynamic quorum throughout a run, in addition to the run's other faults. An _opening_ of
 * quick steps comes first, so that a short run completes several changes. KIP-853.
 */

import type { Chooser } from '../../draws/chooser.ts'
import type { NodeTarget, Trigger } from '../../faults/fault.ts'
import { voterRequests } from '../../faults/stranger/voter-requests.ts'
import { afterMs, type Chain, delayedBy, type Link } from '../faults/chain.ts'
import { drawQuickRestart, drawStrike, type FaultScope } from '../faults/scope.ts'
import { failures, leaderAppends, wipedVoter } from './quorum.ts'

/** About the time that the opening takes, and the time for a later round, in milliseconds. */
export const OPENING_MS = 2000
const ROUND_MS = 4000
const ROUNDS_MAX = 6

/** A part of the opening. Its first link has no trigger yet. `done`, counted from its last link, starts the next part. */
type Step = (choose: Chooser, scope: FaultScope) => { readonly links: Chain; readonly done: Trigger }
type Round = (choose: Chooser, scope: FaultScope) => Chain

/** The leader has appended a voter set, which no other node has yet. */
const appended: Trigger = { on: 'event', type: 'VotersAdopted', nth: 1, node: 'leader' }
const committed = (nth = 1): Trigger => ({ on: 'event', type: 'VotersCommitted', nth })
const elected: Trigger = { on: 'event', type: 'ControllerElected', nth: 1 }
const atOnce = afterMs(0)

/** `initialVoters` is undefined if the quorum starts static. */
export function voterChanges(choose: Chooser, scope: FaultScope, initialVoters: number | undefined): readonly Chain[] {
  const { controllers, draft } = scope
  const allowsLosses = controllers.length > 2 && initialVoters !== undefined
  const { steps, rounds } = choose.pick('style', allowsLosses ? [...withoutLosses, ...withLosses] : withoutLosses)
  // Any change upgrades a static quorum first.
  const joining = initialVoters === undefined ? controllers.slice(0, 1) : controllers.slice(initialVoters)
  const count = Math.min(ROUNDS_MAX, 1 + Math.floor(draft.lastMs / ROUND_MS))
  const stepMs = Math.max(ROUND_MS >> 1, Math.floor((draft.lastMs - OPENING_MS) / count))
  const later = Array.from({ length: count }, (_, index) => {
    const each = choose.within(index)
    const round = index < count - 1 ? each.pick('round', rounds) : removals
    return delayedBy(OPENING_MS + index * stepMs + each.between('start', 0, stepMs), round(each, scope))
  })
  const first = joining.length === 0 ? steps : [joins(joining), ...steps]
  return [opening(choose.within('opening'), scope, first), ...later, ...mistakes(choose.within('mistakes'), scope)]
}

interface Style {
  readonly steps: readonly Step[]
  readonly rounds: readonly Round[]
}

const withoutLosses: readonly Style[] = [
  { steps: [absentLeader, undoneRemoval, overlap], rounds: [removals] },
  { steps: [undoneRemoval, overlap, absentLeader], rounds: [removals] },
]

/** The loss budget rarely allows a move or an empty disk after a removal. */
const withLosses: readonly Style[] = [
  { steps: [quickMove, quickReplacement, absentLeader], rounds: [removals] },
  { steps: [quickReplacement, absentLeader], rounds: [removals] },
  { steps: [quickReplacement, quickMove, undoneRemoval], rounds: [removals] },
  { steps: [quickReplacement, quickMove], rounds: [replacement, move] },
]

/** Each step waits for the one before it, because clusters differ too much in their speed for fixed times. */
function opening(choose: Chooser, scope: FaultScope, steps: readonly Step[]): Chain {
  const chain: Link[] = []
  let trigger = afterMs(choose.upTo('start', 32))
  for (const [index, step] of steps.entries()) {
    const { links, done } = step(choose.within(index), scope)
    const from = chain.length
    for (const [at, { follows = at - 1, ...link }] of links.entries())
      chain.push({ ...link, ...(at === 0 && { trigger }), follows: from + follows })
    if (links.length > 0) trigger = done
  }
  return chain
}

function joins(nodes: readonly number[]): Step {
  return () => ({ links: nodes.map((node) => added(node, atOnce)), done: committed(nodes.length) })
}

/** The leader is removed, and is added again by its successor. It may restart meanwhile. */
function absentLeader(choose: Chooser, scope: FaultScope): ReturnType<Step> {
  const restart = {
    node: 'same',
    trigger: committed(),
    strike: drawQuickRestart(choose, scope, ['clean-restart', 'clean-restart', 'process-kill']),
  } as const
  const links = [removed('leader', atOnce), ...(choose.oneIn('restarts', 2) ? [restart] : []), added('same', elected)]
  return { links, done: committed() }
}

/** Two voters are removed at once, and return at once. The last voter cannot be removed. */
function overlap(choose: Chooser, { controllers }: FaultScope): ReturnType<Step> {
  const [one, other] = choose.shuffled('nodes', controllers) as [number, number]
  const second = removed(other, choose.oneIn('at-append', 2) ? appended : atOnce)
  // With two voters, the operator gives up the second removal once that has been refused.
  if (controllers.length === 2)
    return { links: [removed(one, atOnce), second, added(other, afterMs(256)), added(one, atOnce)], done: committed() }
  return { links: [removed(one, atOnce), second, added(one, committed(2)), added(other, atOnce)], done: committed(2) }
}

/**
 * The leader fails with a removal that no other node has, and its successor truncates that. After a short failure the leader resigns,
 * and after a long one the operator's request has timed out.
 */
function undoneRemoval(choose: Chooser, scope: FaultScope): ReturnType<Step> {
  const strike = choose.oneIn('is-long', 3)
    ? drawStrike(choose, scope, failures, choose.between('duration', scope.electionMs, 2 * scope.electionMs))
    : drawStrike(choose, scope, ['process-kill'], 1)
  // The operator gives up, or repeats the removal at the next leader first.
  const givesUp = choose.oneIn('gives-up', 2)
  const back = { ...added('same', givesUp ? elected : committed()), follows: 0 }
  const links = [removed(drawNode(choose, scope), atOnce), { node: 'leader', trigger: appended, strike } as const, back]
  return { links, done: givesUp ? afterMs(256) : committed() }
}

/** A voter moves, and updates its entry. */
function quickMove(choose: Chooser, scope: FaultScope): ReturnType<Step> {
  const strike = { kind: 'voter-move', downMs: choose.pick('down', [1, 50]) } as const
  // Other nodes remember the address of a leader.
  const node = choose.oneIn('follower', 4) ? choose.pick('node', scope.controllers) : 'leader'
  // A moved leader misses the election of its successor. Another start tells it sooner than its election timeout would.
  const restart = { node: 'same', trigger: elected, strike: { kind: 'process-kill', downMs: 1 } } as const
  return { links: [{ node, trigger: atOnce, strike }, ...(node === 'leader' ? [restart] : [])], done: committed() }
}

/** A voter loses its disk or its logs, and its new directory replaces the old one. That is hardest if it lists only itself. */
function quickReplacement(choose: Chooser, { controllers, brokers, draft }: FaultScope): ReturnType<Step> {
  const dedicated = controllers.filter((id) => !brokers.includes(id))
  // A broker's disk is rarely dispensable, and the opening would wait for a change that never comes.
  if (dedicated.length === 0) return { links: [], done: atOnce }
  const alone = dedicated.filter((id) => draft.nodes.find((node) => node.id === id)?.bootstrap === 'itself')
  const node = choose.pick('node', alone.length > 0 ? alone : dedicated)
  const kind = choose.pick('kind', ['lost-logs', 'lost-logs', 'lost-logs', 'replaced-disk'] as const)
  const links = [{ node, trigger: atOnce, strike: { kind, downMs: 1 } }, addition(choose, node, 128)]
  return { links, done: committed(2) }
}

function removed(node: NodeTarget, trigger: Trigger): Link {
  return { node, trigger, strike: { kind: 'voter-removal' } }
}

function added(node: NodeTarget, trigger: Trigger): Link {
  return { node, trigger, strike: { kind: 'voter-addition' } }
}

/** Mistaken requests and descriptions reach the leader before and during a change, and any controller afterwards. */
function mistakes(choose: Chooser, { controllers }: FaultScope): readonly Chain[] {
  const names = choose.shuffled('order', [...Object.keys(voterRequests), 'valid-static-quorum'])
  const sending = (...requests: readonly string[]) =>
    ({
      kind: 'invalid-requests',
      requests: ['quorum-description', ...requests.filter((name) => name !== 'quorum-description')],
    }) as const
  const during = choose.several('during', 2, 2, (each): Chain => {
    const trigger = { ...appended, nth: each.between('nth', 1, 4) }
    return [{ node: 'leader', trigger, strike: sending(each.pick('request', names)) }]
  })
  const anywhere = choose.several('anywhere', 3, 3, (each): Chain => {
    const trigger = afterMs(each.between('when', 0, OPENING_MS))
    return [{ node: drawNode(each, { controllers }), trigger, strike: sending(each.pick('request', names)) }]
  })
  const trigger = afterMs(choose.between('when', 0, OPENING_MS >> 2))
  return [[{ node: 'leader', trigger, strike: sending(...names) }], ...during, ...anywhere]
}

function replacement(choose: Chooser, scope: FaultScope): Chain {
  const [wipe, ...rest] = wipedVoter.draw(choose, scope)
  const loss: Link = { ...wipe!, strike: { kind: 'lost-logs', downMs: choose.pick('down', [1, 50, 500]) } }
  const returning = { ...addition(choose, wipe!.node as number, ROUND_MS), follows: 0 }
  return [choose.oneIn('logs-only', 2) ? loss : wipe!, ...rest, returning]
}

/** A voter moves to another address. Nodes fail soon afterwards, and one of them may never return. */
function move(choose: Chooser, scope: FaultScope): Chain {
  const downMs = choose.between('down', 1, 3 * scope.electionMs)
  const failing = choose.several('failures', 1, 3, (each): Link => {
    const failure = drawStrike(each, scope, failures, each.between('duration', 1, 3 * scope.electionMs))
    return {
      node: each.pick('node', scope.controllers),
      trigger: afterMs(downMs + each.between('delay', 0, ROUND_MS)),
      strike: each.oneIn('permanent', 4) ? { kind: 'lost-disk' } : failure,
      follows: 0,
    }
  })
  return [{ node: drawNode(choose, scope), trigger: afterMs(0), strike: { kind: 'voter-move', downMs } }, ...failing]
}

function drawNode(choose: Chooser, { controllers }: Pick<FaultScope, 'controllers'>): number | 'leader' {
  return choose.oneIn('leader', 2) ? 'leader' : choose.pick('node', controllers)
}

/** One or two voters leave, often while a node fails. Later all controllers are added again. */
function removals(choose: Chooser, scope: FaultScope): Chain {
  const leaving = choose.several(
    'removals',
    1,
    2,
    (each): Link => ({
      node: drawNode(each, scope),
      trigger: afterMs(each.upTo('gap', 64)),
      strike: { kind: 'voter-removal' },
    }),
  )
  const failing = choose.several(
    'failures',
    0,
    2,
    (each): Link => ({
      node: drawNode(each, scope),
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
  return added(node, afterMs(choose.between(`addition-${node}`, 0, withinMs)))
}
