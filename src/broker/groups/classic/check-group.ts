/** What must hold between the fields of a classic group after every step. */

import { assert } from '../../../world/assert.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupTimer } from './group-events.ts'

/** `isRunning` says whether a timer of the group is set, and `timers` is the number of those that are. */
export function checkGroup(group: ClassicGroup, isRunning: (timer: GroupTimer) => boolean, timers: number): void {
  const { phase, members, expected } = group
  members.check()
  if (phase.kind === 'empty') assert(members.size === 0, 'an empty group has no members')
  if (phase.kind === 'stable' || phase.kind === 'completing') assert(members.size > 0, 'a generation has members')
  assert(isRunning('rebalance') === (phase.kind === 'preparing'), 'the join deadline runs while members rejoin')
  for (const memberId of expected) {
    assert(!members.has(memberId), 'a pending id does not belong to a member')
    assert(isRunning({ memberId }), 'a pending id expires')
  }
  for (const member of members.values()) checkMember(group, member, isRunning({ memberId: member.id }))
  const known: readonly GroupTimer[] = [
    'rebalance',
    'sync',
    ...[...members.keys(), ...expected].map((memberId) => ({ memberId })),
  ]
  assert(known.filter(isRunning).length === timers, 'the session timer of a member ends with it')
}

function checkMember({ phase }: ClassicGroup, member: ClassicMember, hasSession: boolean): void {
  const { joining, syncing, isNew, owesSync } = member
  assert(hasSession || joining !== undefined || syncing !== undefined, 'a member that waits for nothing has a session')
  assert(!isNew || (phase.kind === 'preparing' && joining !== undefined), 'a new member waits for its first generation')
  assert(syncing === undefined || phase.kind === 'completing', 'SyncGroup waits only for the assignment')
  assert(joining === undefined || phase.kind !== 'completing', 'JoinGroup does not wait for the assignment')
  assert(!owesSync || phase.kind !== 'preparing', 'no sync is owed while members rejoin')
}
