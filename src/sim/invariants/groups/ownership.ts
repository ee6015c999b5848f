import {
  heldBy,
  isRestartOf,
  membersOf,
  reportedBy,
  successorOf,
  usesClassicProtocol,
} from '../../model/groups/consumer-group.ts'
import { assignmentIn, namesOf, partitionNames } from '../../model/groups/partition-keys.ts'
import { AWAY_EPOCH, type ConsumerMember, type Identity } from '../../model/groups/stored-group.ts'
import { without } from '../../model/metadata/node-lists.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { guarantee, protocolRule } from '../invariant.ts'
import { ofConsumerGroup, ofGroup, ofSuccess, type Written } from './listeners.ts'

export const onePartitionHasOneOwner = guarantee('S16 one partition has one owner', {
  statement:
    'In a generation of a classic group, a partition and an instance id belong to one member. A member receives the assignment ' +
    'of the leader, and only after it is committed.',
  source: 'KIP-345; KAFKA-8225',
  on: {
    GroupWritten: ofGroup(({ before, after: { classic } }) => {
      if (classic === undefined || classic === before.classic) return undefined
      const owners = classic.members.map(({ memberId: id, groupInstanceId: instanceId, assignment }) => {
        const topics = classic.protocolType === 'consumer' ? assignmentIn(assignment)?.assignedPartitions : []
        return { id, instanceId, held: partitionNames(topics) }
      })
      const problem = sharedBy(owners, String)
      return problem && `${problem} in generation ${classic.generation}`
    }),
    ClassicGroupChanged: ofGroup(({ term, change, classic }) => {
      if (change.type === 'MemberJoined' && change.replacedId === undefined)
        return sharedBy([...classic.all, { id: change.memberId, instanceId: change.instanceId }], String)
      if (change.type !== 'GenerationCompleted') return undefined
      const { proposal } = classic
      const isCommitted = proposal && proposal.after !== proposal.before && term.isCommitted(proposal.needsEnd)
      return !isCommitted && `members are sent an assignment for generation ${change.generation} that is not committed`
    }),
    GroupCallAnswered: ofSuccess('in the response to', {
      SyncGroup: (call) => differenceOf(call.expected, call.response),
    }),
  },
})

export const assignedPartitionsHaveOneOwner = guarantee('S16 assigned partitions have one owner', {
  statement:
    'In a consumer group, a partition belongs to one member at a time. It is taken from a member only when that member reports ' +
    'that it no longer has it. A static member keeps its instance id until it has left.',
  source: 'KIP-848; KIP-345; KAFKA-17228',
  on: {
    GroupWritten: ofConsumerGroup((fact, after, before) => {
      const owners = membersOf(after).map((one) => ({ id: one.id, instanceId: one.instanceId, held: heldBy(one) }))
      const shared = sharedBy(owners, (key) => namesOf(fact.term.catalog, [key]))
      return shared || findProblem(membersOf(before), (member) => takenFrom(fact, member, successorOf(member, after)))
    }),
  },
})

type Owner = Omit<Identity, 'clientId'> & { readonly held?: readonly string[] }

function sharedBy(members: readonly Owner[], describe: (partition: string) => string): Finding {
  const owners = new Map<string, string>()
  for (const { id, instanceId, held = [] } of members) {
    for (const what of instanceId === null ? held : [`the instance id ${instanceId}`, ...held]) {
      if (owners.has(what))
        return `both ${owners.get(what)} and ${id} have ${held.includes(what) ? describe(what) : what}`
      owners.set(what, id)
    }
  }
  return false
}

/** The classic protocol cannot release an instance id, so the new member takes it over at once. */
function takenFrom({ term, call }: Written, member: ConsumerMember, now: ConsumerMember | undefined): Finding {
  if (now === undefined || now === member) return false
  const { id, epoch, instanceId, clientId } = member
  if (now.id !== id && epoch !== AWAY_EPOCH && !usesClassicProtocol(member) && !usesClassicProtocol(now))
    return `${now.clientId} has taken the instance id ${instanceId} from ${clientId}, which has not left`
  // A member that has left holds nothing.
  const reported = now.epoch === AWAY_EPOCH ? [] : call && reportedBy(call, member)
  const taken = without(heldBy(member), heldBy(now)).filter((key) => reported?.includes(key) ?? true)
  if (taken.length === 0) return false
  return `${namesOf(term.catalog, taken)} was taken from ${clientId}, which has not confirmed its revocation`
}

export const memberEpochsNeverFall = protocolRule('S8 member epochs never fall', {
  statement:
    'The epochs of a consumer group, of its target and of its members never fall, and none is above the one before it in this list.',
  source: 'KIP-848',
  on: {
    GroupWritten: ofConsumerGroup(
      ({ call }, after, before) =>
        problemOf('the group', before?.epoch, after.epoch, before === undefined ? after.epoch : before.epoch + 1) ||
        problemOf('the target assignment', before?.targetEpoch, after.targetEpoch, after.epoch) ||
        findProblem(membersOf(after), (one) => {
          const earlier = isRestartOf(call, one) ? undefined : before?.members.get(one.id)
          return one.epoch !== AWAY_EPOCH && problemOf(one.clientId, earlier?.epoch, one.epoch, after.targetEpoch)
        }),
    ),
  },
})

function problemOf(whose: string, earlier: number | undefined, epoch: number, epochMax: number): string | undefined {
  if (epoch < (earlier ?? 0)) return `the epoch of ${whose} fell from ${earlier} to ${epoch}`
  return epoch > epochMax ? `the epoch of ${whose} is ${epoch}, but it can be at most ${epochMax}` : undefined
}
