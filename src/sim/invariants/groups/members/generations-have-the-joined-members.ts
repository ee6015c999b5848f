import type { GroupChange } from '../../../../broker/observe/group-events.ts'
import { errorCode, errorName } from '../../../../protocol/errors.ts'
import type { FactOf } from '../../../model/facts.ts'
import { protocolRule } from '../../invariant.ts'
import { differenceOf, firstProblem, inGroup, nameOf } from '../messages.ts'

export const generationsHaveTheJoinedMembers = protocolRule('S16 generations have the joined members', {
  statement:
    'A classic group begins its next generation when all members have joined or the deadline has passed. Its leader has joined, ' +
    'its protocol has won the vote, and each member receives this result.',
  source: 'KIP-62; KIP-134; KIP-394; KIP-814',
  on: {
    ClassicGroupChanged: (_, fact) => {
      const { change, call } = fact
      if (change.type === 'GenerationBegun' || change.type === 'GroupEmptied')
        return inGroup(fact, problemOfGeneration(fact, change))
      if (change.type !== 'MemberJoined' || change.replacedId !== undefined) return undefined
      const isAccepted = call?.api === 'JoinGroup' && call.waitsFor === 'members'
      const errors = call?.errors.map(errorName).join(' or ')
      return inGroup(
        fact,
        isAccepted ? undefined : `${change.clientId} became a member, but its request must fail with ${errors}`,
      )
    },
    GroupCallAnswered: (_, { call }) => {
      if (call.api !== 'JoinGroup' && call.api !== 'LeaveGroup') return undefined
      const isAccepted = call.error === errorCode.NONE || call.error === errorCode.MEMBER_ID_REQUIRED
      if (!isAccepted || call.term === undefined) return undefined
      const needsId = call.error === errorCode.MEMBER_ID_REQUIRED && call.after.consumer === undefined
      const problem =
        needsId && call.expected === undefined ? 'no member id was issued' : differenceOf(call.expected, call.response)
      return problem === undefined || `in the response to ${nameOf(call)}, ${problem}`
    },
  },
})

function problemOfGeneration(
  { term, classic }: FactOf<'ClassicGroupChanged'>,
  change: Extract<GroupChange, { readonly type: 'GenerationBegun' | 'GroupEmptied' }>,
): string | undefined {
  const { joinDeadline, all, members } = classic
  const isDue =
    (joinDeadline?.isInitial === false && classic.hasAllJoined) || term.mayHaveExpired(joinDeadline?.earliest)
  const hasJoined = (id: string | null): boolean => members.get(id ?? '')?.join !== undefined
  const absent = all.find(
    ({ id, instanceId }) => change.type === 'GroupEmptied' || (instanceId === null && !hasJoined(id)),
  )
  const problem =
    firstProblem(
      [!isDue, 'began before all members had joined and before the deadline'],
      [change.generation !== classic.generation + 1, `follows generation ${classic.generation}`],
      [absent !== undefined, `began while ${absent?.clientId} was a member that was not part of it`],
    ) ??
    (change.type === 'GroupEmptied'
      ? undefined
      : firstProblem(
          [!hasJoined(change.leaderId), 'has a leader that has not joined'],
          [
            hasJoined(classic.leaderId) && change.leaderId !== classic.leaderId,
            'has a new leader, although the previous one has joined',
          ],
          [
            !classic.preferredProtocols.includes(change.protocol),
            `has the protocol ${change.protocol}, which has not won the vote`,
          ],
          [change.members !== all.length, `has ${change.members} members instead of ${all.length}`],
        ))
  return problem && `generation ${change.generation} ${problem}`
}
