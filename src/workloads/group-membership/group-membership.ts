/**
 * The workload *group membership*. Members of both protocols come, go and misbehave, while administrators inspect and change their
 * groups, offsets and topics. No records are written.
 *
 * An operation with a `member` is one of `member-actor.ts`; the others are those of `administrator.ts`. The workload has no oracle
 * of its own, because what a coordinator must answer depends on the order in which it saw the requests. The simulator's invariants
 * of groups know that order.
 */

import { Actor } from '../actor/actor.ts'
import type { Workload } from '../workload.ts'
import { Administrator, administratorOperationKinds } from './administrator.ts'
import { MemberActor, memberOperationKinds } from './member-actor.ts'
import { planMembership } from './plan.ts'

export const groupMembership: Workload = {
  name: 'group-membership',
  summary:
    'Group members of both protocols come, go and misbehave, while administrators change their groups and topics.',
  operationKinds: [...memberOperationKinds, ...administratorOperationKinds],
  usesAnyTopic: true,
  operationProblem: ({ kind, member }) => {
    const isOfMember = memberOperationKinds.includes(kind)
    if (isOfMember === (member !== undefined)) return undefined
    return { field: 'member', expected: isOfMember ? 'the profile of a group member' : 'absent for an administrator' }
  },
  writesRecords: false,
  generate: planMembership,
  act: async (session, operations) => {
    const actor = new Actor(session)
    const member = new MemberActor(session)
    const administrator = new Administrator(session)
    for (const operation of operations) {
      await actor.until(operation.atMs)
      await (operation.member === undefined ? administrator : member).perform(operation)
    }
    administrator.close()
    await member.close()
  },
  readAll: () => Promise.resolve(),
  judge: () => [],
}
