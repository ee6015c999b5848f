/** Stands in for the broker's `Partitions`. They follow the image, and each append is committed by a task of the schedule. */

import type { MetadataImage } from '../../../../src/broker/metadata/image.ts'
import type { BrokerEvent, ReplicaRole } from '../../../../src/broker/observe/events.ts'
import type { Reader } from '../../../../src/broker/replication/partition.ts'
import { type ErrorCode, errorCode } from '../../../../src/protocol/errors.ts'
import { batchLastOffset } from '../../../../src/protocol/record-batch.ts'
import { assignOffsets } from '../../../../src/protocol/record-batch-patch.ts'
import type { Uuid } from '../../../../src/protocol/uuid.ts'
import { getOrInsert } from '../../../../src/world/maps.ts'
import { ensure } from '../../harness/property.ts'
import { MemoryLog, type Surroundings } from './memory-log.ts'
import { NODE } from './schedule.ts'

type Watcher = (partition: MemoryPartition) => void

export class MemoryPartitions {
  readonly #byName = new Map<string, MemoryPartition>()
  readonly #watchers: Watcher[] = []
  readonly #around: Surroundings & { readonly changed: Watcher }

  constructor(around: Surroundings) {
    const changed: Watcher = (partition) => {
      for (const watcher of this.#watchers) watcher(partition)
    }
    this.#around = { ...around, changed }
  }

  all(): MemoryPartition[] {
    return [...this.#byName.values()]
  }

  get(topic: string, index: number): MemoryPartition | undefined {
    return this.#byName.get(`${topic}-${index}`)
  }

  led(topic: string, index: number): MemoryPartition | ErrorCode {
    const partition = this.get(topic, index)
    if (partition === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
    return partition.isLeader ? partition : errorCode.NOT_LEADER_OR_FOLLOWER
  }

  watch(topic: string, changed: Watcher): void {
    this.watchAll((partition) => partition.topic === topic && changed(partition))
  }

  watchAll(changed: Watcher): void {
    this.#watchers.push(changed)
  }

  completeWaiting(): void {
    // The watchers are notified with each change.
  }

  deleteRecords(partition: MemoryPartition, offset: number): void {
    ensure(
      partition.isLeader && offset <= partition.highWatermark,
      `${partition.name} cannot be pruned below ${offset}`,
    )
    this.#around.schedule.setTimer(0, () => partition.moveStart(offset))
  }

  follow(image: MetadataImage): void {
    for (const partition of this.all().filter(({ topicId }) => image.topicById(topicId) === undefined)) {
      this.#byName.delete(partition.name)
      partition.become('none', partition.leaderEpoch)
    }
    for (const topic of image.topics()) {
      for (const [index, { leader, leaderEpoch }] of topic.partitions.entries()) {
        const partition = getOrInsert(
          this.#byName,
          `${topic.name}-${index}`,
          () => new MemoryPartition(this.#around, topic, index),
        )
        if (leaderEpoch > partition.leaderEpoch) partition.become(leader === NODE ? 'leader' : 'follower', leaderEpoch)
      }
    }
  }
}

export class MemoryPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly name: string
  readonly log: MemoryLog
  readonly asLeader = this
  leaderEpoch = -1
  ledSince = -1
  highWatermark = 0
  removalError: ErrorCode | undefined
  #endAtElection = 0
  readonly #around: Surroundings & { readonly changed: Watcher }

  constructor(around: Surroundings & { readonly changed: Watcher }, topic: { name: string; id: Uuid }, index: number) {
    this.#around = around
    this.topic = topic.name
    this.topicId = topic.id
    this.index = index
    this.name = `${topic.name}-${index}`
    this.#traceRole('follower')
    this.log = new MemoryLog(around, around.cluster.model.node(NODE).replicas.get(this.name)!)
  }

  get isLeader(): boolean {
    return this.ledSince >= 0
  }

  get isRemoved(): boolean {
    return this.removalError !== undefined
  }

  get isHighWatermarkLagging(): boolean {
    return this.highWatermark < this.#endAtElection
  }

  readableEnd(reader: Reader): number {
    const open = this.log.replica.transactions.find(({ markerOffset }) => markerOffset >= this.highWatermark)
    return Math.min(this.highWatermark, reader === 'committed' && open ? open.firstOffset : Infinity)
  }

  appendProblem(): undefined {
    return undefined
  }

  append(batch: Uint8Array) {
    if (this.#around.schedule.strike('append')) return { kind: 'failed' }
    const baseOffset = this.log.endOffset
    this.appendAt(baseOffset, batch)
    return { kind: 'appended', baseOffset, endOffset: this.log.endOffset }
  }

  /** An offset above the log end leaves a gap, as compaction does. */
  appendAt(baseOffset: number, batch: Uint8Array): void {
    if (baseOffset > this.log.endOffset) this.#replicate(baseOffset)
    assignOffsets(batch, 0, baseOffset, this.leaderEpoch)
    const endOffset = batchLastOffset(batch, 0) + 1
    this.#trace({ type: 'BatchAppended', partition: this.name, baseOffset, endOffset, batch })
    this.#replicate(endOffset)
  }

  truncate(endOffset: number): void {
    this.#trace({ type: 'LogTruncated', partition: this.name, endOffset })
  }

  moveStart(startOffset: number): void {
    this.#trace({ type: 'LogStartMoved', partition: this.name, startOffset })
    this.#around.changed(this)
  }

  become(role: ReplicaRole, leaderEpoch: number): void {
    const isElected = role === 'leader' && !this.isLeader
    this.leaderEpoch = leaderEpoch
    if (role === 'none') this.removalError = errorCode.UNKNOWN_TOPIC_OR_PARTITION
    if (role !== 'leader') this.ledSince = -1
    if (isElected) {
      this.ledSince = leaderEpoch
      this.#endAtElection = this.log.endOffset
      if (this.isHighWatermarkLagging) this.#replicate(this.log.endOffset)
    }
    this.#traceRole(role)
    this.#around.changed(this)
  }

  #replicate(endOffset: number): void {
    const { ledSince, name } = this
    const finish = (): void => {
      if (ledSince !== this.ledSince || endOffset <= this.highWatermark) return
      this.highWatermark = endOffset
      this.#trace({ type: 'HighWatermarkMoved', partition: name, highWatermark: endOffset })
      this.#around.changed(this)
    }
    this.#around.schedule.start({ kind: 'commit', of: `of ${name} below ${endOffset}`, finish })
  }

  #traceRole(role: ReplicaRole): void {
    const { name: partition, topicId, leaderEpoch, highWatermark } = this
    this.#trace({ type: 'ReplicaRoleChanged', partition, topicId, role, leaderEpoch, highWatermark })
  }

  #trace(event: BrokerEvent): void {
    this.#around.cluster.model.applyTrace(NODE, event)
  }
}
