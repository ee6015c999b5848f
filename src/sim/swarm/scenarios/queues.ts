/** Faults in the middle of the work of share groups. They come on top of a plan's other faults. */

import { apis } from '../../../protocol/apis.ts'
import { jobQueue } from '../../../workloads/job-queue/job-queue.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { aroundRequest, type Chain, delayedBy } from '../faults/chain.ts'
import { drawQuickRestart, drawStrike, type FaultScope, separations } from '../faults/scope.ts'

/** A leader or a share coordinator restarts or is cut off while it handles records, or a member is. */
export function interruptedDeliveries(choose: Chooser, scope: FaultScope): readonly Chain[] {
  if (scope.draft.workload !== jobQueue) return []
  return choose.several('rounds', 1, 3, (round) =>
    delayedBy(round.between('start', 0, scope.draft.lastMs), drawRound(round, scope)),
  )
}

function drawRound(choose: Chooser, scope: FaultScope): Chain {
  const nth = choose.upTo('nth', 3)
  const atAcknowledgement = aroundRequest(choose, apis.shareAcknowledge, nth)
  if (choose.oneIn('of-member', 4)) {
    const strike = drawStrike(
      choose,
      scope,
      ['pause', 'partition', 'stall', 'reset-connections'],
      choose.pick('for', [300, 2500]),
    )
    return [{ trigger: atAcknowledgement, client: 'asker', strike }]
  }
  const type = choose.pick('event', ['ShareRecordsAcquired', 'ShareRecordsSettled', 'ShareStateDecided'])
  const trigger = choose.oneIn('at-request', 2) ? atAcknowledgement : ({ on: 'event', type, nth } as const)
  return [
    {
      trigger,
      strike: choose.oneIn('restarts', 2) ? drawQuickRestart(choose, scope) : drawStrike(choose, scope, separations),
    },
  ]
}
