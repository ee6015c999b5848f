/**
 * Admits a voter of the settings that has started without a metadata log. It cannot tell whether it is new or has lost its disk, and
 * with it what it has promised. So it first asks the other voters for their epochs, and takes no part in the quorum meanwhile.
 *
 *     asking ─▶ voting              Nobody has seen an election: the cluster is new.
 *     asking ─▶ copying ─▶ voting   Otherwise it follows the leader as an observer does, until it has caught up.
 *
 * If the settings name no other voter, it waits for a while whether one calls. From then on, and whenever its directory has
 * belonged to a dynamic quorum, only the log can make it a voter.
 *
 * Its fetches count towards commits, so it must not follow a leader that it has once helped to depose. It therefore copies only
 * after it has heard from a member of every majority to which it may have belonged. See docs/internals/decisions/0028-empty-voters.md.
 */

import { assert } from '../../world/assert.ts'
import { isFoundedByAll } from '../log/directory/uuids.ts'
import { isJoining, markDynamic, unmarkJoining, wasDynamic } from '../log/directory/voter-markers.ts'
import type { QuorumNodeOptions } from './quorum-node-options.ts'
import { PROBE } from './raft/raft-events.ts'
import type { VoterHistory } from './voters/voter-history.ts'

/** The pause between two rounds of questions doubles up to this. */
const PAUSE_MAX_US = 200_000

const LOST_QUORUM =
  'this controller has belonged to a dynamic quorum but has no metadata, so it waits for that quorum instead of starting a second ' +
  'one. List the other controllers in controller.quorum.bootstrap.servers. If there are none, restore the directory from a backup, ' +
  'or start a new cluster in an empty directory'

export class Admission {
  readonly #options: QuorumNodeOptions
  readonly #others: readonly number[]
  /** The epochs of the voters that have responded. */
  readonly #epochs = new Map<number, number>()
  /** Until then, a silent voter may just be starting, with the only metadata that is left. */
  readonly #waitsForAllUntilUs: number
  readonly #voters: VoterHistory
  #state: 'asking' | 'copying' | 'voting'
  #wasDynamic: boolean
  /** Whether a node that has seen an election has called. */
  #wasCalled = false

