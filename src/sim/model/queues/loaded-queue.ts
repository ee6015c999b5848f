/**
 * A share partition while one leader has it loaded: the state of each record from the start offset on. Source: KIP-932.
 *
 * Acknowledgements change it as their requests say. The leader's other decisions are taken from its trace, and the invariants check
 * each one before it is applied.
 */

import type { RecordState } from '../../../broker/observe/queue-events.ts'
import type { Batch } from '../../facts/batch.ts'
import type { TraceOf } from '../../facts/facts.ts'
import type { Basis } from '../basis.ts'
import type { Node, Replica } from '../nodes/node.ts'
import type { Queue } from './queue.ts'
import { type QueueSettings, queueSettingsAt } from './queue-settings.ts'
import { type Delivery, deliveryStates, offsetsIn } from './share-state.ts'

interface Lock {
  readonly member: string
  readonly sinceUs: number
  readonly ms: number
  /** Whether its session has ended. */
  isOrphaned: boolean
  /** When a failed acknowledgement last stopped holding it up. */
  heldUs: number
}

export interface QueuedRecord {
  state: RecordState
  count: number
  /** How many records were first delivered together with it. */
  portion: number
  availableUs: number
  lock?: Lock | undefined
  /** The outcome of an acknowledgement that is being stored. */
  next?: RecordState | undefined
}

/** What a write must have. Without a delivery, it must have a start offset above the offset. */
export interface Change {
  readonly offset: number
  readonly delivery?: Delivery
  readonly sinceUs: number
}

/** The accepted acknowledgements of one request for one partition, other than renewals. */
export interface Acknowledgement {
  readonly member: string
  readonly startedUs: number
  /** By offset. */
  readonly types: ReadonlyMap<number, string>
  unstored: readonly Change[]
  /** The error of its write. Without one, the state was unloaded first. */
  ended?: { readonly atUs: number; readonly error?: number }
}

type Needs = Pick<Basis, 'nowUs' | 'catalogs'>

export class LoadedQueue {
  readonly queue: Queue
  readonly node: Node
  readonly replica: Replica
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly loadedUs: number
  /** The records in flight are `[startOffset, endOffset)`. */
  startOffset: number
  endOffset: number
  readonly records = new Map<number, QueuedRecord>()
  /** Those that are being stored, oldest first. */
  readonly acknowledgements: Acknowledgement[] = []
  /** The changes that have taken effect at once, and that no successful write has had yet. */
  unstored: readonly Change[] = []
  /** When the latest call started in which the share coordinator showed this state. */
  confirmedUs = 0
  /** Whether a share coordinator has shown that it has another state or another leader. */
  mayBeFenced = false
  acquiredUs = 0
  /** Since when a fetch could have acquired or skipped a record. */
  readyUs: number | undefined
  /** False once the model does not know which fetch has acquired a record. */
  isExact = true
  readonly #model: Needs

  constructor(model: Needs, queue: Queue, replica: Replica, loaded: TraceOf<'SharePartitionLoaded'>) {
    this.#model = model
    this.queue = queue
    this.replica = replica
    this.node = replica.node
    this.stateEpoch = loaded.stateEpoch
    this.leaderEpoch = loaded.leaderEpoch
    this.startOffset = this.endOffset = loaded.startOffset
    this.loadedUs = model.nowUs
    for (const [offset, { state, deliveryCount: count, firstOffset, lastOffset }] of offsetsIn(
      loaded.ranges,
      this.startOffset,
    ))
      Object.assign(this.touch(offset), { state, count, portion: lastOffset - firstOffset + 1 })
  }

