/**
 * Keeps this broker's replicas in line with its metadata image.
 *
 * `load` opens the logs of the image's partitions at startup. After `start`, each metadata delta creates, reconfigures or
 * removes replicas, over several events if it is large. A log that cannot be created yet is retried when its name is
 * free or the disk has room. Source: Kafka's `ReplicaManager.applyDelta`.
 */

import { CONFIG_RESOURCE, SHARE_STATE_TOPIC } from '../../protocol/constants.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { type LogConfig, logConfigOf } from '../config/topic-settings.ts'
import { nextEvent } from '../delayed/slices.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import { asDiskError } from '../log/files.ts'
import { DAMAGE_ADVICE } from '../log/log-damage.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import type { Observer } from '../observe/observer.ts'
import type { DamagedReplicas } from './damaged-replicas.ts'
import { ImageFollower, type ImageJob } from './image-follower.ts'
import { Partition, type PartitionHost } from './partition.ts'
import type { PartitionTable } from './partition-table.ts'
import { findLogs, keepOnlyPresent, loadManyAtOnce } from './present-logs.ts'

export interface ReplicaLifecycleOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly directory: LogDirectory
  readonly image: MetadataImage
  /** Only this class adds and removes its partitions. */
  readonly table: PartitionTable
  readonly host: PartitionHost
  readonly damaged: DamagedReplicas
  /** Called after each step that may have changed a partition. */
  readonly stepEnded: () => void
  /** Called before partitions are created, changed or removed. */
  readonly assignmentsChanged: () => void
}

interface WantedLog {
  readonly name: string
  readonly topic: TopicImage
  readonly index: number
}

/** Logs created per event at startup. */
const EVENT_LOGS = 40

export class ReplicaLifecycle {
  readonly #options: ReplicaLifecycleOptions
  readonly #table: PartitionTable
  readonly #follower: ImageFollower
  /**
   * Partitions whose log could not be created, by directory name. The disk was full, an older directory of that name is
   * still being deleted, or another log has that name in a different case.
   */
  readonly #uncreated = new Map<string, { readonly topicId: Uuid; readonly index: number }>()
  /** From `start` until `stop`. */
  #isRunning = false
  #hasMissedConfigs = false

