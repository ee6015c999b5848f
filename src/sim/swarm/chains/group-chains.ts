/**
 * Blows on groups where members process records. Some strike members: one stands still, or is cut off, for longer than its group
 * waits, and goes on as if nothing had happened. Some strike coordinators: one falls at what it is asked or answers, and the next
 * takes long to read what groups have put on record.
 *
 * They go by what any member asks, and by times. Sources: KIP-62 (members that are alive and do not get on), KIP-345; Kleppmann,
 * "How to do distributed locking", 2016, for processes that sleep through the loss of what they hold.
 */

import type { GroupProtocol } from '../../../client/group/group-options.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import type { MemberProfile } from '../../../workloads/history/operation.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { Fault, Strike, Trigger } from '../../plan/plan.ts'

/** Ids of the first fault, above those of all other faults. */
const FIRST_OF_GROUPS = 129
const FAULTS_OF_ROUND = 2
const FIRST_OF_ABSENCES = 400
const ABSENCES_MAX = 20

/** What members ask while they come, stay and go on; commits most of all. */
const asked: Readonly<Record<GroupProtocol, readonly Api[]>> = {
  classic: [
    ...[apis.joinGroup, apis.joinGroup, apis.syncGroup, apis.syncGroup, apis.heartbeat],
    ...[apis.offsetCommit, apis.offsetCommit, apis.offsetCommit, apis.offsetFetch],
  ],
  consumer: [
    ...[apis.consumerGroupHeartbeat, apis.consumerGroupHeartbeat, apis.consumerGroupHeartbeat],
    ...[apis.offsetCommit, apis.offsetCommit, apis.offsetFetch],
  ],
}

/** In two of three plans with members of groups. `lastMs` is when the last operation begins. */
export function groupChains(draw: PlanDraw, operations: readonly PlannedOperation[], lastMs: number): readonly Fault[] {
  const members = operations.flatMap(({ actor, member }) => (member === undefined ? [] : [{ actor, member }]))
  if (members.length === 0 || draw('group-chains', 0, 3) === 0) return []
  return Array.from({ length: 2 + draw('group-chains.count', 0, 4) }, (_, round): readonly Fault[] => {
    const id = FIRST_OF_GROUPS + FAULTS_OF_ROUND * round
    const { actor, member } = oneOf(draw, 'group-chains.member', members, round)
    const isOfMember = draw('group-chains.side', round, 2) === 0
    const trigger = drawTrigger(draw, round, asked[member.protocol ?? 'classic'], lastMs)
    if (!isOfMember) return fallOfCoordinator(draw, round, id, trigger)
    const client = trigger.on === 'time' ? actor : 'asker'
    return [{ id, trigger, client, strike: drawAbsence(draw, round, member) }]
  }).flat()
}

/** For plans that are drawn for their workload: members are held up at many of their requests, not at one or two. */
export function manyAbsences(draw: PlanDraw, operations: readonly PlannedOperation[]): readonly Fault[] {
  const members = operations.flatMap(({ member }) => member ?? [])
  return Array.from({ length: members.length === 0 ? 0 : draw('absences', 0, ABSENCES_MAX + 1) }, (_, index) => {
    const id = FIRST_OF_ABSENCES + index
    const member = oneOf(draw, 'absences.member', members, index)
    const api = oneOf(draw, 'absences.api', asked[member.protocol ?? 'classic'], index).key
    const trigger = { on: 'event', type: 'RequestAnswered', api, nth: 1 + draw('absences.nth', index, 8) } as const
    return { id, trigger, client: 'asker', strike: drawAbsence(draw, id, member) }
  })
}

function drawTrigger(draw: PlanDraw, round: number, ofMember: readonly Api[], lastMs: number): Trigger {
  if (draw('group-chains.way', round, 3) === 0) {
    return { on: 'time', atMs: draw('group-chains.time', round, lastMs + 1) }
  }
  const type = oneOf(draw, 'group-chains.event', ['RequestStarted', 'RequestAnswered'] as const, round)
  const nth = 1 + draw('group-chains.nth', round, 1 << (1 + draw('group-chains.scale', round, 4)))
  return { on: 'event', type, nth, api: oneOf(draw, 'group-chains.api', ofMember, round).key }
}

/** Some are back before anybody can have missed them. */
function drawAbsence(draw: PlanDraw, round: number, { sessionMs, pollMs }: MemberProfile): Strike {
  const kind = oneOf(
    draw,
    'group-chains.absence',
    ['pause', 'pause', 'partition', 'stall', 'reset-connections'] as const,
    round,
  )
  const missedMs = oneOf(draw, 'group-chains.missed', [0, sessionMs, sessionMs, pollMs, sessionMs + pollMs], round)
  const forMs = missedMs + oneOf(draw, 'group-chains.for', [50, 300, 1000, 3000, 8000], round)
  switch (kind) {
    case 'pause':
      return { kind, forMs }
    case 'partition':
      return {
        kind,
        direction: oneOf(draw, 'group-chains.cut', ['requests', 'responses', 'both'] as const, round),
        forMs,
      }
    case 'stall':
      return { kind, direction: oneOf(draw, 'group-chains.held', ['requests', 'responses'] as const, round), forMs }
    case 'reset-connections':
      return { kind }
  }
}

function fallOfCoordinator(draw: PlanDraw, round: number, id: number, trigger: Trigger): readonly Fault[] {
  const kind = oneOf(draw, 'group-chains.fall', ['process-kill', 'power-loss', 'clean-restart'] as const, round)
  const downMs = oneOf(draw, 'group-chains.down', [1, 50, 500, 3000], round)
  const byMs = oneOf(draw, 'group-chains.slow', [300, 1500, 4000], round)
  const nth = 1 + draw('group-chains.read', round, 4)
  return [
    { id, trigger, strike: { kind, downMs } },
    {
      id: id + 1,
      after: id,
      strike: { kind: 'slow-operation', byMs },
      trigger: { on: 'disk', operation: 'read', nth, path: '__consumer_offsets' },
    },
  ]
}
