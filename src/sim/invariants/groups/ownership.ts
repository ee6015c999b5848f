import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { isRestartOf, reportedBy } from '../../model/groups/call.ts'
import { assignmentIn, partitionNames } from '../../model/groups/catalog.ts'
import { type ConsumerMember, FIRST_EPOCH, type Identity, membersOf } from '../../model/groups/consumer-group.ts'
import { without } from '../../model/metadata/node-lists.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { guarantee, protocolRule } from '../invariant.ts'
import { ofConsumerGroup, ofGroup, ofSuccess, type Written } from './listeners.ts'

export const onePartitionHasOneOwner = guarantee('S16 one partition has one owner', {
  statement:
    'A partition and an instance id belong to one member of a group at a time. A classic member receives the committed assignment of its leader. ' +
    'In a consumer group, a member keeps a partition until it reports that it no longer has it, and its instance id until it has left.',
  source: 'KIP-345; KIP-848; KAFKA-8225; KAFKA-17228',
  GroupWritten: ofGroup((fact) => {
    const { term, before } = fact
    const { classic, consumer } = fact.after
    if (consumer !== undefined && consumer !== before.consumer) {
      const shared = sharedBy(membersOf(consumer), (key) => term.catalog.namesOf([key]))
      return shared || findProblem(membersOf(before.consumer), (one) => takenFrom(fact, one, consumer.successorOf(one)))
    }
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
  if (now.id !== id && epoch !== MEMBER_EPOCH.away && !member.isClassic && !now.isClassic)
    return `${now.clientId} has taken the instance id ${instanceId} from ${clientId}, which has not left`
  // A member that has left holds nothing.
  const reported = now.epoch === MEMBER_EPOCH.away ? [] : call && reportedBy(call, member)
  const taken = without(member.held, now.held).filter((key) => reported?.includes(key) ?? true)
  if (taken.length === 0) return false
  return `${term.catalog.namesOf(taken)} was taken from ${clientId}, which has not confirmed its revocation`
}

export const memberEpochsNeverFall = protocolRule('S8 member epochs never fall', {
  statement:
    'The epochs of a consumer group or a share group, of its target and of its members never fall, and none is above the one before it in this list.',
  source: 'KIP-848',
  GroupWritten: ofConsumerGroup(
    ({ call }, after, before) =>
      problemOf('the group', before?.epoch, after.epoch, before === undefined ? after.epoch : before.epoch + 1) ||
      problemOf('the target assignment', before?.targetEpoch, after.targetEpoch, after.epoch) ||
      findProblem(membersOf(after), (one) => {
        const earlier = isRestartOf(call, one) ? undefined : before?.members.get(one.id)
        return one.epoch !== MEMBER_EPOCH.away && problemOf(one.clientId, earlier?.epoch, one.epoch, after.targetEpoch)
      }),
    // A reset takes an epoch above that of the states that an earlier group has left.
    ({ call }, after, before) =>
      problemOf(
        'the group',
        before?.epoch,
        after.epoch,
        call?.api === 'ShareGroupHeartbeat' ? (before?.epoch ?? FIRST_EPOCH) + 1 : Infinity,
      ) ||
      problemOf('the target assignment', before?.targetEpoch, after.targetEpoch, after.epoch) ||
      findProblem(after.all, ({ id, clientId, epoch }) =>
        problemOf(clientId, before?.members.get(id)?.epoch, epoch, after.targetEpoch),
      ) ||
      (after.members.size === 0 &&
        after.targetEpoch !== after.epoch &&
        'the group is empty, but waits for a target assignment'),
  ),
})

function problemOf(whose: string, earlier: number | undefined, epoch: number, epochMax: number): string | undefined {
  if (epoch < (earlier ?? 0)) return `the epoch of ${whose} fell from ${earlier} to ${epoch}`
  return epoch > epochMax ? `the epoch of ${whose} is ${epoch}, but it can be at most ${epochMax}` : undefined
}
