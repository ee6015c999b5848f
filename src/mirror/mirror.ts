/**
 * A mirror from one cluster to another: its parts, and the tasks that repeat side by side. It is a client of both clusters and
 * keeps nothing of its own, so it may be killed at any moment. A task that fails says why and tries again.
 *
 * One mirror runs for each direction: without transactions nothing fences a second one. Source: KIP-382.
 */

import type { TopicPartition } from '../client/consumer.ts'
import { ZERO_UUID } from '../protocol/uuid.ts'
import { Checkpoints } from './checkpoints.ts'
import type { MirrorContext } from './context.ts'
import { Copier } from './copier.ts'
import { MirrorError, resultOf } from './mirror-error.ts'
import { OffsetSyncs } from './offset-syncs.ts'
import { encodeHeartbeat } from './records.ts'
import { StateTopic } from './state-topic.ts'
import { Tasks } from './tasks.ts'
import { HEARTBEATS } from './topic-names.ts'
import { type Survey, Topics } from './topics.ts'

/** How far a mirror is. Heartbeats are left out. */
export interface MirrorStatus {
  /** Records that this life has copied. */
  readonly copied: number
  /** Topics that the target does not have yet, or not with all their partitions and settings. */
  readonly pending: readonly string[]
  /** Of the source: everything below `next` is copied; undefined while that is being found out. */
  readonly partitions: readonly (TopicPartition & { readonly next: number | undefined; readonly end: number })[]
}

/** Brokers learn of a new topic soon after it was created. */
const PENDING_MS = 1000

export class Mirror {
  readonly #context: MirrorContext
  readonly #tasks: Tasks
  readonly #syncs: OffsetSyncs
  readonly #topics: Topics
  readonly #copier: Copier
  readonly #checkpoints: Checkpoints
  #survey: Survey = { routes: [], pending: [], sourceTopics: new Map(), targetTopics: new Map(), heartbeatsTakenAt: [] }

  /** Connects to nothing yet. The clients stay the caller's, to close after `stop`; they must create no topic by using it. */
  constructor(context: MirrorContext) {
    const { source, target, settings } = context
    const reverse = new OffsetSyncs(source, settings.targetAlias, settings.offsetLagMax)
    this.#context = context
    this.#tasks = new Tasks(context)
    this.#syncs = new OffsetSyncs(target, settings.sourceAlias, settings.offsetLagMax)
    this.#topics = new Topics(context, this.#syncs, reverse)
    this.#copier = new Copier(context, this.#syncs, this.#tasks.fail)
    this.#checkpoints = new Checkpoints(context, this.#syncs, reverse)
  }

  /** Rejects when a task meets a bug. */
  get failed(): Promise<never> {
    return this.#tasks.failed
  }

  /** Loads what earlier lives saved, and begins. @throws {MirrorError}; nothing runs then */
  async start(): Promise<void> {
    const { settings } = this.#context
    const tasks = this.#tasks
    await this.#syncs.topic.create(settings.replicationFactor)
    await this.#refuseSameCluster()
    await Promise.all([this.#syncs.load(), this.#checkpoints.load()])
    await this.#refresh()
    const refreshMs = () =>
      Math.min(settings.refreshIntervalMs, this.#survey.pending.length > 0 ? PENDING_MS : Infinity)
    tasks.repeat(
      'copy records',
      () => 0,
      () => this.#copier.step(),
    )
    tasks.repeat('look for topics', refreshMs, () => this.#refresh())
    tasks.repeat(
      'save its progress',
      () => settings.saveIntervalMs,
      () => this.#syncs.save(),
    )
    tasks.repeat(
      'write checkpoints',
      () => settings.checkpointIntervalMs,
      () => this.#checkpoints.emit(this.#survey),
    )
    if (settings.heartbeatIntervalMs === 0) return
    this.#beat('target', settings.sourceAlias, settings.targetAlias)
    // Its copy shows at the target that records get through, and how long they take.
    this.#beat('source', settings.targetAlias, settings.sourceAlias)
  }

  /** Asks the source where its partitions end. @throws {MirrorError} */
  async status(): Promise<MirrorStatus> {
    const { pending } = this.#survey
    const progress = this.#copier.progress.filter(({ route }) => !route.isHeartbeats)
    const asked = progress.map(({ route: { topic, partition } }) => ({ topic, partition }))
    const ends = asked.length === 0 ? [] : await resultOf(this.#context.source.offsets(asked, 'latest'))
    const partitions = asked.map((place, at) => ({ ...place, next: progress[at]!.next, end: ends[at]!.offset }))
    return { copied: this.#copier.copied, pending, partitions }
  }

  /** Finishes what is under way, saves, and writes the last checkpoints. @throws {MirrorError}; nothing is lost by that */
  async stop(): Promise<void> {
    await this.#tasks.stop()
    await this.#copier.drain()
    await this.#syncs.save()
    await this.#checkpoints.emit(this.#survey)
  }

  async #refresh(): Promise<void> {
    this.#survey = await this.#topics.refresh()
    this.#copier.follow(this.#survey.routes)
  }

  /** Copies of copies would fill the cluster. Topic ids tell, where cluster ids do not: many clusters share one from an example. */
  async #refuseSameCluster(): Promise<void> {
    const { source, target } = this.#context
    const ids = new Set((await resultOf(source.describeTopics())).map(({ topicId }) => topicId))
    ids.delete(ZERO_UUID)
    if (!(await resultOf(target.describeTopics())).some(({ topicId }) => ids.has(topicId))) return
    throw new MirrorError({
      error: 'SAME_CLUSTER',
      message: 'source and target are the same cluster; name two clusters',
    })
  }

  #beat(side: 'source' | 'target', from: string, to: string): void {
    const { world, settings, log } = this.#context
    const topic = new StateTopic(this.#context[side], HEARTBEATS)
    const isTaken = () => this.#survey.heartbeatsTakenAt.includes(side)
    if (isTaken()) log('info', `not writing heartbeats to ${to}: its topic ${HEARTBEATS} holds other records`)
    this.#tasks.repeat(
      `write a heartbeat to ${to}`,
      () => settings.heartbeatIntervalMs,
      async () => {
        if (isTaken()) return
        await topic.create(side === 'target' ? settings.replicationFactor : -1)
        await topic.write([encodeHeartbeat(from, to, world.clock.wallMs())])
      },
    )
  }
}