  constructor(options: QuorumNodeOptions, history: VoterHistory) {
    const { world, voters, directory, rules } = options
    this.#options = options
    this.#voters = history
    this.#waitsForAllUntilUs = world.clock.monotonicUs() + 2 * options.timeouts.fetchUs
    this.#others = voters.filter((id) => id !== directory.meta.nodeId)
    this.#wasDynamic = wasDynamic(world.disk)
    if (this.#wasDynamic && this.#others.length === 0 && rules.remembersDynamicQuorum) history.forgetStatic()
    const isVoter = history.latest.voters.includes(directory.meta.nodeId)
    this.#state = isVoter && isJoining(world.disk) ? 'asking' : 'voting'
  }

  get state(): 'asking' | 'copying' | 'voting' {
    return this.#state
  }

  /** Why this node cannot vote, and what to do. Undefined if it can, or if a majority would be enough to start a new cluster. */
  get obstacle(): string | undefined {
    if (this.#wasDynamic && this.#voters.latest.voters.length === 0) return LOST_QUORUM
    if (this.#state === 'voting') return undefined
    if (this.#epoch === 0 && !this.#wasDynamic) {
      const silent = this.#others.filter((id) => !this.#epochs.has(id))
      if (silent.length === 0 || !isFoundedByAll(this.#options.directory.meta.clusterId)) return undefined
      return (
        `this controller started with an empty directory, and the controllers ${silent.join(', ')} have not responded. They may have ` +
        'the metadata, so it does not start a new cluster without them. Start them, or see "A controller has lost its disk" in docs/running/recovery.md'
      )
    }
    return (
      'this controller started with an empty directory in a cluster that is not new, so it does not vote until it has copied the ' +
      `metadata from a leader. That needs the other controllers (${this.#others.join(', ')}) to run. If they cannot, see ` +
      '"A controller has lost its disk" in docs/running/recovery.md'
    )
  }

  /** Asks until the state changes, and then calls `done` with the highest epoch. */
  ask(done: (epoch: number) => void, pauseUs = 10_000): void {
    const { world, send } = this.#options
    let pending = this.#others.length
    const decide = (): void => {
      if (this.#wasCalled) this.#rejoin(() => done(0))
      else if (this.#isClusterNew) this.#admit(() => done(0))
      else world.clock.setTimer(pauseUs, () => this.ask(done, Math.min(2 * pauseUs, PAUSE_MAX_US)))
    }
    if (pending === 0) decide()
    for (const id of this.#others) {
      send(id, PROBE, (answer) => {
        if (this.#state !== 'asking') return
        if (answer !== undefined && answer.epoch >= 0) this.#heard(id, answer.epoch)
        if (this.#knowsLatestEpoch) {
          this.#state = 'copying'
          done(this.#epoch)
        } else if (--pending === 0) decide()
      })
    }
  }

  /** A node in this epoch has sent a request while this one was asking. */
  called(epoch: number): void {
    this.#wasCalled ||= epoch > 0 && this.#others.length === 0
  }

  /** Once a voter set is committed, the quorum is dynamic for the rest of its life, and a controller marks its directory. */
  committed(highWatermark: number): void {
    const { world, directory, isController } = this.#options
    if (this.#wasDynamic || isController === false || this.#voters.before(highWatermark).members.length === 0) return
    this.#wasDynamic = true
    markDynamic(world.disk, (error) => {
      if (error === undefined) return
      this.#wasDynamic = false
      directory.haltUnlessFull(error)
    })
  }

  /** The node has everything that the leader has committed. Calls `done` once it will also vote after a restart. */
  caughtUp(done: () => void): void {
    if (this.#state === 'voting') return done()
    this.#options.observer.info('this controller has copied the metadata, and votes from now on')
    // It is a follower now. After the sync it might be searching for a leader, which a voter never does.
    this.#state = 'voting'
    this.#admit(done)
  }

  /** Call it only after the node has taken a role. */
  check(): void {
    assert(this.#state !== 'asking', 'a node takes a role only after it has asked')
    assert(this.#state === 'voting' || this.#knowsLatestEpoch, 'a voter copies only in the latest epoch')
    assert(!this.#wasCalled || this.#wasDynamic, 'a lone controller that was called waits for its quorum')
  }

  #rejoin(done: () => void): void {
    const { world, directory } = this.#options
    markDynamic(world.disk, (error) => {
      if (error !== undefined) return directory.fail(error)
      this.#wasDynamic = true
      this.#voters.forgetStatic()
      this.#admit(done)
    })
  }

  #admit(done: () => void): void {
    const { world, directory } = this.#options
    unmarkJoining(world.disk, (error) => {
      if (error !== undefined) return directory.fail(error)
      this.#state = 'voting'
      done()
    })
  }

  #heard(id: number, epoch: number): void {
    const isNews = epoch > 0 && this.#epoch === 0
    this.#epochs.set(id, Math.max(epoch, this.#epochs.get(id) ?? 0))
    if (isNews) this.#options.observer.info(this.obstacle!)
  }

  get #epoch(): number {
    return Math.max(0, ...this.#epochs.values())
  }

  get #isClusterNew(): boolean {
    const { world, voters, directory } = this.#options
    const hasWaited = world.clock.monotonicUs() >= this.#waitsForAllUntilUs
    if (this.#others.length === 0) return hasWaited
    const needed = hasWaited && !isFoundedByAll(directory.meta.clusterId) ? voters.length >> 1 : this.#others.length
    return this.#epoch === 0 && !this.#wasDynamic && this.#epochs.size >= needed
  }

  /** A voter in epoch 0 does not count, because it may have lost its disk too. */
  get #knowsLatestEpoch(): boolean {
    return [...this.#epochs.values()].filter((epoch) => epoch > 0).length >= this.#options.voters.length / 2
  }
}
