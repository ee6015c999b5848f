import type { FactOf } from '../../model/facts.ts'
import { listed, sameMembers, without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import type { FollowerFetch, Leadership } from '../../model/partitions/facts.ts'
import { protocolRule } from '../invariant.ts'
import { byReplica, isEligible, lagUsOf } from './followers.ts'

/** The state holds the followers that have just qualified for the ISR of a leader. */
export const leadersProposeTheRightIsr = protocolRule<
  WeakMap<Replica, { readonly follower: number; readonly atUs: number }>
>('S21 leaders propose the right ISR', {
  statement:
    'A leader proposes to add a follower exactly when it has caught up and its broker is active, and to remove one only after it has lagged for replica.lag.time.max.ms.',
  source: 'KIP-497; KIP-841; KIP-903; KAFKA-7128',
  initial: () => new WeakMap(),
  on: {
    IsrAdopted: (_, { replica, isr, partitionEpoch }, { metadataHistory }) => {
      const committed = metadataHistory.partitionAt(replica.log?.key ?? '', partitionEpoch)
      if (committed === undefined) return undefined
      if (sameMembers(isr, committed.isr) && committed.leaderEpoch === replica.leaderEpoch) return true
      const adopted = `the ISR ${listed(isr)} in leader epoch ${replica.leaderEpoch}`
      const actual = `partition epoch ${partitionEpoch} has the ISR ${listed(committed.isr)} in leader epoch ${committed.leaderEpoch}`
      return byReplica(replica, `leads ${replica.name} with ${adopted}, but ${actual}`)
    },
    FollowerFetched: (qualified, fact, model) => {
      const { replica, follower, offset, logStartOffset } = fact
      const leadership = model.leaderships.of(replica)
      if (leadership === undefined || leadership.proposed !== undefined || leadership.isr.includes(follower))
        return undefined
      const missed = qualified.get(replica)
      if (missed !== undefined && missed.atUs >= leadership.adoptedUs) {
        return byReplica(
          replica,
          `does not propose node ${missed.follower} for the ISR of ${replica.name}, although it has caught up`,
        )
      }
      const hasOnlyDeleted = offset <= replica.startOffset && logStartOffset < offset
      if (!hasOnlyDeleted && joinProblem(model, replica, follower, fact) === undefined)
        qualified.set(replica, { follower, atUs: model.nowUs })
      return undefined
    },
    IsrChangeAsked: (qualified, fact, model) => {
      const { replica, partitionEpoch } = fact
      const leadership = model.leaderships.of(replica)
      qualified.delete(replica)
      if (leadership === undefined) return undefined
      const problem = proposalProblem(model, leadership, fact)
      const change = `${listed(leadership.isr)} to ${listed(fact.isr.map(({ brokerId }) => brokerId))}`
      const what = `proposes to change the ISR of ${replica.name} from ${change} in partition epoch ${partitionEpoch}, but ${problem}`
      return problem === undefined || byReplica(replica, what)
    },
  },
})

function proposalProblem(
  model: Model,
  leadership: Leadership,
  { replica, isr, partitionEpoch }: FactOf<'IsrChangeAsked'>,
): string | undefined {
  const { fetches, caughtUpUs } = leadership
  if (leadership.proposed !== undefined) return 'another change is pending'
  if (partitionEpoch !== leadership.partitionEpoch)
    return `its ISR is that of partition epoch ${leadership.partitionEpoch}`
  for (const { brokerId: id, brokerEpoch } of isr) {
    const fetch = fetches.get(id)
    if (fetch !== undefined && fetch.brokerEpoch !== brokerEpoch)
      return `node ${id} fetched with broker epoch ${fetch.brokerEpoch}, not ${brokerEpoch}`
    if (leadership.isr.includes(id)) continue
    const problem = fetch === undefined ? 'has not fetched in this epoch' : joinProblem(model, replica, id, fetch)
    if (problem !== undefined) return `node ${id} ${problem}`
  }
  const keptUp = without(
    leadership.isr,
    isr.map(({ brokerId }) => brokerId),
  ).find(
    (id) =>
      fetches.get(id)?.offset === replica.endOffset ||
      !replica.node.mayHaveWaited(caughtUpUs.get(id) ?? -Infinity, lagUsOf(replica)),
  )
  return keptUp === undefined ? undefined : `node ${keptUp} has not lagged for ${lagUsOf(replica) / 1000} ms`
}

function joinProblem(
  model: Model,
  replica: Replica,
  follower: number,
  fetch: Pick<FollowerFetch, 'offset' | 'brokerEpoch'>,
): string | undefined {
  const needed = Math.max(replica.highWatermark, model.leaderships.of(replica)?.epochStart ?? 0)
  if (fetch.offset < needed) return `has fetched at ${fetch.offset}, and the records below ${needed} may be committed`
  return isEligible(model, replica, follower, fetch)
    ? undefined
    : 'is fenced or shutting down, or has restarted since its fetch'
}
