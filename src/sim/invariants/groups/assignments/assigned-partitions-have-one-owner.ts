import type { FactOf } from '../../../model/facts.ts'
import {
  heldBy,
  membersOf,
  reportedBy,
  successorOf,
  usesClassicProtocol,
} from '../../../model/groups/consumer-group.ts'
import { namesOf, without } from '../../../model/groups/partition-keys.ts'
import { AWAY_EPOCH, type ConsumerGroup, type ConsumerMember } from '../../../model/groups/stored-group.ts'
import type { Term } from '../../../model/groups/term.ts'
import { guarantee } from '../../invariant.ts'
import { findProblem, inGroup } from '../messages.ts'

export const assignedPartitionsHaveOneOwner = guarantee('S16 assigned partitions have one owner', {
  statement:
    'In a consumer group, a partition belongs to one member at a time. It is taken from a member only when that member reports ' +
    'that it no longer has it. A static member keeps its instance id until it has left.',
  source: 'KIP-848; KIP-345; KAFKA-17228',
  on: {
    GroupWritten: (_, fact) => {
      const [before, after] = [fact.before.consumer, fact.after.consumer]
      if (after === undefined || after === before) return undefined
      const problem =
        findProblem(membersOf(after), (member) => sharedBy(fact.term, after, member)) ??
        findProblem(membersOf(before), (member) => takenFrom(fact, member, successorOf(member, after)))
      return inGroup(fact, problem)
    },
  },
})

function sharedBy({ catalog }: Term, group: ConsumerGroup, member: ConsumerMember): string | undefined {
  const { instanceId } = member.subscriber
  return findProblem(
    membersOf(group).filter(({ id }) => id > member.id),
    (other) => {
      const both = `both ${member.id} and ${other.id}`
      if (instanceId !== null && instanceId === other.subscriber.instanceId)
        return `${both} have the instance id ${instanceId}`
      const shared = heldBy(member).filter((key) => heldBy(other).includes(key))
      return shared.length === 0 ? undefined : `${both} own ${namesOf(catalog, shared)}`
    },
  )
}

/** The classic protocol cannot release an instance id, so the new member takes it over at once. */
function takenFrom(
  { term, call }: FactOf<'GroupWritten'>,
  member: ConsumerMember,
  now: ConsumerMember | undefined,
): string | undefined {
  if (now === undefined || now === member) return undefined
  const { instanceId, clientId } = member.subscriber
  if (
    now.id !== member.id &&
    member.epoch !== AWAY_EPOCH &&
    !usesClassicProtocol(member) &&
    !usesClassicProtocol(now)
  ) {
    return `${now.subscriber.clientId} has taken the instance id ${instanceId} from ${clientId}, which has not left`
  }
  const lost = without(heldBy(member), heldBy(now))
  // A member that has left holds nothing.
  const reported = now.epoch === AWAY_EPOCH ? [] : call && reportedBy(call, member)
  const taken = reported === undefined ? lost : lost.filter((key) => reported.includes(key))
  return taken.length === 0
    ? undefined
    : `${namesOf(term.catalog, taken)} was taken from ${clientId}, which has not confirmed its revocation`
}
