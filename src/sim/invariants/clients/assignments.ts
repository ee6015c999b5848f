import { decodeSubscription } from '../../../protocol/consumer-protocol.ts'
import { assignedNames, namesOf } from '../../model/clients/member.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'

interface Member {
  readonly id: string
  readonly topics: readonly string[]
  readonly owned: readonly string[]
  readonly assigned: readonly string[]
}

export const leaderAssignments = innerCheck('S53 leaders assign evenly', {
  statement:
    'The leader of a classic group gives each partition to one subscriber, evenly. A cooperative leader withholds only partitions that their owners must revoke.',
  source: 'KIP-54, KIP-429',
  on: {
    AttemptSent(_, { client: { name, member, leaders }, attempt }) {
      const request = attempt.request('syncGroup')
      const joined = member?.joined
      // If the metadata has changed since the call began, the assignment is for other topics.
      if (
        !request ||
        joined?.leader !== request.memberId ||
        joined.skipAssignment ||
        leaders.topicsChangedUs > member!.syncStartedUs
      )
        return
      const members = joined.members.map(({ memberId: id, metadata }): Member => {
        const { topics, ownedPartitions } = decodeSubscription(metadata)
        const bytes = request.assignments.find(({ memberId }) => memberId === id)?.assignment
        return { id, topics, owned: namesOf(ownedPartitions), assigned: bytes ? assignedNames(bytes) : [] }
      })
      const outcome = checkEach(new Set(members.flatMap(({ topics }) => topics)), (topic) => {
        const partitions = Array.from({ length: leaders.partitionCount(topic) }, (_, index) => `${topic}-${index}`)
        return checkTopic(members, topic, partitions, joined.protocolName === 'range')
      })
      return typeof outcome === 'string' ? `as the leader of ${request.groupId}, ${name} ${outcome}` : outcome
    },
  },
})

function checkTopic(
  members: readonly Member[],
  topic: string,
  partitions: readonly string[],
  isRange: boolean,
): Outcome {
  const subscribers = members.filter(({ topics }) => topics.includes(topic))
  const loadOf = ({ assigned }: Member) => assigned.filter((one) => !isRange || partitions.includes(one)).length
  const all = members.flatMap(({ assigned }) => assigned)
  const withheld = isRange ? [] : members.flatMap(({ owned }) => owned).filter((one) => !all.includes(one))
  const leastLoad = Math.min(...subscribers.map(loadOf))
  return checkEach(partitions, (partition) => {
    const [owner, ...others] = members.filter(({ assigned }) => assigned.includes(partition))
    if (owner === undefined) return withheld.includes(partition) || `assigned ${partition} to nobody`
    const assigned = `assigned ${partition} to ${owner.id}`
    if (others.length > 0 || !subscribers.includes(owner)) return `${assigned}, who is not its one subscribed owner`
    const claimants = isRange ? [] : members.filter(({ owned }) => owned.includes(partition))
    if (claimants.length === 1 && claimants[0] !== owner) return `${assigned} before ${claimants[0]!.id} revoked it`
    return (
      loadOf(owner) <= leastLoad + withheld.length + 1 ||
      `${assigned}, who has ${loadOf(owner)} partitions while another has ${leastLoad}`
    )
  })
}
