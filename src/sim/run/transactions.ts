/**
 * Writes transactions in place of a coordinator. It appends records and markers at the partition's leader, as a broker would, and
 * waits until they are committed. Followers, consumers and the log cannot tell the difference.
 *
 * A marker is written again if its leader was replaced before it was committed. A duplicate marker is harmless.
 */

import type { AppendResult } from '../../broker/log/log-appender.ts'
import type { Partition } from '../../broker/replication/partition.ts'
import type { Partitions } from '../../broker/replication/partitions.ts'
import { encodeEndTxnMarker } from '../../protocol/control-records.ts'
import { errorCode } from '../../protocol/errors.ts'
import { batchMaxTimestamp, batchProducerId } from '../../protocol/record-batch.ts'
import type { PlannedTransaction, TransactionWriter } from '../../workloads/workload.ts'
import { simCodecs } from '../devices/sim-codecs.ts'
import { EventKind } from '../loop/event-kinds.ts'
import type { EventLoop } from '../loop/event-loop.ts'
import { nobody } from '../loop/event-queue.ts'

/** Above the ids that brokers allocate. Each transaction has its own. */
const FIRST_PRODUCER_ID = 1_000_000
const ACKS_ALL = -1
const POLL_US = 50_000
/** Together, the polls for one batch last longer than the faults of a plan. */
const POLLS_MAX = 2000

interface Led {
  readonly partitions: Partitions
  readonly partition: Partition
}

export class Transactions {
  readonly #loop: EventLoop
  readonly #brokers: () => readonly Partitions[]
  #producerId = FIRST_PRODUCER_ID

  /** `brokers` returns the partitions of each broker that is serving. */
  constructor(loop: EventLoop, brokers: () => readonly Partitions[]) {
    this.#loop = loop
    this.#brokers = brokers
  }

  readonly write: TransactionWriter = async (transaction) => {
    const producerId = this.#producerId++
    const batch = transaction.batch(producerId)
    const timestamp = batchMaxTimestamp(batch, 0)
    // A leader writes offsets and epoch into what it appends.
    if (!(await this.#commit(transaction, () => batch.slice()))) return
    await this.#sleep(transaction.openMs * 1000)
    const marker = { type: transaction.type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp }
    await this.#commit(transaction, () => encodeEndTxnMarker(marker, simCodecs.crc32c))
  }

  /** Appends a batch until one copy is committed. Returns false if it gives up. */
  async #commit({ topic, partition: index }: PlannedTransaction, batch: () => Uint8Array): Promise<boolean> {
    let written: { readonly epoch: number; readonly endOffset: number } | undefined
    for (let polls = 0; polls < POLLS_MAX; polls++) {
      const led = this.#leaderOf(topic, index)
      if (led !== undefined) {
        const { partitions, partition } = led
        const state = written && partition.acknowledgement(written.epoch, written.endOffset, ACKS_ALL)
        if (state === errorCode.NONE) return true
        if (written === undefined || typeof state === 'number') {
          const result = this.#append(led, batch())
          written =
            result?.kind === 'appended' ? { epoch: partition.leaderEpoch, endOffset: result.endOffset } : undefined
          partitions.completeWaiting()
          // This leader has replicated the batch from an earlier one.
          if (result?.kind === 'duplicate') return true
        }
      }
      await this.#sleep(POLL_US)
    }
    return false
  }

  /** Returns undefined if a fault has killed the broker during the append, so that the rest of it ran on a dead disk. */
  #append({ partitions, partition }: Led, batch: Uint8Array): AppendResult | undefined {
    try {
      const start = { producerId: batchProducerId(batch, 0), producerEpoch: 0, baseSequence: 0, bumpsEpoch: false }
      return partition.appendAsLeader(batch, partition.log.producers.verifications.begin(start, 0))
    } catch (error) {
      if (this.#brokers().includes(partitions)) throw error
      return undefined
    }
  }

  /** If several brokers act as the leader, the one with the highest epoch is used. */
  #leaderOf(topic: string, index: number): Led | undefined {
    let newest: Led | undefined
    for (const partitions of this.#brokers()) {
      const partition = partitions.led(topic, index)
      if (typeof partition === 'number' || partition.leaderEpoch <= (newest?.partition.leaderEpoch ?? -1)) continue
      newest = { partitions, partition }
    }
    return newest
  }

  #sleep(us: number): Promise<void> {
    return new Promise((resolve) => {
      this.#loop.scheduleAt(this.#loop.nowUs + us, EventKind.harness, nobody, () => {
        this.#loop.mark()
        resolve()
      })
    })
  }
}
