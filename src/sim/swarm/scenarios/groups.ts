/**
 * Scenarios about consumer groups. Sources: KIP-62, KIP-345; Kleppmann, "How to do distributed locking", 2016, on processes
 * that sleep through the loss of what they hold.
 */

import type { MemberProfile } from '../../../workloads/history/operation.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import type { Strike } from '../../faults/kinds/table.ts'
import { settingOf } from '../draft.ts'
import { afterMs, aroundRequest } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { drawStrike, type FaultScope, memberApis, restarts } from '../faults/scope.ts'
import { drawOutageMs } from '../faults/times.ts'

/** A member is paused or cut off, usually for longer than its group waits, and then continues as if nothing had happened. */
export const absentMember: Scenario = {
  weight: ({ members }) => (members.length > 0 ? 40 : 0),
  roundMs: 1500,
  draw: (choose, scope) => {
    const { actor, profile } = choose.pick('member', scope.members)
    const strike = drawAbsence(choose, scope, profile)
    if (choose.oneIn('by-time', 4)) return [{ trigger: afterMs(0), client: actor, strike }]
    return [{ trigger: atMemberRequest(choose, profile), client: 'asker', strike }]
  },
}

/** A coordinator fails while it serves a member, and its successor is slow to load the groups. */
export const slowCoordinatorFailover: Scenario = {
  weight: ({ members }) => (members.length > 0 ? 24 : 0),
  roundMs: 4000,
  draw: (choose, scope) => [
    {
      trigger: atMemberRequest(choose, choose.pick('member', scope.members).profile),
      strike: drawStrike(choose, scope, restarts),
    },
    {
      trigger: { on: 'disk', operation: 'read', nth: 1, afterState: 'coordinator-loading' },
      strike: { kind: 'slow-operation', byMs: choose.pick('by', [300, 1500, 4000]) },
    },
  ],
}

/**
 * A coordinator restarts, and reads with which it loads its groups fail. If too many do, the groups are not served until its next
 * restart, which members that must process records cannot wait for.
 */
export const failedCoordinatorLoad: Scenario = {
  weight: ({ members }) => (members.length > 0 ? 12 : 0),
  roundMs: 4000,
  draw: (choose, scope) => {
    const attempts = settingOf(scope.draft, 'internal.coordinator.load.attempts')
    const failures = scope.draft.workload.writesRecords ? 1 : choose.pick('failures', [1, attempts - 1, attempts])
    const read = { on: 'disk', operation: 'read', nth: 1, path: '__consumer_offsets-0' } as const
    return [
      { trigger: afterMs(0), strike: drawStrike(choose, scope, restarts) },
      ...Array.from({ length: failures }, (_, at) => ({
        trigger: at === 0 ? ({ ...read, afterState: 'coordinator-loading' } as const) : read,
        strike: { kind: 'disk-error' } as const,
      })),
      ...(failures < attempts
        ? []
        : [{ trigger: afterMs(500), strike: drawStrike(choose.within('again'), scope, restarts) }]),
    ]
  },
}

/** Draws how a member is absent. Some absences end before the group can notice them. */
export function drawAbsence(choose: Chooser, scope: FaultScope, { sessionMs, pollMs }: MemberProfile): Strike {
  const forMs = drawOutageMs(choose, scope, choose.pick('timeout', [sessionMs, sessionMs, pollMs, sessionMs + pollMs]))
  return drawStrike(choose, scope, ['pause', 'pause', 'partition', 'stall', 'reset-connections'], forMs)
}

function atMemberRequest(choose: Chooser, { protocol }: MemberProfile): Trigger {
  return aroundRequest(choose, choose.pick('api', memberApis[protocol ?? 'classic']), choose.upTo('nth', 4))
}
