/**
 * A probe sends single requests of share groups in quick succession: mostly valid ones, in any order, and some invalid ones. It uses a
 * group of its own, and judges no response, because the simulator's invariants know what each one must be.
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Encodable, Message } from '../../../protocol/schema.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { sleep } from '../../../world/sleep.ts'
import { Requester } from '../../actor/requester.ts'
import { Dice } from '../../inspector/dice.ts'
import type { ActorSession, PlannedOperation } from '../../workload.ts'

const TIMEOUT_MS = 1500
/** An operation skips its remaining steps after this time, in milliseconds. */
export const PROBE_MS_MAX = 3000
const RETRY_MS = 60
const LOOKUPS_MAX = 8
/** A probe keeps to a few partitions, so that its requests meet. */
const PARTITIONS_MAX = 3
const UNKNOWN_TOPIC = 'AAAAAAAAAAAAAAAAAAAAAg' as Uuid
const MOVED: readonly number[] = [errorCode.NOT_COORDINATOR, errorCode.COORDINATOR_NOT_AVAILABLE]

export interface ProbedPartition {
  readonly topicName: string
  readonly topicId: Uuid
  readonly index: number
  readonly leaderId: number
  readonly leaderEpoch: number
}

export abstract class Probe {
  protected readonly session: ActorSession
  protected readonly groupId: string
  protected dice = new Dice(0)
  /** The last ones that existed, because a step in progress needs some even if their topics are deleted. */
  protected partitions: readonly ProbedPartition[] = []
  #hasPartitions = false
  #isOpen = true
  readonly #requesters = new Map<string, Requester>()
  readonly #coordinators = new Map<string, number>()
  #cluster: Awaited<ReturnType<Requester['describeCluster']>>

  constructor(session: ActorSession, groupId: string) {
    this.session = session
    this.groupId = groupId
  }

  /** Takes `count` steps, which its id decides. */
  async perform({ id, count }: PlannedOperation): Promise<void> {
    const { clock } = this.session.world
    const endUs = clock.monotonicUs() + PROBE_MS_MAX * 1000
    this.dice = new Dice(id)
    await this.findPartitions()
    for (let step = 0; step < count && this.#hasPartitions && clock.monotonicUs() < endUs; step++) await this.step()
  }

  close(): void {
    this.#isOpen = false
    for (const name of [...this.#requesters.keys()]) this.disconnect(name)
  }

  protected abstract step(): Promise<unknown>

  /** Each name has connections of its own. */
  protected requester(name = ''): Requester {
    const known = this.#requesters.get(name)
    if (known !== undefined) return known
    const requester = new Requester(this.session.client, TIMEOUT_MS)
    // A request that nobody awaits may fail after the end, and lead to another.
    if (!this.#isOpen) requester.close()
    if (this.#cluster !== undefined) requester.learn(this.#cluster)
    this.#requesters.set(name, requester)
    return requester
  }

  protected disconnect(name: string): void {
    this.#requesters.get(name)?.close()
    this.#requesters.delete(name)
  }

  protected async findPartitions(): Promise<void> {
    const cluster = await this.requester().describeCluster()
    if (cluster === undefined) return
    this.#cluster = cluster
    for (const requester of this.#requesters.values()) requester.learn(cluster)
    const all = this.session.topics.flatMap(({ name: topicName }) => {
      const topic = cluster.topics.find(({ name }) => name === topicName)
      return (topic?.partitions ?? []).map(({ partitionIndex: index, leaderId, leaderEpoch }) => ({
        topicName,
        topicId: topic!.topicId,
        index,
        leaderId,
        leaderEpoch,
      }))
    })
    this.#hasPartitions = all.length > 0
    if (all.length === 0) return
    this.partitions = all.sort((one, other) => one.index - other.index).slice(0, PARTITIONS_MAX)
  }

  /** Sends a request to the coordinator of the group, or with a partition, to that of its state. */
  protected async ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
    { about, as, version }: { readonly about?: ProbedPartition; readonly as?: string; readonly version?: number } = {},
  ) {
    const key = about === undefined ? this.groupId : `${this.groupId}:${about.topicId}:${about.index}`
    const node = await this.#coordinatorOf(
      key,
      about === undefined ? COORDINATOR_KEY_TYPE.group : COORDINATOR_KEY_TYPE.share,
    )
    if (node === undefined) return undefined
    const response = await this.requester(as).send(api, body, { node, version: version ?? api.versions.max })
    const errors = Array.from(JSON.stringify(response ?? null).matchAll(/"errorCode":(\d+)/g), ([, code]) =>
      Number(code),
    )
    if (response === undefined || errors.some((code) => MOVED.includes(code))) this.#coordinators.delete(key)
    if (errors.includes(errorCode.COORDINATOR_LOAD_IN_PROGRESS)) await sleep(this.session.world, RETRY_MS)
    return response
  }

  /** The partition after the last one of a topic, or one of a topic that does not exist. */
  protected unknownPartition(): ProbedPartition {
    const known = this.dice.pick(this.partitions)
    const index = this.#cluster?.topics.find(({ name }) => name === known.topicName)?.partitions.length ?? -1
    return this.dice.pick([
      { ...known, index },
      { ...known, index: -1 },
      { ...known, topicName: 'missing', topicId: UNKNOWN_TOPIC },
    ])
  }

  /** Sets the offsets of the partitions, and sometimes names one that does not exist. */
  protected alterOffsets(partitions: readonly ProbedPartition[], startOffsets: readonly number[]): Promise<unknown> {
    const { dice, groupId } = this
    const unknown = dice.oneIn(4) ? [this.unknownPartition()] : []
    const topics = [...partitions, ...unknown].map(({ topicName, index }) => ({
      topicName,
      partitions: [{ partitionIndex: index, startOffset: dice.pick(startOffsets) }],
    }))
    return this.ask(apis.alterShareGroupOffsets, { groupId, topics })
  }

  /** Deletes the offsets of some topics, or the group. */
  protected deleteOffsets(): Promise<unknown> {
    const { dice, groupId } = this
    if (dice.oneIn(2)) return this.ask(apis.deleteGroups, { groupsNames: [groupId] })
    const names = new Set(dice.several(2, () => dice.mostly(dice.pick(this.partitions).topicName, ['missing'], 6)))
    return this.ask(apis.deleteShareGroupOffsets, {
      groupId,
      topics: Array.from(names, (topicName) => ({ topicName })),
    })
  }

  protected describeOffsets(): Promise<unknown> {
    const { dice, groupId } = this
    const { topicName, index } = dice.pick(this.partitions)
    const named = [
      {
        topicName: dice.mostly(topicName, ['missing'], 6),
        partitions: [index, ...(dice.oneIn(3) ? [dice.pick([0, 1, 99])] : [])],
      },
    ]
    return this.ask(apis.describeShareGroupOffsets, { groups: [{ groupId, topics: dice.oneIn(2) ? null : named }] })
  }

  /** An internal topic is created when it is first needed, so the first lookups fail. */
  async #coordinatorOf(key: string, keyType: number): Promise<number | undefined> {
    for (let lookups = 0; !this.#coordinators.has(key) && lookups < LOOKUPS_MAX; lookups++) {
      const found = await this.requester().send(apis.findCoordinator, { keyType, coordinatorKeys: [key] })
      const node = found?.coordinators[0]?.nodeId ?? -1
      if (node >= 0) this.#coordinators.set(key, node)
      else if (found === undefined) return void (await sleep(this.session.world, RETRY_MS))
      else await sleep(this.session.world, RETRY_MS)
    }
    return this.#coordinators.get(key)
  }
}
