/**
 * All partitions that have a replica on this broker, and the delayed operations that wait for them.
 *
 * `load` opens the partitions in the image at startup. After that, each metadata delta creates, reconfigures or deletes
 * logs, over several events if it is large. `followers.ts` replicates the partitions that other brokers lead.
 *
 * A partition reports its changes. `completeWaiting` then checks the delayed operations after the current step, never
 * inside an append. Periodic tasks are in `housekeeping.ts`.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { type LogConfig, logConfigOf } from '../config/topic-settings.ts'
import { Purgatory } from '../delayed/purgatory.ts'
import { nextEvent } from '../delayed/slices.ts'
import type { Cleaner } from '../log/cleaner/cleaner.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import { asDiskError } from '../log/files.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../metadata/config-table.ts'
import type { MetadataDelta, PartitionDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import type { Observer } from '../observe/observer.ts'
import type { AskController } from './ask-controller.ts'
import { committedLogs } from './committed-logs.ts'
import { DirectoryReport } from './directory-report.ts'
import { Followers } from './followers.ts'
import { Housekeeping } from './housekeeping.ts'
import { ImageFollower } from './image-follower.ts'
import { IsrChanges } from './isr-changes.ts'
import type { FetcherOptions } from './leader-fetcher.ts'
import { LeadershipLines } from './leadership-lines.ts'
import { Partition, type PartitionHost } from './partition.ts'
import { PartitionTable } from './partition-table.ts'
import { loadManyAtOnce, presentLogs } from './present-logs.ts'
import { type DeletionDone, deleteRecords } from './record-deletion.ts'
import type { ReplicationRules } from './rules.ts'
import { Throttle, type ThrottledSide } from './throttle.ts'

export interface PartitionsOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: ReplicationRules
  readonly directory: LogDirectory
  readonly image: MetadataImage
  /** This broker's epoch, or −1 before it has registered. */
  readonly brokerEpoch: () => number
  readonly askController: AskController
  /** Connections to other brokers, for follower fetches. */
  readonly peers: FetcherOptions['peers']
  readonly peersBeside: FetcherOptions['peersBeside']
  /** The listener that followers connect to. Default: `PLAINTEXT`, as in Kafka. */
  readonly interBrokerListener?: string
}

/** Logs created per event at startup. */
const EVENT_LOGS = 40

export class Partitions {
  /** Produce requests waiting for their records to be acknowledged. */
  readonly produces: Purgatory<Partition>
  /** Fetch requests waiting for records. */
  readonly fetches: Purgatory<Partition>
  /** DeleteRecords requests waiting for the other replicas. */
  readonly deletions: Purgatory<Partition>
  /** Limits the bytes that this broker sends for throttled replicas. */
  readonly leaderThrottle: Throttle
  readonly #options: PartitionsOptions
  readonly #around: PartitionHost
  readonly #made = new PartitionTable()
  /** The partitions that have changed since the last `completeWaiting`. */
  readonly #changed = new Set<Partition>()
  readonly #isrChanges: IsrChanges
  readonly #directoryReport: DirectoryReport
  readonly #followers: Followers
  readonly #housekeeping: Housekeeping
  readonly #cleaner: Cleaner
  readonly #follower: ImageFollower
  readonly #leadershipLines: LeadershipLines
  /**
   * Partitions whose log could not be created, by directory name. Either the disk was full or an older directory of
   * that name is still being deleted.
   */
  readonly #unmade = new Map<string, { readonly topicId: Uuid; readonly index: number }>()
  #lagTimer: Timer | undefined
  /** From the end of `load` until `stop`. */
  #isLoaded = false
  #hasMissedConfigs = false
  readonly #watchers = new Map<string, (partition: Partition) => void>()

