/**
 * Waits for a healed cluster to recover. Each wait ends as soon as its condition holds or its time is up, and then a fact asks
 * the invariant for its verdict. The bounds are generous, because they only separate "late" from "never".
 */

import { convergenceProblem } from '../../invariants/metadata/images.ts'
import { catchUpOutcome } from '../../invariants/progress/replicas-catch-up.ts'
import { highestEpoch, leaderProblem } from '../../invariants/quorum/failovers.ts'
import type { EventLoop } from '../../loop/event-loop.ts'
import type { Model } from '../../model/model.ts'
import type { Run } from '../run.ts'
import type { Server } from '../server.ts'
import type { Site } from '../site.ts'
import { poll, SECOND_US, sleepUntil } from './deadlines.ts'

const RECOVERY_US = 60 * SECOND_US

export class Recovery {
  readonly #loop: EventLoop
  readonly #site: Site
  /** The ids of the site's nodes that were healed. */
  readonly #core: readonly number[]
  readonly #healedUs: number

  constructor({ machines: { loop } }: Run, site: Site, healed: readonly Server[]) {
    this.#loop = loop
    this.#site = site
    this.#core = site.servers.filter((server) => healed.includes(server)).map(({ id }) => id)
    this.#healedUs = loop.nowUs
  }

  /** Healing does not shorten a slow disk operation that has already begun. */
  disksIdle(): Promise<void> {
    const { clock } = this.#site.model
    return sleepUntil(this.#loop, Math.max(0, ...this.#core.map((id) => clock.quietSinceUs(id, ['disk']))))
  }

  /** L3 and L4: the quorum has a leader, every node has the committed metadata, and exactly the core is unfenced. */
  async converge(): Promise<void> {
    const { model } = this.#site
    if (!model.isCluster) return
    await this.#findLeader()
    const goal = { core: this.#core, endOffset: model.metadata.endOffset }
    await poll(this.#loop, RECOVERY_US, () => convergenceProblem(model, goal) === undefined)
    model.apply({ type: 'ConvergenceDue', ...goal })
  }

  /** L1: the replicas of each partition become equal, unless a service still writes to it. */
  async catchUp(): Promise<void> {
    const { model } = this.#site
    const brokers = this.#core.filter((id) => model.node(id).options.roles.includes('broker'))
    const isCaughtUp = () => typeof catchUpOutcome(model, brokers) !== 'object'
    // A slow disk may need longer for a long log, so the wait continues while the followers reduce their lag.
    let lag = Infinity
    let dueEnds: ReadonlyMap<string, number> = new Map()
    while (!isCaughtUp() && totalLag(model, brokers) < lag) {
      lag = totalLag(model, brokers)
      dueEnds = leaderEnds(model)
      await poll(this.#loop, RECOVERY_US, isCaughtUp)
    }
    model.apply({ type: 'CatchUpDue', brokers, dueEnds })
  }

  /** L3: the quorum keeps its leader, and a leader that stays cut off resigns. A single voter has no elections to watch. */
  async observeQuorum(): Promise<void> {
    const { model, servers } = this.#site
    if (model.voters.length < 2) return
    const voter = model.node(model.voters[0]!)
    const fetchTimeoutUs = Number(voter.setting('controller.quorum.fetch.timeout.ms')) * 1000
    const electionTimeoutUs = Number(voter.setting('controller.quorum.election.timeout.ms')) * 1000
    // A time-out that began during a fault may still expire after it.
    await sleepUntil(this.#loop, this.#quietSinceUs() + 2 * fetchTimeoutUs)
    await this.#findLeader()
    const fromEpoch = highestEpoch(model, this.#core)
    // The slowest cycle of instability is a leader that resigns after 1.5 fetch time-outs. It takes two to violate L3.
    const forUs = 3 * fetchTimeoutUs + electionTimeoutUs
    await sleepUntil(this.#loop, this.#loop.nowUs + forUs)
    const outside = servers.filter(({ id, process }) => !this.#core.includes(id) && !process.isGone).map(({ id }) => id)
    model.apply({ type: 'QuorumObserved', core: this.#core, outside, fromEpoch, forUs })
  }

  async #findLeader(): Promise<void> {
    const { model } = this.#site
    await poll(this.#loop, RECOVERY_US, () => leaderProblem(model, this.#core) === undefined)
    model.apply({ type: 'QuorumLeaderDue', core: this.#core })
  }

  /** The end of the last disturbance within the core. Leaving a node broken is a disturbance too. */
  #quietSinceUs(): number {
    const { model, servers } = this.#site
    return Math.max(servers.length > this.#core.length ? this.#healedUs : 0, model.clock.allQuietSinceUs(this.#core))
  }
}

function leaderEnds({ logs }: Model): ReadonlyMap<string, number> {
  const ends = new Map<string, number>()
  for (const [key, log] of logs) {
    const leader = log.replicas.find(({ node }) => node.id === log.partition?.leader)
    if (leader !== undefined) ends.set(key, leader.endOffset)
  }
  return ends
}

/** The number of offsets that the replicas on these brokers lack of what is committed. */
function totalLag({ logs }: Model, brokers: readonly number[]): number {
  let lag = 0
  for (const log of logs.values()) {
    for (const id of brokers)
      if (log.isAssignedTo(id)) lag += Math.max(0, log.endOffset - (log.replicaAt(id)?.endOffset ?? 0))
  }
  return lag
}
