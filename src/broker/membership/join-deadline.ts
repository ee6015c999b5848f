/**
 * Limits how long a starting node waits to join its cluster, and logs what it is waiting for after a few seconds.
 *
 * A broker that is not registered within `initial.broker.registration.timeout.ms` exits, as in Kafka (KIP-631), so that
 * its operator notices. A controller-only node waits indefinitely, because the others may start much later.
 */

import type { Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { ClusterPlace } from '../config/cluster-settings.ts'
import type { Observer } from '../observe/observer.ts'
import type { QuorumNode } from '../quorum/quorum-node.ts'
import type { VoterLinks } from '../quorum/voters/voter-links.ts'
import type { BrokerLifecycle } from './lifecycle.ts'

export interface JoinDeadlineOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly place: ClusterPlace
  readonly quorum: Pick<QuorumNode, 'leader' | 'obstacle' | 'voterSet'>
  readonly voters: VoterLinks
  readonly lifecycle: Pick<BrokerLifecycle, 'refusal'>
}

/** The delay before the log line. Elections and concurrent starts normally take a second or two. */
const WARN_AFTER_US = 5_000_000

/** The timers of one startup. */
export class JoinDeadline {
  readonly #options: JoinDeadlineOptions
  readonly #timers: readonly Timer[]

  /** Starts the timers. */
  constructor(options: JoinDeadlineOptions) {
    const { world, observer, settings, place } = options
    this.#options = options
    const limitMs = settings.value('initial.broker.registration.timeout.ms')
    const tell = (): void => observer.warn(`still starting: ${this.#reason()}`)
    const giveUp = (): void => {
      const what = `broker ${place.nodeId} is not registered after ${limitMs} ms`
      world.halt(new Error(`${what} (initial.broker.registration.timeout.ms): ${this.#reason()}`))
    }
    const { clock } = world
    const limit = place.isBroker ? [clock.setTimer(limitMs * 1000, giveUp)] : []
    this.#timers = [clock.setTimer(WARN_AFTER_US, tell), ...limit]
  }

  /** Cancels the timers, because the node has joined. */
  met(): void {
    for (const timer of this.#timers) timer.cancel()
  }

  /** Describes what the node is waiting for and what to check. */
  #reason(): string {
    const { place, quorum, lifecycle, voters } = this.#options
    if (lifecycle.refusal !== undefined) return lifecycle.refusal
    if (quorum.obstacle !== undefined) return quorum.obstacle
    const { leaderId } = quorum.leader
    const { nodeId, bootstrapServers } = place
    if (leaderId >= 0 && leaderId !== nodeId) {
      return `controller ${voterText(leaderId, voters)} is the last known leader but has not responded; check that it is running and reachable from this node`
    }
    const ids = quorum.voterSet.voters
    if (ids.length === 0) {
      const servers = bootstrapServers.map(({ host, port }) => `${host}:${port}`).join(', ')
      return `no active controller was found through ${servers}; a majority of the voters must run. The first controllers of a new cluster need samsa format with --standalone or --initial-controllers`
    }
    const names = ids.map((id) => voterText(id, voters)).join(', ')
    const majority = Math.floor(ids.length / 2) + 1
    return `no active controller was found; ${majority} of the controllers ${names} must run, and reach one another and this node`
  }
}

function voterText(id: number, voters: VoterLinks): string {
  const address = voters.addressOf(id)
  return address === undefined ? String(id) : `${id}@${address.host}:${address.port}`
}
