/**
 * Admits a static voter that has started without a metadata log. It cannot tell whether it is new or has lost its disk, and with it
 * what it has promised. So it first asks the other voters for their epochs, and takes no part in the quorum meanwhile.
 *
 *     asking ─▶ voting              A majority, and everybody who responds, has seen no election: the cluster is new.
 *     asking ─▶ copying ─▶ voting   Otherwise it follows the leader as an observer does, until it has caught up.
 *
 * Its fetches count towards commits, so it must not follow a leader that it has once helped to depose. It therefore copies only
 * after it has heard from a member of every majority to which it may have belonged. See docs/internals/decisions/0028-empty-voters.md.
 */

import { isJoining, unmarkJoining } from '../log/directory/joining-marker.ts'
import type { QuorumNodeOptions } from './quorum-node-options.ts'
import { PROBE } from './raft/raft-events.ts'

/** The pause between two rounds of questions doubles up to this. */
const PAUSE_MAX_US = 200_000

export class Admission {
  readonly #options: QuorumNodeOptions
  readonly #others: readonly number[]
  /** The epochs of the voters that have responded. */
  readonly #epochs = new Map<number, number>()
  /** Until then, a silent voter may just be starting, with the only metadata that is left. */
  readonly #waitsForAllUntilUs: number
  #state: 'asking' | 'copying' | 'voting'

  constructor(options: QuorumNodeOptions) {
    const { world, voters, directory } = options
    this.#options = options
    this.#waitsForAllUntilUs = world.clock.monotonicUs() + 2 * options.timeouts.fetchUs
    this.#others = voters.filter((id) => id !== directory.meta.nodeId)
    this.#state = voters.includes(directory.meta.nodeId) && isJoining(world.disk) ? 'asking' : 'voting'
  }

  get state(): 'asking' | 'copying' | 'voting' {
    return this.#state
  }

  /** Why this node cannot vote, and what to do. Undefined if it can, or if the cluster may be new. */
  get obstacle(): string | undefined {
    if (this.#state === 'voting' || this.#epoch === 0) return undefined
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
      if (this.#isClusterNew) this.#admit(() => done(0))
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

  /** The node has everything that the leader has committed. Calls `done` once it will also vote after a restart. */
  caughtUp(done: () => void): void {
    if (this.#state === 'voting') return done()
    this.#options.observer.info('this controller has copied the metadata, and votes from now on')
    // It is a follower now. After the sync it might be searching for a leader, which a voter never does.
    this.#state = 'voting'
    this.#admit(done)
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
    const wasKnown = this.obstacle !== undefined
    this.#epochs.set(id, Math.max(epoch, this.#epochs.get(id) ?? 0))
    if (!wasKnown && this.obstacle !== undefined) this.#options.observer.info(this.obstacle)
  }

  get #epoch(): number {
    return Math.max(0, ...this.#epochs.values())
  }

  get #isClusterNew(): boolean {
    const { world, voters } = this.#options
    const needed = world.clock.monotonicUs() < this.#waitsForAllUntilUs ? this.#others.length : voters.length >> 1
    return this.#epoch === 0 && this.#epochs.size >= needed
  }

  /** A voter in epoch 0 does not count, because it may have lost its disk too. */
  get #knowsLatestEpoch(): boolean {
    return [...this.#epochs.values()].filter((epoch) => epoch > 0).length >= this.#options.voters.length / 2
  }
}
