/**
 * The anomalies that the checker can find in a history, with their meanings and the sources of their names.
 *
 * The names and meanings are those of Jepsen's Kafka workload (`jepsen.tests.kafka`), except for its dependency
 * cycles, which Kafka allows. A few are our own. The differences from Jepsen:
 *
 *   - Positions in a partition are compared by offset, not by looking up the position of a value. A duplicated or
 *     overwritten value therefore cannot hide or fake a skip.
 *   - A send of several records is not a transaction, so reading one of its records proves nothing about the others.
 *   - `precommitted-read` applies to every consumer, not only to the transaction's own.
 *   - `duplicate` and `int-nonmonotonic-send` apply only to idempotent producers, because the retries of others may
 *     duplicate or reorder records.
 *   - A value that is reported as `lost-write` is not also reported as `unseen`. A seek starts a new position.
 *   - Exactly the records that a power loss may remove are excused (`lost-suffix.ts`).
 */

import type { Key, Value } from '../history/operation.ts'

export const anomalies = {
  'inconsistent-offsets': {
    definition: 'One offset of a partition holds two different values.',
    source: 'Jepsen :inconsistent-offsets',
  },
  duplicate: {
    definition: 'One value sent by an idempotent producer is stored at two offsets of its partition.',
    source: 'Jepsen :duplicate; KIP-98',
  },
  G1a: {
    definition: 'A poll returned a value whose send had certainly failed, or whose transaction was aborted.',
    source: 'Jepsen :G1a (Adya)',
  },
  'precommitted-read': {
    definition: 'A poll returned a value of a transaction before the producer had requested the commit.',
    source: 'Jepsen :precommitted-read',
  },
  'torn-transaction': {
    definition: 'Some records of a transaction were read, and others never.',
    source: 'Jepsen, Bufstream 0.1.0; KAFKA-17754',
  },
  'unwritten-read': {
    definition: 'A poll returned a value that nobody had sent to that partition.',
    source: 'ours; Jepsen throws :no-writer-of-value',
  },
  'lost-write': {
    definition: 'An acknowledged record was never read, although a higher offset of its partition was.',
    source: 'Jepsen :lost-write',
  },
  unseen: {
    definition: 'An acknowledged record was never read, and neither was any higher offset.',
    source: 'Jepsen :unseen',
  },
  'poll-skip': {
    definition: 'The next poll of a consumer skipped an offset that is known to hold a record.',
    source: 'Jepsen :poll-skip',
  },
  'nonmonotonic-poll': {
    definition: 'The next poll of a consumer began at or before the offset where the previous one had ended.',
    source: 'Jepsen :nonmonotonic-poll',
  },
  'int-poll-skip': {
    definition: 'Two successive records of one poll skip an offset that is known to hold a record.',
    source: 'Jepsen :int-poll-skip',
  },
  'int-nonmonotonic-poll': {
    definition: 'The offsets of two successive records in one poll do not increase.',
    source: 'Jepsen :int-nonmonotonic-poll',
  },
  'nonmonotonic-send': {
    definition: 'A later send of one process landed at or before the offset of its earlier one.',
    source: 'Jepsen :nonmonotonic-send',
  },
  'int-nonmonotonic-send': {
    definition: 'Two successive records of one send of an idempotent producer landed in the opposite order.',
    source: 'Jepsen :int-nonmonotonic-send; KIP-98',
  },
  'wrong-time': {
    definition:
      'A record was read with a timestamp that differs from the one in the Produce response or in an earlier read.',
    source: 'ours; KIP-32',
  },
  'lost-topic': {
    definition: 'A topic whose creation was acknowledged is missing, or has fewer partitions, in the last listing.',
    source: 'ours',
  },
} as const satisfies Readonly<Record<string, AnomalyDescription>>

interface AnomalyDescription {
  readonly definition: string
  readonly source: string
}

export type Anomaly = keyof typeof anomalies

/** One occurrence of an anomaly. */
export interface Finding {
  readonly anomaly: Anomaly
  /** The partition it concerns; for `lost-topic` the topic. */
  readonly key: Key
  /** What happened, in one sentence. */
  readonly message: string
  /** Indexes of the operations that prove it, ascending. */
  readonly operations: readonly number[]
  readonly values: readonly Value[]
  readonly offsets: readonly number[]
}

/** Sorts the numbers and removes duplicates. */
export function ascending(numbers: Iterable<number>): readonly number[] {
  return [...new Set(numbers)].sort((left, right) => left - right)
}