  constructor(options: PartitionsOptions) {
    this.#options = options
    this.produces = new Purgatory(options.world.clock)
    this.fetches = new Purgatory(options.world.clock)
    this.deletions = new Purgatory(options.world.clock)
    const { world, observer, settings, rules, image, brokerEpoch, askController } = options
    const { nodeId, directoryId } = options.directory.meta
    this.#directoryReport = new DirectoryReport({ ...options, clock: world.clock, nodeId, directoryId })
    this.#isrChanges = new IsrChanges({ clock: world.clock, nodeId, brokerEpoch, askController })
    const throttleOf = (side: ThrottledSide) =>
      new Throttle(world.clock, side, nodeId, () => settings.value(`${side}.replication.throttled.rate`))
    this.leaderThrottle = throttleOf('leader')
    this.#followers = new Followers({
      throttle: throttleOf('follower'),

      world,
      observer,
      settings,
      rules,
      nodeId,
      brokerEpoch,
      peers: options.peers,
      peersBeside: options.peersBeside,
      addressOf: (id) => endpointAt(image.broker(id), options.interBrokerListener ?? 'PLAINTEXT'),
      settled: () => this.completeWaiting(),
    })
    this.#around = {
      nodeId,
      clock: world.clock,
      promises: world.promises,
      rules,
      observer,
      brokerEpoch,
      lagMaxUs: () => settings.value('replica.lag.time.max.ms') * 1000,
      broker: (id) => image.broker(id),
      askForIsr: (change, done) =>
        this.#isrChanges.ask(change, (answer) => {
          done(answer)
          this.completeWaiting()
        }),
      changed: (partition) => this.#changed.add(partition),
      followingChanged: (partition) => this.#followers.follow(partition),
    }
    this.#housekeeping = new Housekeeping({ ...options, partitions: this })
    this.#cleaner = options.directory.newCleaner(settings, () => committedLogs(this.all(), image))
    this.#leadershipLines = new LeadershipLines({
      clock: world.clock,
      observer,
      partitions: () => this.all(),
      brokers: () => image.brokers(),
    })
    this.#follower = new ImageFollower({
      clock: world.clock,
      slicePartitions: settings.value('internal.metadata.slice.partitions'),
      follow: (delta) => this.#follow(delta),
    })
  }

  /** The partition, if its log exists. Never returns a partition of a deleted topic that had the same name. */
  get(topic: string, index: number): Partition | undefined {
    const partition = this.#made.get(topic, index)
    return partition?.topicId === this.#options.image.topic(topic)?.id ? partition : undefined
  }

  /** The partition if this broker leads it, otherwise the error code. */
  led(topic: string, index: number): Partition | ErrorCode {
    const partition = this.get(topic, index)
    if (partition?.isLeader === true) return partition
    const isElsewhere = this.#options.image.topic(topic)?.partitions[index] !== undefined
    return isElsewhere ? errorCode.NOT_LEADER_OR_FOLLOWER : errorCode.UNKNOWN_TOPIC_OR_PARTITION
  }

  all(): IterableIterator<Partition> {
    return this.#made.all()
  }

  /** Loads the logs of the image's partitions at startup, then follows the image. Stray directories are renamed. */
  async load(): Promise<void> {
    // Partition changes that arrive while the logs load are applied afterwards.
    this.#options.image.onPublished((delta) => {
      this.#applyConfigs(delta)
      this.#follower.add(delta)
    })
    await this.#loadLogs()
    this.#isLoaded = true
    if (this.#hasMissedConfigs) this.#configureAll()
    this.#follower.start()
    this.#followers.start()
    this.#directoryReport.start()
    this.#leadershipLines.changed()
    this.completeWaiting()
  }

  /**
   * Calls `changed` after each step that changed a partition of this topic: its leader, its high watermark or its
   * presence. Each topic can have one watcher, registered before `load`.
   */
  watch(topic: string, changed: (partition: Partition) => void): void {
    this.#watchers.set(topic, changed)
  }

  /** Ends a step by checking the delayed operations of the partitions that changed in it. */
  completeWaiting(): void {
    for (const partition of this.#changed) {
      this.#changed.delete(partition)
      this.produces.check(partition)
      this.fetches.check(partition)
      this.deletions.check(partition)
      this.#watchers.get(partition.topic)?.(partition)
      if (this.#options.world.checksState) this.#check(partition)
    }
  }

  /**
   * As the leader: deletes the records below `offset`, which must not exceed the high watermark. Calls `done` when the
   * deletion is durable or has failed.
   */
  deleteRecords(partition: Partition, offset: number, done: DeletionDone): void {
    const { rules, directory } = this.#options
    deleteRecords({ partition, offset, directory, steps: rules.deletionSteps }, done)
  }

  /** Starts retention, compaction and checkpoints. */
  startHousekeeping(): void {
    this.#housekeeping.start()
    this.#cleaner.start()
    this.#watchFollowers()
  }

  /** Stops the periodic tasks and the metadata updates before a clean shutdown. */
  stop(): void {
    this.#isLoaded = false
    this.#unmade.clear()
    this.#housekeeping.stop()
    this.#cleaner.stop()
    this.#follower.stop()
    this.#followers.stop()
    this.#isrChanges.stop()
    this.#directoryReport.stop()
    this.#lagTimer?.cancel()
    this.#lagTimer = undefined
  }

  /** Applies retention and then compaction as of now, and calls `done`. */
  retainNow(done: () => void): void {
    this.#housekeeping.retainNow(() => this.#cleaner.cleanNow(done))
  }

  /** Writes the high watermark checkpoint before a clean shutdown. */
  checkpointHighWatermarks(done: (error: Error | undefined) => void): void {
    this.#housekeeping.checkpointHighWatermarks(done)
  }

  /** Retries creating the logs that could not be created. */
  retryFailedLogs(): void {
    for (const directory of [...this.#unmade.keys()]) this.#makeAgain(directory)
  }

  /** Asserts what must hold for a partition that has changed. */
  #check(partition: Partition): void {
    const isInTable = this.#made.get(partition.topic, partition.index) === partition
    assert(isInTable !== partition.isRemoved, 'a partition is in the table until it is removed')
    if (isInTable) partition.check()
    this.#followers.check(partition)
    this.#isrChanges.check()
  }

  async #loadLogs(): Promise<void> {
    this.#adoptSettings()
    const { directory, image, world } = this.#options
    const wanted = [...image.topics()].flatMap((topic) => {
      return this.#indexesHere(topic).map((index) => ({ name: `${topic.name}-${index}`, topic, index }))
    })
    const present = await presentLogs(directory, new Map(wanted.map(({ name, topic }) => [name, topic.id])))
    const absent = wanted.filter(({ name }) => !present.has(name))
    for (const [made, { topic, index }] of absent.entries()) {
      this.#make(topic, index)
      if ((made + 1) % EVENT_LOGS === 0) await nextEvent(world)
    }
    const there = wanted.filter(({ name }) => present.has(name))
    const load = ({ name, topic }: (typeof there)[number]) => directory.load(name, this.#configOf(topic))
    const highWatermarks = await this.#housekeeping.readHighWatermarks()
    await loadManyAtOnce(there, load, ({ name, topic, index }, log) =>
      this.#add(topic, index, log, highWatermarks.get(name) ?? 0),
    )
  }

  /** Applies a metadata delta, yielding after each partition. The image may already be newer. */
  *#follow(delta: MetadataDelta): Generator<void, void> {
    if (delta.removedTopics.length + delta.createdTopics.length + delta.changedPartitions.length > 0) {
      this.#leadershipLines.changed()
    }
    for (const topic of delta.removedTopics) {
      for (const partition of this.#made.of(topic.name)) {
        if (partition.topicId === topic.id) this.#remove(partition)
        yield
      }
    }
    for (const topic of delta.createdTopics) yield* this.#create(topic)
    for (const changed of delta.changedPartitions) {
      this.#change(changed)
      this.completeWaiting()
      yield
    }
  }

  /**
   * Configs do not wait behind queued partition changes. These use the newest state of each partition, and a leader must not
   * combine a new ISR with an old `min.insync.replicas`: it would commit records that an eligible replica lacks.
   */
  #applyConfigs({ changedConfigs }: MetadataDelta): void {
    if (changedConfigs.length === 0) return
    this.#hasMissedConfigs ||= !this.#isLoaded
    if (!this.#isLoaded) return
    for (const { type, name } of changedConfigs) {
      if (type === TOPIC_RESOURCE) this.#configure(name)
      else if (type === BROKER_RESOURCE && (name === '' || name === String(this.#nodeId))) this.#configureAll()
    }
  }

  /** Reconfigures every log after a dynamic broker config has changed, because it may be a topic default. */
  #configureAll(): void {
    this.#adoptSettings()
    for (const name of this.#made.topics()) this.#configure(name)
  }

  #adoptSettings(): void {
    const { settings, image } = this.#options
    settings.changeDynamic(image.settings(BROKER_RESOURCE, ''), image.settings(BROKER_RESOURCE, String(this.#nodeId)))
  }

  *#create(topic: TopicImage): Generator<void, void> {
    for (const index of this.#indexesHere(topic)) {
      if (this.#options.image.topicById(topic.id) === undefined) return
      if (this.#made.get(topic.name, index) === undefined) this.#make(topic, index)
      this.completeWaiting()
      yield
    }
    if (this.#options.image.topicById(topic.id) === undefined) return
    const { observer } = this.#options
    if (observer.watching) {
      observer.tell({ type: 'TopicPublished', topic: topic.name, partitions: topic.partitions.length })
    }
  }

  #change({ topic, partition: { index } }: PartitionDelta): void {
    if (this.#options.image.topicById(topic.id) === undefined) return
    const here = this.#made.get(topic.name, index)
    const isHere = this.#isHere(topic, index)
    if (here === undefined) {
      if (isHere) this.#make(topic, index)
    } else if (isHere) {
      here.follow(topic.partitions[index]!)
    } else {
      this.#remove(here)
    }
  }

  #configure(name: string): void {
    const topic = this.#options.image.topic(name)
    if (topic === undefined) return
    for (const { log, topicId } of this.#made.of(name)) {
      // The removal of a deleted topic with the same name may still be queued.
      if (topicId !== topic.id) continue
      log.configure(this.#configOf(topic))
      this.#traceConfig(log)
    }
  }

  #traceConfig({ directory: partition, config }: PartitionLog): void {
    const { observer } = this.#options
    if (observer.watching) observer.tell({ type: 'ReplicaConfigured', partition, config })
  }

  /** Removes a partition and its log, and completes its delayed operations. */
  #remove(partition: Partition): void {
    const { log } = partition
    this.#made.remove(partition)
    this.#options.observer.enter('removing-replica', { partition: log.directory })
    partition.remove(() => {
      log.onFlushed(() => undefined)
      this.#options.directory.remove(log, log.config.fileDeleteDelayMs, () => this.#makeAgain(log.directory))
    })
    this.completeWaiting()
  }

  /** Checks for lagging followers often enough that none stays in the ISR for more than 1.5 times the allowed lag. */
  #watchFollowers(): void {
    const { world, settings } = this.#options
    const pauseUs = Math.max(1, Math.floor(settings.value('replica.lag.time.max.ms') / 2)) * 1000
    this.#lagTimer = world.clock.setTimer(pauseUs, () => {
      for (const partition of this.#made.all()) partition.shrinkIsr()
      this.completeWaiting()
      this.#watchFollowers()
    })
  }

  #make(topic: TopicImage, index: number): void {
    const { directory } = this.#options
    const name = `${topic.name}-${index}`
    this.#unmade.set(name, { topicId: topic.id, index })
    if (directory.isTaken(name)) return
    try {
      this.#add(topic, index, directory.create(name, topic.id, this.#configOf(topic)))
      this.#unmade.delete(name)
    } catch (error) {
      directory.haltUnlessFull(asDiskError(error))
    }
  }

  /** Retries creating the log in this directory, if it is still needed. */
  #makeAgain(directory: string): void {
    const unmade = this.#unmade.get(directory)
    if (unmade === undefined) return
    this.#unmade.delete(directory)
    const topic = this.#options.image.topicById(unmade.topicId)
    // A later change of the partition may have created the log meanwhile.
    if (topic === undefined || !this.#isHere(topic, unmade.index)) return
    if (this.#made.get(topic.name, unmade.index) === undefined) this.#make(topic, unmade.index)
    this.completeWaiting()
  }

  #add(topic: TopicImage, index: number, log: PartitionLog, highWatermark = 0): void {
    const about = { topic: topic.name, topicId: topic.id, index, assignment: topic.partitions[index]! }
    const partition = new Partition({ ...this.#around, ...about, log, highWatermark })
    this.#made.add(partition)
    this.#traceConfig(log)
    log.onFlushed(() => {
      partition.flushed()
      this.completeWaiting()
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
    return logConfigOf(this.#options.settings, this.#options.image.topicSettings(name))
  }
}
