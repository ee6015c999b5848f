/** The records that a cluster has committed, read from the simulator's model of it. */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { IsolationLevel } from '../../../client/options.ts'
import { decodeRecords } from '../../../extension/stored-records.ts'
import { TransactionOutcomes } from '../../../extension/transaction-outcomes.ts'
import type { Batch } from '../../../sim/facts/batch.ts'
import type { PartitionLog } from '../../../sim/model/nodes/node.ts'
import type { ObservedModel } from '../../../sim/programs/program.ts'

export class CommittedRecords {
  readonly #model: ObservedModel
  readonly #outcomes = new TransactionOutcomes()
  /** Equal batches of different logs may be one object. */
  readonly #decoded = new Map<PartitionLog, Map<Batch, readonly ConsumedRecord[]>>()
  readonly #requested = new Set<string>()

  /** `onEnd` is called when the outcome of a transaction shows in `of`. */
  constructor(model: ObservedModel, onEnd: (isCommitted: boolean) => void) {
    this.#model = model
    model.listen({ BatchesCommitted: ({ log, fromOffset }) => this.#outcomes.apply(log, fromOffset, { onEnd }) })
  }

  /** The topics that have existed, except for the internal ones. */
  get topics(): readonly string[] {
    return [...new Set(this.#model.topicNames.values())].filter((name) => !name.startsWith('__')).sort()
  }

  /** The topics that were asked for but have never existed. */
  get unknownTopics(): readonly string[] {
    const known = new Set(this.#model.topicNames.values())
    return [...this.#requested].filter((topic) => !known.has(topic))
  }

  /** The topics that were asked for but have no record. */
  get emptyTopics(): readonly string[] {
    const { logs, topicNames } = this.#model
    const filled = [...logs.values()].flatMap((log) => (this.endOf(log) > 0 ? topicNames.get(log.topicId) : []))
    return [...this.#requested].filter((topic) => !filled.includes(topic))
  }

  wasRequested(topic: string): boolean {
    return this.#requested.has(topic)
  }

  /** Ordered by partition and offset. Records that retention or compaction has removed since are included. */
  of(topic: string, isolationLevel: IsolationLevel = 'read_committed'): ConsumedRecord[] {
    this.#requested.add(topic)
    return this.peek(topic, isolationLevel)
  }

  /** As `of`, but the topic does not count as one that a check has asked for. */
  peek(topic: string, isolationLevel: IsolationLevel): ConsumedRecord[] {
    const { logs, metadata } = this.#model
    return [...logs.values()]
      .filter(({ topicId }) => metadata.topics.get(topicId) === topic)
      .sort((a, b) => a.index - b.index)
      .flatMap((log) =>
        log
          .batchesFrom(0)
          .filter((batch) => isolationLevel === 'read_uncommitted' || this.#outcomes.isCommitted(batch, log))
          .flatMap((batch) => this.#recordsIn(batch, topic, log)),
      )
  }

  /** The records in `[from, end)` of a partition such as `orders-0`, including aborted ones. */
  between(name: string, from: number, end: number): readonly ConsumedRecord[] {
    const index = Number(name.slice(name.lastIndexOf('-') + 1))
    return this.peek(name.slice(0, name.lastIndexOf('-')), 'read_uncommitted').filter(
      ({ partition, offset }) => partition === index && offset >= from && offset < end,
    )
  }

  /** The offset after the last record that is neither aborted nor in an open transaction. */
  endOf(log: PartitionLog): number {
    const last = log.batchesFrom(0).findLast((batch) => this.#outcomes.isCommitted(batch, log))
    return (last?.header.lastOffset ?? -1) + 1
  }

  #recordsIn(batch: Batch, topic: string, log: PartitionLog): readonly ConsumedRecord[] {
    const decoded = this.#decoded.getOrInsert(log, new Map())
    const records = decoded.getOrInsertComputed(batch, () => decodeRecords(batch, topic, log.index))
    return records
  }
}
