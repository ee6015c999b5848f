/** One period in which a node coordinates a partition of `__transaction_state`, and the states that it has loaded or written. */

import type { Batch } from '../../facts/batch.ts'
import type { Node, PartitionLog, Replica } from '../nodes/node.ts'
import type { View } from '../view.ts'
import type { KnownState } from './specification.ts'
import type { StateRecord } from './stored-state.ts'

/** A state of a transactional id at one coordinator. */
export interface Version {
  /** Undefined before the first record of the id. */
  readonly record: StateRecord | undefined
  /** There are several if requests that differ in what the coordinator remembers may have caused the record. */
  readonly candidates: readonly (KnownState | undefined)[]
  /** When this coordinator noticed that the record is committed. Infinite until then. */
  settledUs: number
}

const ABSENT: Version = { record: undefined, candidates: [undefined], settledUs: -1 }

export type Term = View<TermState>

export class TermState {
  readonly node: Node
  readonly replica: Replica
  readonly startedUs: number
  /** When it had read its log, when all of that was committed, and when it ended. Each is infinite until then. */
  loadedUs = Infinity
  readyUs = Infinity
  endedUs = Infinity
  /** It ended because its log could not be loaded. */
  hasFailed = false
  /** When a write was last refused, or −1. */
  refusedUs = -1
  readonly #versions = new Map<string, Version[]>()
  readonly #unsettled: Version[] = []
  #loadedEnd = Infinity

  constructor(replica: Replica, nowUs: number) {
    this.node = replica.node
    this.replica = replica
    this.startedUs = nowUs
  }

  get isCurrent(): boolean {
    return this.endedUs === Infinity
  }

  /** The ids that have had a record. */
  get ids(): readonly string[] {
    return [...this.#versions.keys()]
  }

  latest(transactionalId: string): Version {
    return this.#versions.get(transactionalId)?.at(-1) ?? ABSENT
  }

  /** The version that the coordinator knew to be committed before this time, and all later ones. */
  versionsSince(transactionalId: string, sinceUs: number): readonly Version[] {
    const versions = this.#versions.get(transactionalId) ?? [ABSENT]
    return versions.slice(versions.findLastIndex(({ settledUs }) => settledUs < sinceUs))
  }

  /** `causes` have the states that may have been meant. A record omits the last epoch, and in version 0 also the previous id. */
  applyRecord(record: StateRecord, causes: readonly { readonly next: KnownState }[]): void {
    const { transactionalId, state } = record
    const all = causes.map(({ next: { lastEpoch, previousProducerId } }) => ({ lastEpoch, previousProducerId }))
    const remembered = new Map(all.map((one) => [`${one.lastEpoch}/${one.previousProducerId}`, one]))
    const unstored = remembered.size === 0 ? [{ lastEpoch: -1 }] : [...remembered.values()]
    const candidates = state === undefined ? [undefined] : unstored.map((fields) => ({ ...state, ...fields }))
    const version = { record, candidates, settledUs: Infinity }
    if (!this.#versions.has(transactionalId)) this.#versions.set(transactionalId, [ABSENT])
    this.#versions.get(transactionalId)!.push(version)
    this.#unsettled.push(version)
  }

  /** Takes the records of the log. The coordinator does not remember their last epochs. */
  applyLoad(recordsOf: (log: PartitionLog, batch: Batch) => readonly StateRecord[], nowUs: number): void {
    const records = this.replica.batches.flatMap((batch) => recordsOf(this.replica.log!, batch))
    for (const record of records) this.applyRecord(record, [])
    this.loadedUs = nowUs
    this.#loadedEnd = (records.at(-1)?.offset ?? -1) + 1
    this.applyHighWatermark(this.replica.highWatermark, -1)
    if (this.readyUs < Infinity) this.readyUs = nowUs
  }

  applyHighWatermark(highWatermark: number, nowUs: number): void {
    if (highWatermark >= this.#loadedEnd) this.readyUs = Math.min(this.readyUs, nowUs)
    while ((this.#unsettled[0]?.record?.offset ?? Infinity) < highWatermark) this.#unsettled.shift()!.settledUs = nowUs
  }
}
