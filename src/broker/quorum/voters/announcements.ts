/**
 * The leader of a dynamic quorum repeats BeginQuorumEpoch to the voters that do not fetch, as Kafka's does. A voter that has lost
 * its log, or has missed the move of another, may know no address at which it could ask for the leader. KIP-853.
 *
 * It ignores the responses: a leader that has been deposed resigns for want of fetches.
 */

import { assert } from '../../../world/assert.ts'
import { isPending, type Timer } from '../../../world/clock.ts'
import type { Quorum, QuorumListener } from '../quorum.ts'
import type { QuorumNodeOptions } from '../quorum-node-options.ts'
import type { RaftState } from '../raft/raft-state.ts'
import { progressOf, voterKey } from '../raft/raft-surroundings.ts'

type Node = Pick<Quorum, 'voterSet' | 'highWatermark'> & { readonly state: RaftState | undefined }

export class Announcements implements QuorumListener {
  readonly #options: QuorumNodeOptions
  readonly #node: Node
  /** The voters that have not responded to the last one. */
  readonly #pending = new Set<number>()
  #timer: Timer | undefined

  constructor(options: QuorumNodeOptions, node: Node) {
    this.#options = options
    this.#node = node
  }

  /** Every epoch and every voter set begins with a commit. */
  committed(): void {
    const { world, timeouts } = this.#options
    const { state, voterSet } = this.#node
    if (this.#timer !== undefined || state?.role.kind !== 'leader' || voterSet.members.length < 2) return
    this.#timer = world.clock.setTimer(Math.floor(timeouts.fetchUs / 2), () => {
      this.#timer = undefined
      this.#announce()
      this.committed()
    })
  }

  /** Nothing is committed after this. */
  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  check(): void {
    const { state, voterSet, highWatermark } = this.#node
    const isDue = state?.role.kind === 'leader' && Math.max(state.role.epochStart, voterSet.offset) < highWatermark
    assert(!isDue || voterSet.members.length <= 1 || isPending(this.#timer), 'a leader watches for silent voters')
    assert(!this.#pending.has(this.#options.directory.meta.nodeId), 'a leader does not call itself')
  }

  checkStopped(): void {
    assert(this.#timer === undefined, 'a stopped node announces nothing')
  }

  #announce(): void {
    const { world, timeouts, directory, send } = this.#options
    const { state, voterSet } = this.#node
    if (state?.role.kind !== 'leader') return
    const leaderId = directory.meta.nodeId
    const sinceUs = world.clock.monotonicUs() - Math.floor(timeouts.fetchUs / 2)
    for (const id of voterSet.voters) {
      const lastFetchUs = progressOf(state.role, voterSet, id)?.lastFetchUs ?? -Infinity
      if (id === leaderId || lastFetchUs > sinceUs || this.#pending.has(id)) continue
      this.#pending.add(id)
      const request = {
        kind: 'begin-epoch',
        epoch: state.election.epoch,
        leaderId,
        voter: voterKey(voterSet, id),
      } as const
      send(id, request, () => this.#pending.delete(id))
    }
  }
}