  constructor(options: ReplicaLifecycleOptions) {
    this.#options = options
    this.#table = options.table
    this.#follower = new ImageFollower({
      clock: options.world.clock,
      slicePartitions: options.settings.value('internal.metadata.slice.partitions'),
    })
  }

  /** Loads the logs of the image's partitions, and renames stray directories. Changes of the image wait for `start`. */
  async load(readHighWatermarks: () => Promise<ReadonlyMap<string, number>>): Promise<void> {
    this.#options.image.onPublished((delta) => {
      this.#applyConfigs(delta)
      this.#follower.add(this.#jobsOf(delta))
    })
    this.#adoptSettings()
    const { directory, image, world } = this.#options
    const wanted = [...image.topics()].flatMap((topic) => {
      return this.#indexesHere(topic).map((index) => ({ name: `${topic.name}-${index}`, topic, index }))
    })
    const found = await findLogs(directory, new Map(wanted.map(({ name, topic }) => [name, topic.id])))
    const { present } = found
    await this.#giveUp(wanted.filter(({ name }) => found.lost.has(name)))
    await keepOnlyPresent(directory, found)
    const absent = wanted.filter(({ name }) => !present.has(name))
    const presentKeys = new Set([...present].map((name) => directory.keyOf(name)))
    const isBlocked = (name: string): boolean => presentKeys.has(directory.keyOf(name))
    for (const [created, { name, topic, index }] of absent.entries()) {
      if (!isBlocked(name)) this.#createReplica(topic, index)
      if ((created + 1) % (world.sizes?.logsAtOnce ?? EVENT_LOGS) === 0) await nextEvent(world)
    }
    const there = wanted.filter(({ name }) => present.has(name))
    const load = ({ name, topic, index }: WantedLog) => {
      const { leaderEpoch, replicas } = topic.partitions[index]!
      return directory.load(name, this.#configOf(topic), { epochMax: leaderEpoch, isReplicated: replicas.length > 1 })
    }
    const highWatermarks = await readHighWatermarks()
    await loadManyAtOnce(
      there,
      load,
      ({ name, topic, index }, log) => this.#add(topic, index, log, highWatermarks.get(name) ?? 0),
      world.sizes?.logsAtOnce,
    )
    for (const { name, topic, index } of absent) if (isBlocked(name)) this.#createReplica(topic, index)
  }

  /** Reports the logs that are gone, and keeps their empty replacements from leading. */
  async #giveUp(lost: readonly WantedLog[]): Promise<void> {
    const { observer, damaged } = this.#options
    for (const { name: partition } of lost) {
      const message = `${partition} had records here, but its directory is missing or has no valid partition.metadata`
      observer.error(`${message}; ${DAMAGE_ADVICE}`, { cause: 'corruption', partition })
    }
    const states = lost.map(({ topic, index }) => topic.partitions[index]!)
    await damaged.withdrawLost(states.filter(({ replicas }) => replicas.length > 1))
  }

  /** Applies the changes that arrived during `load`, and all later ones. */
  start(): void {
    this.#isRunning = true
    if (this.#hasMissedConfigs) this.#configureAll()
    this.#follower.start()
  }

  /** No replica is created, reconfigured or removed afterwards. */
  stop(): void {
    this.#isRunning = false
    this.#uncreated.clear()
    this.#follower.stop()
  }

  /** Retries creating the logs that could not be created. */
  retryFailedLogs(): void {
    for (const directory of [...this.#uncreated.keys()]) this.#retryCreation(directory)
  }

  check(): void {
    const { image } = this.#options
    this.#follower.check()
    for (const { topicId, index } of this.#uncreated.values()) {
      const partition = this.#table.get(image.topicById(topicId)?.name ?? '', index)
      assert(partition?.topicId !== topicId, 'a log that exists is not created again')
    }
  }

  checkStopped(): void {
    assert(!this.#isRunning && this.#uncreated.size === 0, 'a stopped broker creates no replicas')
    this.#follower.checkStopped()
  }

  /** The image may be newer when the jobs run. */
  #jobsOf({ removedTopics, createdTopics, changedPartitions }: MetadataDelta): ImageJob[] {
    const job = (subject: string, steps: Generator<void, void>): ImageJob => ({
      subject,
      run: () => {
        this.#options.assignmentsChanged()
        return steps
      },
    })
    return [
      ...removedTopics.map((topic) => job(`removal of ${topic.id}`, this.#removeTopic(topic))),
      ...createdTopics.map((topic) => job(`creation of ${topic.id}`, this.#createTopic(topic))),
      ...changedPartitions.map(({ topic, partition: { index } }) =>
        job(`${topic.id}-${index}`, this.#change(topic, index)),
      ),
    ]
  }

  /**
   * Configs do not wait behind queued partition changes. These use the newest state of each partition, and a leader must not
   * combine a new ISR with an old `min.insync.replicas`: it would commit records that an eligible replica lacks.
   */
  #applyConfigs({ changedConfigs }: MetadataDelta): void {
    if (changedConfigs.length === 0) return
    this.#hasMissedConfigs ||= !this.#isRunning
    // A node without the broker role never runs replicas, but its controller needs the dynamic defaults.
    if (!this.#isRunning) return this.#adoptSettings()
    for (const { type, name } of changedConfigs) {
      if (type === CONFIG_RESOURCE.topic) this.#configure(name)
      else if (type === CONFIG_RESOURCE.broker && (name === '' || name === String(this.#nodeId))) this.#configureAll()
    }
    this.#options.stepEnded()
  }

  /** Reconfigures every log after a dynamic broker config has changed, because it may be a topic default. */
  #configureAll(): void {
    this.#adoptSettings()
    for (const name of this.#table.topics()) this.#configure(name)
  }

  #adoptSettings(): void {
    const { settings, image } = this.#options
    settings.changeDynamic(
      image.settings(CONFIG_RESOURCE.broker, ''),
      image.settings(CONFIG_RESOURCE.broker, String(this.#nodeId)),
    )
  }

  *#removeTopic(topic: TopicImage): Generator<void, void> {
    for (const partition of this.#table.of(topic.name)) {
      if (partition.topicId === topic.id) this.#remove(partition, 'deleted')
      yield
    }
  }

  *#createTopic(topic: TopicImage): Generator<void, void> {
    for (const index of this.#indexesHere(topic)) {
      if (this.#options.image.topicById(topic.id) === undefined) return
      if (this.#table.get(topic.name, index) === undefined) this.#createReplica(topic, index)
      this.#options.stepEnded()
      yield
    }
    const { observer, image } = this.#options
    if (observer.watching && image.topicById(topic.id) !== undefined) {
      observer.tell({ type: 'TopicPublished', topic: topic.name, partitions: topic.partitions.length })
    }
  }

  *#change(topic: TopicImage, index: number): Generator<void, void> {
    if (this.#options.image.topicById(topic.id) === undefined) return
    const here = this.#table.get(topic.name, index)
    const isHere = this.#isHere(topic, index)
    if (here === undefined) {
      if (isHere) this.#createReplica(topic, index)
    } else if (isHere) {
      here.follow(topic.partitions[index]!)
      this.#options.damaged.look(here)
    } else {
      this.#remove(here, 'moved')
    }
    this.#options.stepEnded()
    yield
  }

  #configure(name: string): void {
    const topic = this.#options.image.topic(name)
    if (topic === undefined) return
    for (const partition of this.#table.of(name)) {
      // The removal of a deleted topic with the same name may still be queued.
      if (partition.topicId !== topic.id) continue
      partition.configure(this.#configOf(topic))
      this.#traceConfig(partition.log)
    }
  }

  #traceConfig({ directory: partition, config }: PartitionLog): void {
    const { observer } = this.#options
    if (observer.watching) observer.tell({ type: 'ReplicaConfigured', partition, config })
  }

  /** Removes a partition and its log, and completes its delayed operations. */
  #remove(partition: Partition, reason: 'deleted' | 'moved'): void {
    const { log } = partition
    this.#table.remove(partition)
    this.#options.observer.enter('removing-replica', { partition: log.directory })
    partition.remove(() => {
      log.onFlushed(() => undefined)
      this.#options.directory.remove(log, log.config.fileDeleteDelayMs, () => this.#nameFreed(log.directory))
    }, reason)
    this.#options.stepEnded()
  }

  #createReplica(topic: TopicImage, index: number): void {
    const { directory, observer } = this.#options
    const name = `${topic.name}-${index}`
    const rival = directory.rivalOf(name)
    if (rival !== undefined) {
      observer.error(
        `${name} has no log on this broker: its disk ignores letter case, so the directory belongs to ${rival}. Move one of the two partitions to another broker, or delete one of the topics`,
      )
    }
    this.#uncreated.set(name, { topicId: topic.id, index })
    if (directory.isTaken(name)) return
    try {
      this.#add(topic, index, directory.create(name, topic.id, this.#configOf(topic)))
      this.#uncreated.delete(name)
    } catch (error) {
      directory.haltUnlessFull(asDiskError(error))
    }
  }

  #nameFreed(name: string): void {
    // A log with another spelling may be waiting for it.
    if (this.#options.directory.ignoresCase && !this.#uncreated.has(name)) this.retryFailedLogs()
    else this.#retryCreation(name)
  }

  /** Retries creating the log in this directory, if it is still needed. */
  #retryCreation(directory: string): void {
    const uncreated = this.#uncreated.get(directory)
    if (uncreated === undefined || this.#options.directory.isTaken(directory)) return
    this.#uncreated.delete(directory)
    const topic = this.#options.image.topicById(uncreated.topicId)
    // A later change of the partition may have created the log meanwhile.
    if (topic === undefined || !this.#isHere(topic, uncreated.index)) return
    if (this.#table.get(topic.name, uncreated.index) === undefined) this.#createReplica(topic, uncreated.index)
    this.#options.stepEnded()
  }

  #add(topic: TopicImage, index: number, log: PartitionLog, highWatermark = 0): void {
    const about = { topic: topic.name, topicId: topic.id, index, assignment: topic.partitions[index]! }
    const partition = new Partition({ log, ...this.#options.host, ...about, highWatermark })
    this.#table.add(partition)
    this.#traceConfig(log)
    this.#options.damaged.look(partition)
    log.damage.onFound(() => {
      const { damaged, directory } = this.#options
      damaged.look(partition)
      // The next start would otherwise trust the segment, and put the replica back into service.
      if (this.#isRunning) directory.checkpoint((error) => error && directory.haltUnlessFull(error))
    })
    log.onFlushed(() => {
      partition.flushed()
      this.#options.stepEnded()
    })
  }

  /** The indexes of the topic's partitions that have a replica on this broker. */
  #indexesHere(topic: TopicImage): number[] {
    return topic.partitions.map(({ index }) => index).filter((index) => this.#isHere(topic, index))
  }

  #isHere(topic: TopicImage, index: number): boolean {
    return topic.partitions[index]?.replicas.includes(this.#nodeId) === true
  }

  get #nodeId(): number {
    return this.#options.directory.meta.nodeId
  }

  #configOf({ name }: TopicImage): LogConfig {
    const overrides = this.#options.image.topicSettings(name)
    const config = logConfigOf(this.#options.settings, overrides)
    // A broker's default is meant for ordinary topics. Here it would delete states that share groups still need.
    return name === SHARE_STATE_TOPIC && !overrides.has('retention.bytes') ? { ...config, retentionBytes: -1 } : config
  }
}
