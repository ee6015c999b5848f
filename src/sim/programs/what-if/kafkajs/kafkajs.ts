/**
 * What the applications of a `what-if` run use of kafkajs. The other files of this folder are a model of it, because its retries,
 * sequence numbers and rebalances differ from those of every other client. `npm run test:long what-if-kafkajs` puts the real
 * library behind the same interface, and compares the harms.
 */

import type { ConsumedRecord } from '../../../../client/fetched-records.ts'
import type { Plan } from '../../../plan/plan.ts'
import type { Machine } from '../../program.ts'

/** The clients of one process. A call that fails rejects with a `Failure`. */
export interface Kafkajs {
  producer(machine: Machine, plan: Plan, transactionalId: string | undefined): KafkajsProducer
  consumer(machine: Machine, plan: Plan): KafkajsConsumer
}

export interface KafkajsProducer {
  connect(): Promise<void>
  /** One call of `send`, in the open transaction if there is one. Resolves to the first offset, unless `acks` is 0. */
  send(partition: number, values: readonly string[]): Promise<number | undefined>
  begin(): Promise<void>
  commit(): Promise<void>
  disconnect(): Promise<void>
}

export type KafkajsRecord = Pick<ConsumedRecord, 'topic' | 'partition' | 'offset' | 'value'>

export interface KafkajsListener {
  eachMessage(record: KafkajsRecord): Promise<void>
  onJoin(partitions: readonly number[]): void
  onCommit(partition: number, offset: number): void
  /** The consumer has stopped. If it `restarts`, it does that by itself. */
  onCrash(cause: string, restarts: boolean): void
}

export interface KafkajsConsumer {
  /** Consumes the plan's first topic. It resolves if the consumer has stopped permanently. */
  run(listener: KafkajsListener): Promise<void>
  commitOffsets(partition: number, offset: number): Promise<void>
  disconnect(): Promise<void>
}
