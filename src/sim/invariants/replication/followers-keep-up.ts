import { LOCAL } from '../../model/clock.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { innerCheck } from '../invariant.ts'
import { byReplica, leaderOfEpoch } from './followers.ts'

const NEEDS = [...LOCAL, 'network'] as const

/** A follower's state, and since when it has stayed in that state although its leader is ahead or gets no fetch. */
interface Standstill {
  readonly position: readonly unknown[]
  readonly sinceUs: number
}

export const followersKeepUp = innerCheck<WeakMap<Replica, Standstill>>('L1 followers keep fetching', {
  statement:
    "An undisturbed follower keeps fetching, and moves towards its leader's log end, high watermark and log start offset.",
  source: 'KIP-101; KIP-107; KIP-392',
  initial: () => new WeakMap(),
  on: {
    NodeTick: (standstills, { node: id }, model) => {
      let isChecked: true | undefined
      for (const replica of model.node(id).replicas.values()) {
        const leader = replica.role === 'follower' ? leaderOf(model, replica) : undefined
        if (leader === undefined) {
          standstills.delete(replica)
          continue
        }
        isChecked = true
        const { leaderEpoch, startOffset, highWatermark, endOffset } = replica
        const lack = lackOf(replica, leader)
        const fetchedUs = lack === undefined ? model.leaderships.of(leader)?.fetches.get(id)?.atUs : -1
        const position = [leaderEpoch, startOffset, highWatermark, endOffset, fetchedUs]
        const standstill = standstills.get(replica)
        if (!standstill?.position.every((value, at) => value === position[at])) {
          standstills.set(replica, { position, sinceUs: model.nowUs })
          continue
        }
        const sinceUs = Math.max(standstill.sinceUs, replica.node.quietSinceUs(NEEDS), leader.node.quietSinceUs(NEEDS))
        if (!replica.node.hasWaited(sinceUs, patienceUs(model, replica, leader))) continue
        const waited = `${Math.round((model.nowUs - sinceUs) / 1000)} ms`
        return byReplica(
          replica,
          `has ${lack ?? 'sent no fetch'} of ${replica.name} from node ${leader.node.id} for ${waited}`,
          endOffset,
        )
      }
      return isChecked
    },
  },
})

/** The replica that leads in the follower's epoch, if it serves that follower at full speed. */
function leaderOf(model: Model, follower: Replica): Replica | undefined {
  const leader = leaderOfEpoch(follower)
  if (leader === undefined || !leader.node.isServing) return undefined
  const known = model.metadataHistory.at(leader.node.imageEnd).partitions.get(leader.log!.key)
  const isInSync = model.leaderships.of(leader)?.isr.includes(follower.node.id) === true
  return known?.replicas.includes(follower.node.id) && (isInSync || !(isThrottled(leader) || isThrottled(follower)))
    ? leader
    : undefined
}

function isThrottled({ recentConfigs }: Replica): boolean {
  return recentConfigs.some(({ leaderThrottled, followerThrottled }) => leaderThrottled + followerThrottled !== '')
}

function lackOf(follower: Replica, leader: Replica): string | undefined {
  if (follower.endOffset !== leader.endOffset) return `not reached the log end ${leader.endOffset}`
  if (follower.highWatermark < leader.highWatermark) return `not learned the high watermark ${leader.highWatermark}`
  return follower.startOffset < leader.startOffset
    ? `not learned the log start offset ${leader.startOffset}`
    : undefined
}

/** A fetch that was lost just before the disturbance ended must time out first. A few more may fail or find nothing. */
function patienceUs({ latencyUs }: Model, { node }: Replica, leader: Replica): number {
  const roundMs = node.setting('replica.fetch.wait.max.ms') + node.setting('replica.fetch.backoff.ms')
  return (
    (node.setting('replica.socket.timeout.ms') + 3 * roundMs) * 1000 +
    node.slackUs +
    leader.node.slackUs +
    200 * latencyUs
  )
}
