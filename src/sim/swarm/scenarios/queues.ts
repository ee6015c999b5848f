/** Faults in the middle of the work of share groups. They come on top of a plan's other faults. */

import { type Api, apis } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { shareOperationsOf } from '../draft.ts'
import { afterMs, aroundRequest, atRequest, type Chain, delayedBy } from '../faults/chain.ts'
import { drawQuickRestart, drawStrike, type FaultScope, separations } from '../faults/scope.ts'
import { drawStartMs } from '../faults/times.ts'

/** A leader or a share coordinator restarts or is cut off while it handles records, or a member is. */
export function interruptedDeliveries(choose: Chooser, scope: FaultScope): readonly Chain[] {
  if (shareOperationsOf(scope.draft).length === 0) return []
  return choose.several('rounds', 1, 3, (round) => delayedBy(drawStartMs(round, scope), drawRound(round, scope)))
}

/** The requests of the operations that replace the state of a group. */
const resetApis: Readonly<Record<string, Api>> = {
  rewind: apis.alterShareGroupOffsets,
  forget: apis.deleteShareGroupOffsets,
  'delete-group': apis.deleteGroups,
  'probe-fetches': apis.alterShareGroupOffsets,
}

/** A group's coordinator loses its place during a reset, or its request to a share coordinator arrives after the members are back. */
export function interruptedResets(choose: Chooser, scope: FaultScope): readonly Chain[] {
  if (scope.brokers.length < 2) return []
  return shareOperationsOf(scope.draft).flatMap(({ id, kind, atMs }) => {
    const api = resetApis[kind]
    const own = choose.within(`${id}`)
    // A probe resets its group in each of its operations.
    if (api === undefined || (kind === 'probe-fetches' && !own.oneIn('of-probe', 4))) return []
    return [delayedBy(Math.max(0, atMs - 100), drawReset(own, scope, api))]
  })
}

function drawReset(choose: Chooser, scope: FaultScope, api: Api): Chain {
  const forMs = choose.pick('for', [1500, 3000, 6000])
  if (choose.oneIn('separates', 4))
    return [{ trigger: atRequest(api, 1), strike: drawStrike(choose, scope, [...separations, 'blocked-port'], forMs) }]
  const late = {
    trigger: { on: 'request', api: apis.initializeShareGroupState.key, nth: 1 },
    strike: { kind: 'late-message', byMs: forMs, resetsSender: true },
  } as const
  if (choose.oneIn('stays', 2)) return [late]
  return [late, { node: 'same', trigger: afterMs(0), strike: drawQuickRestart(choose, scope) }]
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
  const type = choose.pick('event', [
    'ShareRecordsAcquired',
    'ShareRecordsSettled',
    'ShareStateDecided',
    'ShareAcknowledgementEnded',
  ])
  const trigger = choose.oneIn('at-request', 2) ? atAcknowledgement : ({ on: 'event', type, nth } as const)
  return [
    {
      trigger,
      strike: choose.oneIn('restarts', 2) ? drawQuickRestart(choose, scope) : drawStrike(choose, scope, separations),
    },
  ]
}
