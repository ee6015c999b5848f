/** One node of the cluster: its process, its replicas, its view of the settings, and how long its work may take. */

import type { BrokerSettingName } from '../../../broker/config/broker-setting-table.ts'
import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import { CLEAN_SHUTDOWN_MARKER } from '../../../broker/log/directory/file-names.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { DiskView, type ViewedDisk } from '../../facts/disk-view.ts'
import type { ProcessEnd } from '../../facts/facts.ts'
import type { Resource } from '../../loop/disturbance.ts'
import type { Basis } from '../basis.ts'
import { SPACE_RETRY_US } from '../clock.ts'
import type { PartitionLogState } from '../partitions/partition-log.ts'
import { BATCHING_US } from '../tolerance.ts'
import type { View } from '../view.ts'
import { Damage } from './damage.ts'
import { type Period, ReplicaState } from './replica.ts'
import { Rot } from './rot.ts'

type Needs = Pick<Basis, 'nowUs' | 'clock' | 'isCluster' | 'voters' | 'metadataHistory' | 'settings' | 'isExcused'>

export interface NodeOptions {
  readonly id: number
  readonly roles: readonly ('broker' | 'controller')[]
  /** The static settings. */
  readonly settings: Readonly<Record<string, string>>
  readonly disk: ViewedDisk
  /** The average duration of a sync. */
  readonly syncUs: number
  readonly timersLateUs: number
  /** How much faster its clock runs, in parts per million. Default: 0. */
  readonly driftPpm?: number
  /** The node's wall clock when the current event began, and now. They differ if a write has stalled the process. */
  readonly wallAtEventMs: () => number
  readonly wallMs: () => number
}

const RESERVE_FILE = '.samsa-reserve'
const SMALL_FILES_BYTES = 2048
/** The timeouts with which a node notices that a connection to another one is dead. */
const connectionTimeouts: readonly BrokerSettingName[] = [
  'internal.request.timeout.ms',
  'internal.controller.attempt.timeout.ms',
  'replica.socket.timeout.ms',
  'controller.quorum.request.timeout.ms',
]
/** The backoffs, and an election, that may follow such a timeout. */
const RECONNECTION_US = 5_000_000

// These three refer to each other. A replica and a log know only what they read of the others, so the types are joined here.
export type Node = View<NodeState>
export type Replica = View<ReplicaState<Node>>
export type PartitionLog = View<PartitionLogState<Replica>>

