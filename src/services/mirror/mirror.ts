/**
 * A mirror from one cluster to another. It creates the parts and runs their periodic tasks concurrently. It is a client
 * of both clusters and has no local state, so it may be killed at any moment. A task that fails logs the reason and
 * retries.
 *
 * A new mirror fences the one before it, which then stops its tasks (`ownership.ts`). Source: KIP-382.
 */

import type { TopicPartition } from '../../client/topic-partition.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import { Checkpoints } from './checkpoints.ts'
import type { MirrorContext } from './context.ts'
import { Copier } from './copier.ts'
import { MirrorError, resultOf } from './mirror-error.ts'
import { OffsetSyncs } from './offset-syncs.ts'
import { Ownership } from './ownership.ts'
import { encodeHeartbeat } from './records.ts'
import { StateTopic } from './state-topic.ts'
import { TargetWriter } from './target-writer.ts'
import { Tasks } from './tasks.ts'
import { HEARTBEATS } from './topic-names.ts'
import { type Survey, Topics } from './topics.ts'

/** The progress of a mirror. Heartbeats are left out. */
export interface MirrorStatus {
  /** The number of records copied since the start. */
  readonly copied: number
  /** Topics that the target does not have yet, or not with all their partitions and settings. */
  readonly pending: readonly string[]
  /** The partitions of the source. Everything below `next` is copied; it is undefined until the partition has resumed. */
  readonly partitions: readonly (TopicPartition & { readonly next: number | undefined; readonly end: number })[]
}

/** The refresh interval while a topic is pending. Brokers learn of a new topic soon after its creation. */
const PENDING_MS = 1000

export class Mirror {
  readonly #context: MirrorContext
  readonly #tasks: Tasks
  readonly #ownership: Ownership
  readonly #writer: TargetWriter
  readonly #syncs: OffsetSyncs
  readonly #topics: Topics
  readonly #copier: Copier
  readonly #checkpoints: Checkpoints
  #survey: Survey = { routes: [], pending: [], sourceTopics: new Map(), targetTopics: new Map(), heartbeatsTakenAt: [] }

  /**
   * Does not connect yet. The caller owns the clients and closes them after `stop`. They must not create topics
   * automatically.
   */
  constructor(context: MirrorContext) {
    const { source, target, settings } = context
    const reverse = new OffsetSyncs(source, settings.targetAlias, settings.offsetLagMax)
    this.#context = context
    this.#tasks = new Tasks(context)
    this.#ownership = new Ownership(context)
    const writer = new TargetWriter(context, this.#ownership)
    this.#writer = writer
    this.#syncs = new OffsetSyncs(target, settings.sourceAlias, settings.offsetLagMax, (place, records) =>
      writer.write(place, records),
    )
    this.#topics = new Topics(context, this.#syncs, reverse)
    this.#copier = new Copier(context, { syncs: this.#syncs, writer }, this.#tasks.fail)
    this.#checkpoints = new Checkpoints(context, this.#syncs, reverse)
    void this.replaced.then(() => this.#tasks.stop())
  }

  /** Resolves with the reason when a later mirror has fenced this one. */
  get replaced(): Promise<MirrorError> {
    return this.#ownership.replaced
  }

  /** Rejects if a task hits a bug. */
  get failed(): Promise<never> {
    return this.#tasks.failed
  }

  /** Fences earlier mirrors, loads their progress and starts the tasks. @throws {MirrorError}, in which case no task is running */
  async start(): Promise<void> {
    const { settings } = this.#context
    const tasks = this.#tasks
    await this.#syncs.topic.create(settings.replicationFactor)
    await this.#refuseSameCluster()
    const syncsEnd = await this.#writer.start()
    await Promise.all([this.#syncs.load(syncsEnd), this.#checkpoints.load()])
    await this.#refresh()
    const refreshMs = () =>
      Math.min(settings.refreshIntervalMs, this.#survey.pending.length > 0 ? PENDING_MS : Infinity)
    tasks.repeat(
      'copy records',
      () => 0,
      () => this.#copier.step(),
    )
    tasks.repeat('look for topics', refreshMs, () => this.#refresh())
    // A mirror that has nothing to write gets no error from the broker.
    tasks.repeat(
      'look for a later mirror',
      () => settings.refreshIntervalMs,
      () => this.#ownership.check(),
    )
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
    // The copy of this heartbeat shows at the target that records are getting through, and how long they take.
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

  /** Finishes the work in progress, saves, and writes the last checkpoints. @throws {MirrorError}, but no record is lost */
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

  /**
   * A cluster mirrored to itself would fill up with copies of copies. This compares topic ids, because many clusters
   * use the cluster id of an example.
   */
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
