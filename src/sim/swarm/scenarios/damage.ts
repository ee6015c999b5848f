/** Damage at rest: bytes change while brokers are down. Source: the durability contract. */

import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import type { StrikeOf } from '../../faults/fault-kind.ts'
import { afterMs, type Chain, delayedBy, type Link } from '../faults/chain.ts'
import { drawStrike, type FaultScope } from '../faults/scope.ts'
import { drawStartMs } from '../faults/times.ts'

/** By then there are records. */
const FIRST_MS = 500

/**
 * A broker stops or crashes, and bits flip in a segment and in any other file. It returns as a follower, or as a leader, because the others have stopped
 * too or because it is the preferred one.
 */
export function damageAtRest(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const { brokers, replicationFactor, topics } = scope
  if (replicationFactor < 2 || topics.length === 0) return []
  if (!choose.oneIn('is-damaged', 3))
    return choose.oneIn('are-several-damaged', 5) ? [onSeveralReplicas(choose, scope)] : []
  const node = choose.pick('node', brokers)
  const kind = choose.pick('stop', ['clean-restart', 'clean-restart', 'process-kill', 'power-loss'] as const)
  const others = choose.oneIn('stop-together', 2) ? brokers.filter((id) => id !== node) : []
  const stopped = { on: 'event', type: 'BrokerStopped', nth: 1, node } as const
  const drawRot = (purpose: string) => drawStrike(choose.within(purpose), scope, ['rot']) as StrikeOf<'rot'>
  const bytes = choose.pick('bytes', [1, 1, 2, 9])
  const chain: Link[] = [
    ...others.map((id): Link => ({ node: id, trigger: afterMs(0), strike: { kind: 'clean-restart', downMs: 1500 } })),
    { node, trigger: afterMs(choose.pick('later', [0, 50, 300])), strike: { kind, downMs: 300 } },
    {
      node,
      trigger: kind === 'clean-restart' ? stopped : afterMs(1),
      strike: { ...drawRot('segment'), path: '.log', bytes },
    },
    { node, trigger: afterMs(0), strike: drawRot('any-file') },
    { trigger: afterMs(choose.between('election', 800, 3000)), strike: { kind: 'preferred-election' } },
  ]
  return [delayedBy(drawStartMs(choose, scope, FIRST_MS), chain)]
}

/**
 * The brokers stop one after another, and then two or three get a damaged batch. It begins early, because a
 * repair takes many events.
 */
function onSeveralReplicas(choose: Chooser, scope: FaultScope): Chain {
  const { brokers } = scope
  const whenStopped = (node: number | undefined): Trigger =>
    node === undefined ? afterMs(0) : { on: 'event', type: 'BrokerStopped', nth: 1, node }
  const stops = brokers.map(
    (node, at): Link => ({
      node,
      trigger: whenStopped(brokers[at - 1]),
      strike: { kind: 'clean-restart', downMs: 600 },
    }),
  )
  const damages = brokers.toReversed().map((node, at): Link => {
    const strike = drawStrike(choose.within(`batch-${node}`), scope, ['damaged-batch'])
    return { node, trigger: whenStopped(at === 0 ? node : undefined), strike }
  })
  const chain = [...stops, ...damages.slice(0, choose.pick('damaged', [2, 3, 3]))]
  return delayedBy(choose.between('start', FIRST_MS, 3 * FIRST_MS), chain)
}
