import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import type { AtReplica } from '../../model/facts.ts'
import { listed, without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import type { FollowerFetch, Leadership } from '../../model/partitions/facts.ts'
import { innerCheck, protocolRule } from '../invariant.ts'
import { allowedLagUs, byReplica, isEligible, lagUsOf, maximalIsr } from './followers.ts'

export const highWatermark = protocolRule('S9 the high watermark follows the fetches', {
  statement:
    "A leader's high watermark is the offset that its ISR, and the followers about to join it, have confirmed in the current leader epoch. It is neither higher nor lower.",
  source: 'KIP-101; KIP-497; KIP-966',
  FollowerFetched: (_, { replica, follower, brokerEpoch, previousOffset }, { leaderships, metadataHistory }) => {
    const leadership = leaderships.of(replica)
    if (leadership === undefined) return undefined
    const registered = metadataHistory.at(replica.node.imageEnd).brokers.get(follower)
    if (registered?.isFenced === false && brokerEpoch >= 0 && brokerEpoch < registered.brokerEpoch) {
      const what = `counts a fetch of node ${follower} from broker epoch ${brokerEpoch}, which has ended`
      return byReplica(replica, what)
    }
    const confirmed = leadership.fetches.get(follower)?.offset ?? -1
    if (previousOffset === confirmed) return true
    const known = confirmed < 0 ? 'it had not fetched' : `it had fetched at ${confirmed}`
    const what = `counted on node ${follower} having ${replica.name} up to ${previousOffset}, but ${known} in leader epoch ${replica.leaderEpoch}`
    return byReplica(replica, what, previousOffset)
  },
  HighWatermarkMoved: (_, { replica, highWatermark: offset }, model) => {
    const leadership = model.leaderships.of(replica)
    if (leadership === undefined) return undefined
    const problem = tooHighProblem(model, replica, leadership, offset)
    if (problem === undefined) return true
    return byReplica(replica, `raises the high watermark of ${replica.name} to ${offset}, but ${problem}`, offset)
  },
  LeaderSettled: (_, { replica, leadership, sinceUs }, model) => {
    const { name, highWatermark: offset, node, endOffset, flushedEnd } = replica
    if (offset >= endOffset) return true
    const { isr, fetches, caughtUpUs } = leadership
    const confirmedBy = (id: number): number => (id === node.id ? Infinity : (fetches.get(id)?.offset ?? -1))
    if (isr.some((id) => confirmedBy(id) <= offset)) return true
    const configs = replica.recentConfigs
    const isTooSmall = ({ minInsyncReplicas }: LogConfig) => isr.length < minInsyncReplicas
    if (configs.some(isTooSmall) && isr.length < (replicaCount(model, replica, leadership) ?? Infinity)) return true
    const isRecent = (id: number): boolean =>
      sinceUs - (caughtUpUs.get(id) ?? -Infinity) <= lagUsOf(replica) * 1.01 + node.momentUs
    const counted = [...maximalIsr(leadership), ...[...caughtUpUs.keys()].filter(isRecent)]
    const ends = counted.map(confirmedBy)
    const due = Math.min(configs.some(({ flushMessages }) => flushMessages === 1) ? flushedEnd : endOffset, ...ends)
    if (offset >= due) return true
    const what = `keeps the high watermark of ${name} at ${offset}, although the ISR ${listed(isr)} has confirmed ${due}`
    return byReplica(replica, what, offset)
  },
})

function tooHighProblem(model: Model, replica: Replica, leadership: Leadership, offset: number): string | undefined {
  const { isr, fetches, caughtUpUs } = leadership
  let minInSync = Math.min(...replica.recentConfigs.map((each) => each.minInsyncReplicas))
  if (isr.length < minInSync) minInSync = Math.min(minInSync, replicaCount(model, replica, leadership) ?? 1)
  if (isr.length < minInSync) return `its ISR ${listed(isr)} is smaller than min.insync.replicas, ${minInSync}`
  const isJoiningBehind = ([id, fetch]: [number, FollowerFetch]): boolean =>
    fetch.offset < offset &&
    !replica.node.mayHaveWaited(caughtUpUs.get(id) ?? -Infinity, allowedLagUs(model, replica, id)) &&
    isEligible(model, replica, id, fetch)
  const counted = [...maximalIsr(leadership), ...[...fetches].filter(isJoiningBehind).map(([id]) => id)]
  const behind = without(counted, [replica.node.id]).find((id) => (fetches.get(id)?.offset ?? -1) < offset)
  if (behind === undefined) return undefined
  const fetch = fetches.get(behind)
  const role = isr.includes(behind) ? 'is in the ISR' : 'is about to join the ISR'
  return `node ${behind} ${role} and has ${fetch === undefined ? 'not fetched' : `fetched only at ${fetch.offset}`} in this epoch`
}

export const highWatermarksAreKept = innerCheck('S9 high watermarks are checkpointed', {
  statement:
    'A restarted replica has the high watermark that it had at a clean shutdown, or else one checkpoint interval before the crash.',
  source: 'Kafka documentation, replica.high.watermark.checkpoint.interval.ms',
  scope: 'node',
  initial: () => new Checkpoints(),
  NodeTick(state, fact, model) {
    const node = model.node(fact.node)
    const intervalUs = node.setting('replica.high.watermark.checkpoint.interval.ms') * 1000
    if (state.sample.size > 0 && !node.hasHadTime(state.sampledUs, intervalUs)) return
    state.confirmSample()
    state.takeSample(node, model.nowUs)
  },
  BrokerStopping: (state, { node }, model) => state.takeSample(model.node(node), model.nowUs),
  ProcessEnded(state, { node, how }, model) {
    if (how === 'clean' && model.node(node).quietSinceUs(['disk', 'space']) <= state.sampledUs) state.confirmSample()
    state.sample.clear()
  },
  LogTruncated: forget,
  LogBegunAnew: forget,
  LogMissing: forget,
  // A crash may have taken records below the checkpoint, and later records at their offsets do not inherit it.
  LogLoaded: ({ durable }, { replica, endOffset }) =>
    void durable.set(replica, Math.min(durable.get(replica) ?? 0, endOffset)),
  ReplicaRoleChanged: ({ durable }, { replica, role, highWatermark }) => {
    const expected = Math.min(durable.get(replica) ?? 0, replica.endOffset)
    if (replica.role !== 'none' || role === 'none' || expected === 0) return undefined
    const message = `${replica.name} starts with the high watermark ${highWatermark}, but must have checkpointed ${expected}`
    return highWatermark >= expected || { message, offset: highWatermark }
  },
})

/** The number of replicas that the leader knows of. Its image may be ahead of its partition or behind it. */
export function replicaCount({ metadataHistory }: Model, { log }: Replica, { partitionEpoch }: Leadership) {
  return metadataHistory.partitionAt(log?.key ?? '', partitionEpoch)?.replicas.length
}

class Checkpoints {
  /** The high watermark that each replica's checkpoint must have reached. */
  readonly durable = new WeakMap<Replica, number>()
  /** The high watermarks of the node's replicas at `sampledUs`. */
  readonly sample = new Map<Replica, number>()
  sampledUs = -Infinity

  takeSample({ replicas }: Node, nowUs: number): void {
    this.sample.clear()
    this.sampledUs = nowUs
    for (const replica of replicas.values())
      if (replica.role !== 'none') this.sample.set(replica, replica.highWatermark)
  }

  confirmSample(): void {
    for (const [replica, offset] of this.sample) this.durable.set(replica, offset)
  }
}

function forget({ durable, sample }: Checkpoints, { replica }: AtReplica): void {
  durable.delete(replica)
  sample.delete(replica)
}
