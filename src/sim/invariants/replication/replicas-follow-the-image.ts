import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck } from '../invariant.ts'
import { byReplica } from './followers.ts'

/** The settings that a replica has reported, and the model's configuration that they were last found to match. */
interface Reported {
  readonly config: object
  matched: LogConfig | undefined
}

export const replicasFollowTheImage = innerCheck('S7 replicas follow the image', {
  statement:
    "A broker's replicas have the settings of its metadata image at once, and soon after also its assignments, leaders and ISRs.",
  source: 'KIP-226; KIP-631',
  initial: () => ({
    configs: new WeakMap<Replica, Reported>(),
    /** The state of each node's image, since when it has had it, and whether its replicas were found to match. */
    images: new Map<number, { readonly state: PastState; readonly sinceUs: number; isMatched: boolean }>(),
  }),
  ProcessEnded: ({ images }, { node }) => void images.delete(node),
  ReplicaConfigured({ configs, images }, { node, replica, config }) {
    configs.set(replica, { config, matched: undefined })
    images.delete(node)
  },
  NodeTick({ configs, images }, { node: id }, model) {
    const node = model.node(id)
    const state = model.metadataHistory.at(node.imageEnd)
    if (images.get(id)?.state !== state) {
      images.set(id, { state, sinceUs: model.nowUs, isMatched: false })
      const live = [...node.replicas.values()].filter((one) => one.role !== 'none' && state.topics.has(one.topicId!))
      const wrong = checkEach(live, (replica) => checkSettings(replica, configs.get(replica)))
      if (wrong !== undefined) return wrong
    }
    const image = images.get(id)!
    if (image.isMatched) return undefined
    const mismatch = firstMismatch(model, node, state)
    image.isMatched = mismatch === undefined
    // A log that could not be created is tried again with the next checkpoint.
    const intervalUs = node.setting('replica.high.watermark.checkpoint.interval.ms') * 1000
    const retryUs = node.mayBlameDisk(image.sinceUs - intervalUs) ? intervalUs : 0
    if (mismatch === undefined || !node.isOverdue(image.sinceUs, backlogUs(node, state) + retryUs)) return true
    const message = `${node.name} has applied the metadata up to offset ${node.imageEnd}, but ${mismatch.message}`
    return { ...mismatch, message }
  },
})

/** Each partition may wait to be created and changed, and each replica to be removed. Each slice of them waits for a timer. */
function backlogUs(node: Node, { partitions }: PastState): number {
  const steps = 2 * partitions.size + node.replicas.size
  return (steps / node.setting('internal.metadata.slice.partitions')) * node.options.timersLateUs
}

function checkSettings(replica: Replica, reported: Reported | undefined) {
  const { config } = replica
  if (reported === undefined || reported.matched === config) return undefined
  const actual = reported.config as LogConfig
  for (const field of Object.keys(config) as (keyof LogConfig)[]) {
    if (actual[field] === config[field] || String(actual[field]) === String(config[field])) continue
    const image = `its image at offset ${replica.node.imageEnd} says ${config[field]}`
    return byReplica(replica, `runs ${replica.name} with ${field} ${actual[field]}, but ${image}`)
  }
  reported.matched = config
  return undefined
}

function firstMismatch(model: Model, node: Node, state: PastState) {
  for (const [key, assigned] of state.partitions) {
    if (!assigned.replicas.includes(node.id)) continue
    const partition = state.nameOf(assigned)
    const replica = model.logs.get(key)?.replicaAt(node.id)
    if (replica === undefined || replica.role === 'none')
      return { partition, message: `has no replica of ${partition}` }
    const role = assigned.leader === node.id ? 'leader' : 'follower'
    if (replica.role !== role || replica.leaderEpoch !== assigned.leaderEpoch) {
      const message = `is ${replica.role} of ${partition} in epoch ${replica.leaderEpoch}, not ${role} in epoch ${assigned.leaderEpoch}`
      return { partition, message }
    }
    const known = model.leaderships.of(replica)?.partitionEpoch ?? Infinity
    if (known < assigned.partitionEpoch)
      return { partition, message: `leads ${partition} with the ISR of partition epoch ${known}` }
  }
  for (const { role, log, name: partition } of node.replicas.values()) {
    const isAssigned = state.partitions.get(log?.key ?? '')?.replicas.includes(node.id)
    if (role !== 'none' && !isAssigned) return { partition, message: `still has a replica of ${partition}` }
  }
  return undefined
}