export class NodeState {
  readonly id: number
  readonly isInCluster: boolean
  /** For messages: `node 2`, or `the broker` if there is only one. */
  readonly name: string
  readonly options: NodeOptions
  readonly damage: Damage
  readonly rot = new Rot(() => this.#disk)
  /** By the name of their directory. */
  readonly replicas = new Map<string, ReplicaState<Node>>()
  /** The last replica of each name that the node has removed. Its files may still be there. */
  readonly removed = new Map<string, ReplicaState<Node>>()
  /** Counts the processes, from 1. */
  incarnation = 0
  /** Counts the `NodeTick` facts. */
  ticks = 0
  /** Its last process has ended, and no other has started. */
  isDown = false
  /** The broker is ready and not stopping. */
  isServing = false
  /** When it became ready for the first time. */
  firstReadyUs = Infinity
  /** The worst way in which a process has ended since the broker was last ready. */
  lastEnd: ProcessEnd | 'none' = 'none'
  /** The time of the power loss or failed sync, if `lastEnd` is one. */
  lastLossUs = 0
  /** When the previous process ended. */
  previousEndUs = 0
  /** A start has repaired whatever was left in the files before this time. */
  repairedUs = 0
  /** The node's image holds the metadata below this offset, and it has received the metadata below `deliveredEnd`. */
  imageEnd = 0
  deliveredEnd = 0
  /** What a few reads, late timers and a delay for batching may take. */
  readonly momentUs: number
  /** What some dozen consecutive syncs may take. */
  readonly slackUs: number
  readonly #model: Needs
  readonly #disk: DiskView
  /** The ends of the earlier images that work in progress may be using, and when each was replaced. */
  #earlierImages: { readonly endOffset: number; readonly untilUs: number }[] = []

  constructor(model: Needs, options: NodeOptions) {
    this.#model = model
    this.#disk = new DiskView(options.disk)
    this.id = options.id
    this.isInCluster = model.isCluster
    this.name = model.isCluster ? `node ${this.id}` : 'the broker'
    this.options = options
    this.damage = new Damage(model, this)
    this.momentUs = 5000 + BATCHING_US + 5 * options.timersLateUs
    this.slackUs = 1_000_000 + 60 * options.syncUs + 5 * options.timersLateUs
  }

  /** Whether its disk has been full at this time or later. */
  wasFullSince(sinceUs: number): boolean {
    return this.quietSinceUs(['space']) >= Math.max(sinceUs, 1)
  }

  /** Whether its disk has been full at this time or later, or an operation has failed, was refused or was cut short by a crash. */
  hadDiskTroubleSince(sinceUs: number): boolean {
    return this.#model.clock.setbackUs(this.id, ['disk', 'space']) >= Math.max(sinceUs, 1)
  }

  /** As `hadDiskTroubleSince`, without the time for which the node was stalled since. It cannot look at its disk again meanwhile. */
  mayRecallDiskTroubleSince(sinceUs: number): boolean {
    const { clock } = this.#model
    return this.hadDiskTroubleSince(sinceUs - clock.stalledUs(this.id, clock.setbackUs(this.id, ['disk', 'space'])))
  }

  /** Whether a disk operation of the current process has failed, or its disk has been full. */
  get hasDiskFailed(): boolean {
    return this.wasFullSince(this.previousEndUs) || this.#model.clock.diskFailedUs(this.id) >= this.previousEndUs
  }

  /** Whether such a failure can explain what it did at this time or later. It refuses writes for some seconds after a full disk. */
  mayBlameDisk(sinceUs = this.#model.nowUs): boolean {
    return this.hasDiskFailed && this.mayRecallDiskTroubleSince(sinceUs - SPACE_RETRY_US - this.slackUs)
  }

  /** The disk is full and the broker's reserve is used up, so not even a checkpoint or a producer snapshot may fit. */
  get isOutOfSpace(): boolean {
    return this.lacksRoomFor(0)
  }

  /** Whether the broker's reserve is used up, and the disk has no room for this much beside some small files. */
  lacksRoomFor(bytes: number): boolean {
    return this.#disk.freeBytes < bytes + SMALL_FILES_BYTES && !this.hasReserve
  }

  get hasReserve(): boolean {
    return (this.#disk.read('', RESERVE_FILE)?.length ?? 0) > 0
  }

  get hasCleanMarker(): boolean {
    return this.#disk.read('', CLEAN_SHUTDOWN_MARKER) !== undefined
  }

  /** For how long its disk has had a read in progress. */
  get diskReadUs(): number {
    return this.options.disk.readUs ?? 0
  }

  get wallMs(): number {
    return this.options.wallMs()
  }

  /** The node's copy of the metadata log. */
  get metadataLog(): Replica {
    return this.replicas.get(METADATA_PARTITION) ?? new ReplicaState<Node>(this, METADATA_PARTITION, 0)
  }

  disk(): DiskView {
    return this.#disk
  }

  /** See `UndisturbedClock.quietSinceUs`. */
  quietSinceUs(needs?: readonly Resource[]): number {
    return this.#model.clock.quietSinceUs(this.id, needs)
  }

  /** Whether it is its own only bootstrap server in a dynamic quorum, which is worth a warning. */
  get listsOnlyItself(): boolean {
    const { listeners, 'controller.quorum.bootstrap.servers': servers } = this.options.settings
    return listeners === `CONTROLLER://${servers}`
  }

  /** A numeric broker setting in the node's image. */
  setting(name: BrokerSettingName): number {
    return this.#model.settings.brokerNumber(this.id, name, this.imageEnd)
  }

  /** How long it waits for another node, or for a flush. */
  get requestTimeoutUs(): number {
    return this.setting('internal.request.timeout.ms') * 1000
  }

  /** After a disturbance, it may wait for a dead connection until its request times out. This is how long it may take to go on. */
  get reconnectionUs(): number {
    const timeoutsMs = connectionTimeouts.map((name) => this.setting(name))
    return Math.max(...timeoutsMs) * 1000 + RECONNECTION_US
  }

  isSet(name: BrokerSettingName): boolean {
    return this.#model.settings.isSet(this.id, name, this.imageEnd)
  }

  /** The end of the oldest image that work in progress may be using. */
  get recentImageEnd(): number {
    return this.#earlierImages[0]?.endOffset ?? this.imageEnd
  }

  get hasAuthorizer(): boolean {
    return Boolean(this.options.settings['authorizer.class.name'])
  }

  /** A boolean broker setting in the node's image. */
  isEnabled(name: BrokerSettingName): boolean {
    return this.#model.settings.brokerValue(this.id, name, this.imageEnd) === 'true'
  }

  /** Whether the node's own clock may show that this long has passed. A write may have stalled it within the current event. */
  mayHaveWaited(sinceUs: number, durationUs: number): boolean {
    const stalledUs = (this.wallMs - this.options.wallAtEventMs() + 1) * 1000
    return (this.#model.nowUs + stalledUs - sinceUs) * (1 + this.#drift) >= durationUs
  }

  /** Whether the node's own clock must show that more than this has passed. */
  hasWaited(sinceUs: number, durationUs: number): boolean {
    return (this.#model.nowUs - sinceUs) * (1 - this.#drift) > durationUs
  }

  /**
   * Whether the node has had more than `allowedUs` and its slack for work that became due at `sinceUs`. Only undisturbed time counts.
   * If the work depends on `others`, every disturbance starts the wait again, because a stall can make a request time out.
   */
  hasHadTime(sinceUs: number, allowedUs = 0, others: readonly number[] = [], needs?: readonly Resource[]): boolean {
    const { clock } = this.#model
    const fromUs =
      others.length === 0
        ? clock.postponedUs(this.id, sinceUs, needs)
        : Math.max(sinceUs, clock.allQuietSinceUs([this.id, ...others], needs))
    return this.hasWaited(fromUs, allowedUs + this.slackUs)
  }

  /** `hasHadTime` for work that is not done. It counts the excuse if only the disturbances keep the work from being late. */
  isOverdue(sinceUs: number, allowedUs = 0, others: readonly number[] = [], needs?: readonly Resource[]): boolean {
    if (!this.hasWaited(sinceUs, allowedUs + this.slackUs)) return false
    return !this.#model.isExcused('a delay', !this.hasHadTime(sinceUs, allowedUs, others, needs))
  }

  /** The virtual time by which the node's own clock must show that this long has passed from now. */
  surelyWaitedUs(durationUs: number): number {
    const stalledUs = (this.wallMs - this.options.wallAtEventMs() + 1) * 1000
    return this.#model.nowUs + (stalledUs + durationUs) / (1 - this.#drift)
  }

  get #drift(): number {
    return Math.abs(this.options.driftPpm ?? 0) / 1_000_000
  }

  /**
   * The configurations of a replica, oldest first: the one in the image and those that the node is applying, also the recently
   * replaced ones, or all that its topic ever had.
   */
  logConfigs({ topicId }: { readonly topicId: Uuid | undefined }, period: Period): readonly LogConfig[] {
    const { settings } = this.#model
    if (period === 'all') return settings.logConfigs(this.id, topicId, 0, Infinity)
    const from = period === 'recent' ? this.recentImageEnd : this.imageEnd
    return settings.logConfigs(this.id, topicId, from, Math.max(this.deliveredEnd, this.imageEnd))
  }

  applyStart(): void {
    this.incarnation++
    this.isDown = false
    this.damage.applyStart()
    this.imageEnd = this.deliveredEnd = 0
    for (const replica of this.replicas.values()) replica.role = 'none'
  }

  /** A power loss also loses what an earlier kill had left in the page cache. */
  applyEnd(how: ProcessEnd): void {
    const isWorse = how === 'power-loss' || (how === 'failed-sync' && this.lastEnd !== 'power-loss')
    if (isWorse || this.lastEnd === 'none' || this.lastEnd === 'clean') this.lastEnd = how
    if (isWorse) this.lastLossUs = this.#model.nowUs
    this.previousEndUs = this.#model.nowUs
    this.isDown = true
    this.isServing = false
    this.#earlierImages = []
  }

  applyImage(endOffset: number): void {
    if (this.isServing) this.#earlierImages.push({ endOffset: this.imageEnd, untilUs: this.#model.nowUs })
    this.imageEnd = endOffset
  }

  applyTick(): void {
    this.ticks++
    const overUs = this.#model.nowUs - this.slackUs
    if (this.#earlierImages.length > 0 && this.quietSinceUs() < overUs)
      this.#earlierImages = this.#earlierImages.filter(({ untilUs }) => untilUs > overUs)
  }
}