  get settings(): QueueSettings {
    return queueSettingsAt(this.#model, this.node, this.queue.group)
  }

  /** Whether the group has had another isolation level at any time since a call started. The leader may have read with that one. */
  hasIsolationChanged({ imageEnd }: { readonly imageEnd: number }): boolean {
    const { node, queue, settings } = this
    return this.#model.catalogs
      .between(imageEnd, node.imageEnd)
      .some(
        ({ state }) =>
          queueSettingsAt(this.#model, node, queue.group, state.endOffset).readsCommitted !== settings.readsCommitted,
      )
  }

  stateAt(offset: number): RecordState {
    return this.records.get(offset)?.state ?? 'available'
  }

  /** Returns the record, which is in flight from now on. */
  touch(offset: number): QueuedRecord {
    const record = this.records.get(offset) ?? { state: 'available', count: 0, portion: 0, availableUs: 0 }
    this.records.set(offset, record)
    this.endOffset = Math.max(this.endOffset, offset + 1)
    return record
  }

  /** Where the start offset belongs: at the first record that is in the log and not finished. */
  get dueStart(): number {
    let offset = Math.max(this.startOffset, this.replica.startOffset)
    while (isFinal(this.stateAt(offset))) offset++
    return offset
  }

  /** No record from here on may be delivered. It is lower than the broker's if the broker has forgotten an open transaction. */
  get readableEnd(): number {
    const { highWatermark, transactions } = this.replica
    const open = this.settings.readsCommitted
      ? transactions.find(({ markerOffset }) => markerOffset >= highWatermark)
      : undefined
    return Math.min(highWatermark, open?.firstOffset ?? Infinity)
  }

  /** The offset that a fetch must deliver or skip next, if there is one. */
  get nextOffset(): number | undefined {
    let offset = Math.max(this.startOffset, this.replica.startOffset)
    while (this.stateAt(offset) !== 'available') offset++
    const hasRoom = offset < this.endOffset || this.endOffset - this.startOffset < this.settings.inFlightMax
    return hasRoom && offset < this.readableEnd ? offset : undefined
  }

  /** Whether a fetch would find a batch, and not only a gap in the offsets. */
  get hasReadableBatch(): boolean {
    const { nextOffset, readableEnd } = this
    return nextOffset !== undefined && (this.batchesFrom(nextOffset)[0]?.header.baseOffset ?? Infinity) < readableEnd
  }

  /** The batches of the leader's log from the one that holds the offset, without those that compaction has removed. */
  batchesFrom(offset: number): readonly Batch[] {
    return this.replica.mayBeCompacted ? this.replica.batchesOnDisk(offset) : this.replica.batchesFrom(offset)
  }

  /**
   * The state of the transaction that a batch belongs to. A batch without one is committed. As in Kafka, a marker that the log had at
   * its last load may count before it is committed, because no snapshot says what was replicated.
   */
  transactionOf({ header }: Batch): 'open' | 'committed' | 'aborted' {
    if (!header.isTransactional || header.isControl) return 'committed'
    const { producers, highWatermark, loadedEnd } = this.replica
    const transactions = producers.get(header.producerId)?.transactions ?? []
    const own = transactions.findLast(({ firstOffset }) => firstOffset <= header.baseOffset)
    if (own === undefined) return 'committed'
    if (own.markerOffset >= Math.max(highWatermark, loadedEnd)) return 'open'
    return own.isAborted ? 'aborted' : 'committed'
  }

  /** The state of a record that is released or loses its lock. */
  afterFailure({ count }: QueuedRecord): RecordState {
    return count >= this.settings.deliveryLimit ? 'archived' : 'available'
  }

  /** Notes that a write may have this state of a record, and returns the change. */
  propose(offset: number, state: RecordState): Change {
    const delivery = { deliveryState: deliveryStates[state], deliveryCount: this.records.get(offset)!.count }
    this.queue.changes.add(changeName(this, offset, delivery))
    return { offset, delivery, sinceUs: this.#model.nowUs }
  }

  /** Must be called after each change. */
  noteChange(): void {
    let finished = 0
    for (const { state, next = state } of this.records.values()) if (isFinal(next)) finished++
    this.queue.changes.add(progressName({ ...this, deliveryCompleteCount: finished }))
    this.noteReadiness()
  }

  noteReadiness(): void {
    if (this.nextOffset === undefined) this.readyUs = undefined
    else this.readyUs ??= this.hasReadableBatch ? this.#model.nowUs : undefined
  }
}

export function isFinal(state: RecordState): boolean {
  return state === 'acknowledged' || state === 'archived'
}

type Epochs = Pick<LoadedQueue, 'stateEpoch' | 'leaderEpoch'>

/** Identifies a state of a record that a leader may store. */
export function changeName({ stateEpoch, leaderEpoch }: Epochs, offset: number, delivery: Delivery): string {
  return `${stateEpoch} ${leaderEpoch} ${offset} ${delivery.deliveryState} ${delivery.deliveryCount}`
}

/** Identifies a start offset with the number of finished records above it. */
export function progressName(
  of: Epochs & { readonly startOffset: number; readonly deliveryCompleteCount: number },
): string {
  return `${of.stateEpoch} ${of.leaderEpoch} ${of.startOffset} ${of.deliveryCompleteCount}`
}
