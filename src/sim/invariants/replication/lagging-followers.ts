import { without } from '../../model/metadata/node-lists.ts'
import type { Leadership } from '../../model/partitions/facts.ts'
import { protocolRule } from '../invariant.ts'
import { byReplica, lagUsOf } from './followers.ts'

/** The state holds since when each follower has been behind a leader's log end, in the leader's current epoch. */
export const laggingFollowers = protocolRule('L1 lagging followers leave the ISR', {
  statement:
    'An undisturbed leader proposes to remove a follower at most 1.5 times replica.lag.time.max.ms after it was last caught up.',
  source: 'Kafka documentation, replica.lag.time.max.ms',
  initial: () => new WeakMap<Leadership, Map<number, number>>(),
  on: {
    NodeTick: (behindSince, { node: id }, model) => {
      const node = model.node(id)
      let isChecked: true | undefined
      for (const replica of node.replicas.values()) {
        const leadership = model.leaderships.of(replica)
        if (leadership === undefined || leadership.isr.length === 1 || leadership.proposed !== undefined) continue
        const behind = behindSince.get(leadership) ?? new Map<number, number>()
        behindSince.set(leadership, behind)
        for (const follower of without(leadership.isr, [id])) {
          const isAtEnd = leadership.fetches.get(follower)?.offset === replica.endOffset
          if (isAtEnd || !behind.has(follower)) behind.set(follower, model.nowUs)
          const laggingUs = (leadership.caughtUpUs.get(follower) ?? 0) + lagUsOf(replica)
          const sinceUs = Math.max(
            laggingUs,
            behind.get(follower)!,
            leadership.adoptedUs,
            node.quietSinceUs(['process']),
          )
          isChecked = true
          if (!node.hasWaited(sinceUs, lagUsOf(replica) / 2 + node.slackUs)) continue
          const lag = `${Math.round((model.nowUs - laggingUs + lagUsOf(replica)) / 1000)} ms`
          return byReplica(
            replica,
            `keeps node ${follower} in the ISR of ${replica.name}, although it was last caught up ${lag} ago`,
          )
        }
      }
      return isChecked
    },
  },
})
