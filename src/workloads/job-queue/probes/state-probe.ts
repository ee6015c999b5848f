/** Calls the share coordinator as brokers do, for states that belong to no group. Its requests are often late or early by an epoch. */

import { apis } from '../../../protocol/apis.ts'
import { getOrInsert } from '../../../world/maps.ts'
import { sleep } from '../../../world/sleep.ts'
import { Probe, type ProbedPartition } from './probe.ts'

/** The start offset with which an initialization deletes a state. */
const DELETED = -2

/** What the probe believes about a state. */
interface Known {
  stateEpoch: number
  leaderEpoch: number
  startOffset: number
}

export class StateProbe extends Probe {
  readonly #states = new Map<string, Known>()

  protected async step(): Promise<unknown> {
    const { dice } = this
    const about = dice.mostly(this.partitions[0]!, this.partitions, 3)
    const known = getOrInsert(this.#states, `${about.topicId}/${about.index}`, () => ({
      stateEpoch: 0,
      leaderEpoch: 0,
      startOffset: DELETED,
    }))
    if (dice.oneIn(known.startOffset === DELETED ? 2 : 9)) return this.#initialize(about, known)
    if (dice.oneIn(4)) return this.#read(about, known)
    if (dice.oneIn(8)) return this.#summarize(about, known)
    if (!dice.oneIn(20)) return this.#write(about, known)
    await this.ask(apis.deleteShareGroupState, this.#requestOf(about, {}), { about })
    return this.#summarize(about, known)
  }

  async #initialize(about: ProbedPartition, known: Known): Promise<unknown> {
    const { dice } = this
    const stateEpoch = known.stateEpoch + dice.pick([1, 1, 1, 0, 0, -1])
    const startOffset = dice.pick([0, 0, 3, known.startOffset, -1, -3, DELETED, DELETED])
    // Two states of one epoch differ only in the millisecond in which they were created.
    await sleep(this.session.world, 2)
    await this.ask(apis.initializeShareGroupState, this.#requestOf(about, { stateEpoch, startOffset }), { about })
    return this.#summarize(about, known)
  }

  async #read(about: ProbedPartition, known: Known): Promise<void> {
    const leaderEpoch = known.leaderEpoch + this.dice.pick([0, 0, 1, 1, -1])
    const response = await this.ask(apis.readShareGroupState, this.#requestOf(about, { leaderEpoch }), { about })
    if (response?.results[0]?.partitions[0]?.errorCode === 0) known.leaderEpoch = leaderEpoch
  }

  async #summarize(about: ProbedPartition, known: Known): Promise<void> {
    const response = await this.ask(apis.readShareGroupStateSummary, this.#requestOf(about, { leaderEpoch: 0 }), {
      about,
    })
    const summary = response?.results[0]?.partitions[0]
    if (summary?.errorCode !== 0) return
    const { stateEpoch, leaderEpoch, startOffset } = summary
    Object.assign(known, {
      stateEpoch,
      leaderEpoch,
      startOffset: stateEpoch === 0 && startOffset === -1 ? DELETED : startOffset,
    })
  }

  /** The batches may overlap, be out of order or be empty. One write in six is sent twice. */
  async #write(about: ProbedPartition, known: Known): Promise<void> {
    const { dice } = this
    const startOffset = Math.max(-1, known.startOffset + dice.mostly(0, [-1, 1, 2, 4], 2))
    const stateBatches = Array.from({ length: dice.pick([0, 1, 1, 2, 3, 5, 12]) }, () => {
      const firstOffset = Math.max(0, startOffset - 2 + dice.below(dice.pick([8, 24])))
      return {
        firstOffset,
        lastOffset: firstOffset + dice.pick([0, 0, 1, 2, 5, -1]),
        deliveryState: dice.pick([0, 0, 0, 2, 4]),
        deliveryCount: 1 + dice.below(3),
      }
    })
    const request = this.#requestOf(about, {
      stateEpoch: known.stateEpoch + dice.mostly(0, [-1, 1], 8),
      leaderEpoch: known.leaderEpoch + dice.mostly(0, [-1, 1], 8),
      startOffset,
      deliveryCompleteCount: dice.below(6) - 1,
      stateBatches,
    })
    const response = await this.ask(apis.writeShareGroupState, request, { about })
    if (response?.results[0]?.partitions[0]?.errorCode === 0)
      known.startOffset = Math.max(known.startOffset, startOffset)
    if (dice.oneIn(6)) await this.ask(apis.writeShareGroupState, request, { about })
  }

  /** Some requests have a second partition, which may be the same, belong to another coordinator, or not exist. */
  #requestOf<Fields extends object>({ topicId, index }: ProbedPartition, fields: Fields) {
    const { dice } = this
    const second = dice.oneIn(2) ? dice.pick(this.partitions) : this.unknownPartition()
    const other = { topicId: second.topicId, partitions: dice.oneIn(8) ? [] : [{ partition: second.index, ...fields }] }
    return {
      groupId: dice.mostly(this.groupId, [''], 60),
      topics: [{ topicId, partitions: [{ partition: index, ...fields }] }, ...(dice.oneIn(6) ? [other] : [])],
    }
  }
}
