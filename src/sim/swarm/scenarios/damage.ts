/** Damage at rest: bits flip while a broker is down. Source: the durability contract. */

import type { Chooser } from '../../draws/chooser.ts'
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
  if (replicationFactor < 2 || topics.length === 0 || !choose.oneIn('is-damaged', 3)) return []
  const node = choose.pick('node', brokers)
  const kind = choose.pick('stop', ['clean-restart', 'clean-restart', 'process-kill', 'power-loss'] as const)
  const others = choose.oneIn('stop-together', 2) ? brokers.filter((id) => id !== node) : []
  const stopped = { on: 'event', type: 'BrokerStopped', nth: 1, node } as const
  const drawRot = (purpose: string) => drawStrike(choose.within(purpose), scope, ['rot']) as StrikeOf<'rot'>
  const chain: Link[] = [
    ...others.map((id): Link => ({ node: id, trigger: afterMs(0), strike: { kind: 'clean-restart', downMs: 1500 } })),
    { node, trigger: afterMs(choose.pick('later', [0, 50, 300])), strike: { kind, downMs: 300 } },
    { node, trigger: kind === 'clean-restart' ? stopped : afterMs(1), strike: { ...drawRot('segment'), path: '.log' } },
    { node, trigger: afterMs(0), strike: drawRot('any-file') },
    { trigger: afterMs(choose.between('election', 800, 3000)), strike: { kind: 'preferred-election' } },
  ]
  return [delayedBy(drawStartMs(choose, scope, FIRST_MS), chain)]
}
