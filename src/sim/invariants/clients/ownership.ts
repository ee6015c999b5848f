import type { TopicPartition } from '../../../client/topic-partition.ts'
import { decodeSubscription } from '../../../protocol/consumer-protocol.ts'
import type { Client } from '../../model/clients/client.ts'
import { namesOf } from '../../model/clients/member.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

export const ownership = guarantee('S53 members read what they own', {
  statement:
    'A group consumer takes only partitions that it was assigned, returns only their records, and reports them when it joins. It reports them as lost if, and only if, it may have been removed.',
  source: 'KIP-429, KIP-848',
  on: {
    MemberPollEnded(_, { client, outcome }) {
      const { owned, removal, settings, isLeaving } = client.member!
      const what = `${client.name} of ${settings.groupId}`
      const check = (partitions: readonly TopicPartition[], holds: (one: TopicPartition) => boolean, problem: string) =>
        checkEach(partitions, (one) => holds(one) || `${what} ${problem} ${one.topic}-${one.partition}`)
      const isOwned = ({ topic, partition }: TopicPartition) => owned.has(`${topic}-${partition}`)
      if (outcome.kind === 'failed') return
      if (isLeaving && outcome.kind === 'records' && outcome.records.length === 0) return
      if (outcome.kind === 'lost') return checkLoss(client, what, outcome.partitions.length)
      if (removal !== undefined) return `${what} got ${removal}, but did not report its partitions as lost`
      if (outcome.kind === 'records') return check(outcome.records, isOwned, 'returned records, but does not own')
      if (outcome.kind === 'revoking') return check(outcome.partitions, isOwned, 'revoked, but does not own')
      return check(
        outcome.partitions,
        (one) => !isOwned(one) && client.member!.isGranted(one),
        'took, but was not newly assigned',
      )
    },
    AttemptSent(_, { client: { name, member }, attempt }) {
      const [protocol] = (member && attempt.request('joinGroup')?.protocols) ?? []
      if (protocol === undefined) return
      const claimed = namesOf(decodeSubscription(protocol.metadata).ownedPartitions).toSorted().join(', ')
      const owned = [...member!.owned].sort().join(', ')
      if (owned !== '' && member!.settings.assignors.includes('range'))
        return `${name} joined an eager rebalance, but still reads ${owned}`
      return claimed === owned || `${name} joined with [${claimed}], but reads [${owned}]`
    },
  },
})

function checkLoss(client: Client, what: string, count: number): Outcome {
  const { owned, mayHaveLeft, session } = client.member!
  if (count !== owned.size) return `${what} lost ${count} of its ${owned.size} partitions`
  // Without a session it was removed, or is joining and may have missed a generation.
  const hasCause = session === undefined || mayHaveLeft
  return hasCause || `${what} reported its partitions as lost, but is still a member`
}
