/**
 * Tells from the committed logs which batches belong to aborted or open transactions.
 *
 * A transaction's markers reach its partitions one by one, but checks must see all of it or nothing. So its first marker
 * decides it in every partition. A producer cannot begin its next transaction before the last marker is committed, so
 * everything that it has open at that moment belongs to this transaction.
 */

import { readEndTxnMarker } from '../protocol/control-records.ts'
import type { Batch } from '../sim/facts/batch.ts'
import type { PartitionLog } from '../sim/model/nodes/node.ts'

/** What a transaction has written to one partition. */
interface Part {
  readonly log: PartitionLog
  readonly batches: Batch[]
  /** Undefined while no partition has a marker. */
  isCommitted?: boolean
}

export interface OutcomeListener {
  /** A batch is committed: at once outside a transaction, and otherwise when its transaction commits. */
  onBatch?(batch: Batch, log: PartitionLog): void
  /** Called after `onBatch` for the transaction's batches. */
  onEnd?(isCommitted: boolean): void
}

export class TransactionOutcomes {
  /** The parts without a marker, by producer id. */
  readonly #unmarked = new Map<number, Part[]>()
  /** The parts of transactional batches. Equal batches of different logs may be one object. */
  readonly #parts = new Map<PartitionLog, Map<Batch, Part>>()

  /** False for the batches of aborted and open transactions. */
  isCommitted(batch: Batch, log: PartitionLog): boolean {
    return !batch.header.isTransactional || this.#parts.get(log)?.get(batch)?.isCommitted === true
  }

  /** Takes the batches that have just come below the high watermark. */
  apply(log: PartitionLog, fromOffset: number, listener: OutcomeListener): void {
    for (const batch of log.batchesFrom(fromOffset)) {
      const { isTransactional, isControl } = batch.header
      if (isTransactional && isControl) this.#end(batch, log, listener)
      else if (!isTransactional || this.#add(batch, log).isCommitted === true) listener.onBatch?.(batch, log)
    }
  }

  #add(batch: Batch, log: PartitionLog): Part {
    const parts = this.#unmarked.getOrInsert(batch.header.producerId, [])
    let part = parts.find((each) => each.log === log)
    if (part === undefined) {
      part = { log, batches: [] }
      parts.push(part)
    }
    part.batches.push(batch)
    this.#parts.set(log, (this.#parts.get(log) ?? new Map<Batch, Part>()).set(batch, part))
    return part
  }

  #end(marker: Batch, log: PartitionLog, listener: OutcomeListener): void {
    const { producerId } = marker.header
    const parts = this.#unmarked.get(producerId) ?? []
    const own = parts.find((each) => each.log === log)
    // Coordinators repeat markers, and write them to partitions without records too.
    if (own === undefined) return
    this.#unmarked.set(
      producerId,
      parts.filter((each) => each !== own),
    )
    const isCommitted = readEndTxnMarker(marker.bytes, 0)?.isAborted === false
    if (own.isCommitted === isCommitted) return
    // If a transaction is torn, consumers follow the partition's own marker.
    const decided = own.isCommitted === undefined ? parts.filter((each) => each.isCommitted === undefined) : [own]
    for (const part of decided) part.isCommitted = isCommitted
    for (const part of isCommitted ? decided : []) for (const batch of part.batches) listener.onBatch?.(batch, part.log)
    listener.onEnd?.(isCommitted)
  }
}
