import { errorCode } from '../../../../protocol/errors.ts'
import { assignmentIn } from '../../../model/groups/partition-keys.ts'
import type { ClassicRecord } from '../../../model/groups/stored-group.ts'
import { guarantee } from '../../invariant.ts'
import { differenceOf, findProblem, inGroup, nameOf } from '../messages.ts'

export const onePartitionHasOneOwner = guarantee('S16 one partition has one owner', {
  statement:
    'In a generation of a classic group, a partition and an instance id belong to one member. A member receives the assignment ' +
    'of the leader, and only after it is committed.',
  source: 'KIP-345; KAFKA-8225',
  on: {
    GroupWritten: (_, fact) => {
      const { classic } = fact.after
      return classic === undefined || classic === fact.before.classic ? undefined : inGroup(fact, sharedIn(classic))
    },
    ClassicGroupChanged: (_, fact) => {
      const { term, change, classic } = fact
      if (change.type === 'MemberJoined' && change.instanceId !== null && change.replacedId === undefined) {
        const owner = classic.all.find(({ instanceId }) => instanceId === change.instanceId)
        return inGroup(
          fact,
          owner && `both ${owner.id} and ${change.memberId} have the instance id ${change.instanceId}`,
        )
      }
      if (change.type !== 'GenerationCompleted') return undefined
      const { proposal } = classic
      const isCommitted =
        proposal !== undefined && proposal.after !== proposal.before && term.isCommitted(proposal.needsEnd)
      return inGroup(
        fact,
        isCommitted
          ? undefined
          : `members are sent an assignment for generation ${change.generation} that is not committed`,
      )
    },
    GroupCallAnswered: (_, { call }) => {
      if (call.api !== 'SyncGroup' || call.error !== errorCode.NONE || call.expected === undefined) return undefined
      const problem = differenceOf(call.expected, call.response)
      return problem === undefined || `in the response to ${nameOf(call)}, ${problem}`
    },
  },
})

function sharedIn({ members, generation, protocolType }: ClassicRecord): string | undefined {
  const owners = new Map<string, string>()
  return findProblem(members, ({ memberId, groupInstanceId, assignment }) => {
    const topics = protocolType === 'consumer' ? (assignmentIn(assignment)?.assignedPartitions ?? []) : []
    const partitions = topics.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`))
    return findProblem(
      groupInstanceId === null ? partitions : [`the instance id ${groupInstanceId}`, ...partitions],
      (what) => {
        const owner = owners.get(what)
        owners.set(what, memberId)
        return owner === undefined
          ? undefined
          : `both ${owner} and ${memberId} have ${what} in generation ${generation}`
      },
    )
  })
}
