/** What the cluster acknowledged before the damage. It is plain data, which is stored beside the prepared files. */

import type { LogRecord } from './batches.ts'

export const OFFSETS_TOPIC = '__consumer_offsets'
export const TRANSACTIONS_TOPIC = '__transaction_state'
export const METADATA_TOPIC = '__cluster_metadata'

export interface Entry extends LogRecord {
  /** `replaced`: compaction may have removed it. `open`: its transaction has not ended. `deleted`: by DeleteRecords. */
  state: 'committed' | 'replaced' | 'aborted' | 'open' | 'deleted'
}

export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
  readonly transactionalId: string | null
  /** The next sequence number, by topic. */
  readonly sequences: Record<string, number>
}

export interface Ledger {
  /** The records that clients wrote, in the order of their offsets. Every topic has one partition. */
  readonly topics: Record<string, Entry[]>
  /** The records that the brokers wrote, and that all three replicas had: those of their own logs, and the markers in the others. */
  readonly internal: Record<string, LogRecord[]>
  /** The last committed offset of each group. */
  readonly groups: Record<string, number>
  /** It writes one more record to each topic after the damage. */
  readonly producer: Producer
}
