/** One process of a broker that has only its logs: the real directory, reserve, cleaner and housekeeping, without replication. */

import type { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { type LogConfig, logConfigOf } from '../../broker/config/topic-settings.ts'
import type { Cleaner } from '../../broker/log/cleaner/cleaner.ts'
import { LogDirectory } from '../../broker/log/directory/log-directory.ts'
import { portableDisk } from '../../broker/log/directory/portable-disk.ts'
import { asDiskError } from '../../broker/log/files.ts'
import type { PartitionLog } from '../../broker/log/partition-log.ts'
import { guardedDisk } from '../../broker/log/room/guarded-disk.ts'
import { Room } from '../../broker/log/room/room.ts'
import type { LogRules } from '../../broker/log/rules.ts'
import { Observer } from '../../broker/observe/observer.ts'
import { Housekeeping } from '../../broker/replication/housekeeping.ts'
import type { Partition } from '../../broker/replication/partition.ts'
import { findLogs, keepOnlyPresent } from '../../broker/replication/present-logs.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { SimWorld } from '../../sim/devices/sim-node.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { ensure } from '../harness/property.ts'
import { BROKER, type Topic, type Topics } from './topics.ts'

/** What a replica does to its log, and reports about itself. */
export class HeldLog {
  readonly log: PartitionLog
  readonly topic: Topic
  /** The log may not know that the markers below this offset are not committed yet. */
  readonly loadedEnd: number
  removalError: ErrorCode | undefined
  role: 'leader' | 'follower' | 'none' = 'none'
  isTruncating = false
  readonly #observer: Observer

  constructor(log: PartitionLog, topic: Topic, observer: Observer) {
    this.log = log
    this.topic = topic
    this.loadedEnd = log.endOffset
    this.#observer = observer
    topic.highWatermark = Math.max(log.startOffset, Math.min(topic.highWatermark, log.endOffset))
  }

  get highWatermark(): number {
    return this.topic.highWatermark
  }

  get areAllInSync(): boolean {
    return this.topic.areAllInSync
  }

  become(role: HeldLog['role']): void {
    const { directory: partition, id: topicId, highWatermark } = this.topic
    const leaderEpoch = ++this.topic.leaderEpoch
    this.role = role
    if (role === 'leader') this.log.beginEpoch(leaderEpoch)
    this.#observer.tell({ type: 'ReplicaRoleChanged', partition, topicId, role, leaderEpoch, highWatermark })
  }

  commit(highWatermark: number): void {
    if (highWatermark <= this.highWatermark) return
    this.topic.highWatermark = highWatermark
    this.#observer.tell({ type: 'HighWatermarkMoved', partition: this.log.directory, highWatermark })
  }
}

export class LogProcess {
  readonly world: World
  /** By the name of the topic. */
  readonly held = new Map<string, HeldLog>()
  /** The calls that have not called back yet. */
  readonly pending = new Set<{ what: string }>()
  directory!: LogDirectory
  cleaner!: Cleaner
  isServing = false
  readonly #machine: SimWorld
  readonly #topics: Topics
  readonly #settings: BrokerSettings
  readonly #rules: LogRules
  readonly #observer: Observer
  readonly #room: Room
  #housekeeping!: Housekeeping

  constructor(world: SimWorld, topics: Topics, settings: BrokerSettings, rules: LogRules) {
    this.#machine = world
    this.#topics = topics
    this.#settings = settings
    this.#rules = rules
    this.#observer = new Observer(world.trace)
    const disk = portableDisk(world.disk, rules)
    const reserveBytes = settings.value('internal.disk.reserve.bytes')
    this.#room = new Room({ ...world, disk, reserveBytes, observer: this.#observer })
    this.world = { ...world, disk: guardedDisk(disk, this.#room) }
  }

  async start(): Promise<void> {
    const parts = { world: this.world, observer: this.#observer, settings: this.#settings }
    const directory = await LogDirectory.open({ ...parts, rules: this.#rules, room: this.#room, nodeId: BROKER })
    this.directory = directory
    const partitions = {
      all: () => this.held.values() as Iterable<Pick<Partition, 'log' | 'highWatermark'>> as Iterable<Partition>,
      retryFailedLogs: () => this.createMissing(),
      startMoved: () => undefined,
    }
    this.#housekeeping = new Housekeeping({ ...parts, directory, partitions })
    this.cleaner = directory.newCleaner(this.#settings, () => [...this.held.values()].map((held) => () => held))
    await directory.start(() => this.#housekeeping.loadWithHighWatermarks((read) => read().then(() => this.#load())))
    this.#housekeeping.start()
    this.cleaner.start()
    this.isServing = true
    this.#observer.tell({ type: 'BrokerReady', partitions: this.held.size })
  }

  async stop(brokerEpoch: number): Promise<void> {
    this.isServing = false
    this.#observer.tell({ type: 'BrokerStopping' })
    this.#housekeeping.stop()
    this.cleaner.stop()
    await promised<void>(this.world.promises, (done) =>
      this.#housekeeping.checkpointHighWatermarks((error) =>
        done(error && asDiskError(error).code !== 'FULL' ? error : undefined, undefined),
      ),
    )
    await this.directory.stop(brokerEpoch)
    this.cleaner.checkStopped()
    this.#observer.tell({ type: 'BrokerStopped' })
  }

  /** Wraps a callback that must be called exactly once. It is ignored if the process has died in that event. */
  once<Given extends unknown[]>(what: string, done?: (...given: Given) => void): (...given: Given) => void {
    const call = { what }
    this.pending.add(call)
    return (...given) => {
      ensure(this.pending.delete(call), `${what} reports its outcome twice`)
      if (this.#machine.alive) done?.(...given)
    }
  }

  /** As `once`, for a promise. */
  whenSettled<Value>(
    what: string,
    work: Promise<Value>,
    then: (value: Value) => void,
    failed: (error: unknown) => void,
  ): void {
    const ended = this.once(what, (check: () => void) => check())
    this.world.promises.whenSettled(
      work,
      (value) => ended(() => then(value)),
      (error) => ended(() => failed(error)),
    )
  }

  configOf({ settings }: Topic): LogConfig {
    return logConfigOf(this.#settings, settings)
  }

  createMissing(): void {
    for (const topic of this.#topics.values()) {
      if (this.held.has(topic.name) || this.directory.isTaken(topic.directory)) continue
      try {
        this.#hold(this.directory.create(topic.directory, topic.id, this.configOf(topic)), topic)
      } catch (error) {
        this.directory.haltUnlessFull(asDiskError(error))
      }
    }
  }

  remove(held: HeldLog): void {
    this.#topics.remove(held.topic)
    this.held.delete(held.topic.name)
    held.become('none')
    held.removalError = errorCode.UNKNOWN_TOPIC_OR_PARTITION
    const removed = this.once('a removal', () => this.isServing && this.createMissing())
    this.directory.remove(held.log, held.log.config.fileDeleteDelayMs, removed)
  }

  async #load(): Promise<void> {
    const topics = [...this.#topics.values()]
    this.#topics.deliver()
    const found = await findLogs(this.directory, new Map(topics.map(({ directory, id }) => [directory, id])))
    const { present } = found
    await keepOnlyPresent(this.directory, found)
    for (const topic of topics.filter(({ directory }) => present.has(directory)))
      this.#hold(await this.directory.load(topic.directory, this.configOf(topic)), topic)
    this.createMissing()
  }

  #hold(log: PartitionLog, topic: Topic): void {
    const held = new HeldLog(log, topic, this.#observer)
    this.held.set(topic.name, held)
    held.become(topic.leaderEpoch < 0 ? 'leader' : 'follower')
    this.#observer.tell({ type: 'ReplicaConfigured', partition: log.directory, config: log.config })
  }
}
