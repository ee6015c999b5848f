/** Where samsa responds differently from Apache Kafka 4.4 on purpose. Every other cell must have Kafka's error. */

import { type ErrorName, errorCode, isRetriable } from '../../../src/protocol/errors.ts'

type Field = 'state' | 'request' | 'sender' | 'samsa' | 'apache'

const accepted: readonly Partial<Record<Field, RegExp>>[] = [
  // samsa checks the sender only against a committed state. The retry gets Kafka's error.
  { state: /^pending/, request: /^EndTxn .* v[0-4]/, samsa: /CONCURRENT_TRANSACTIONS/ },
  // Kafka does not know the id that it has just given out, in the requests of the old protocol.
  { state: /^PrepareCommit with a new/, sender: /current/, samsa: /CONCURRENT_TRANSACTIONS|NOT_ENOUGH_REPLICAS/ },
  // Kafka raises the epoch, or creates the id, before the record is committed.
  { state: /^pending PrepareEpochFence.*level 1/, request: /verify|Produce|TxnOffsetCommit/, sender: /current|next/ },
  { state: /^pending first Empty/, request: /^DescribeTransactions/, samsa: /TRANSACTIONAL_ID_NOT_FOUND/ },
  // Kafka takes a fenced producer's request for a retry, and gives it the epoch of its successor (src/broker/differences.md).
  {
    state: /Complete(Commit|Abort), protocol 1/,
    request: /^EndTxn .* v5/,
    sender: /previous/,
    samsa: /PRODUCER_FENCED/,
  },
  { state: /^CompleteAbort .*level 1/, request: /^EndTxn .* v5/, sender: /current/, samsa: /PRODUCER_FENCED/ },
  // Kafka's code throws.
  { state: /^Empty in the last epoch/, request: /^InitProducerId/, apache: /UNKNOWN_SERVER_ERROR/ },

  // Kafka makes these responses wait for the partition's uncommitted records, and then times out.
  {
    state: /pending/,
    request: /^(JoinGroup|Heartbeat|LeaveGroup)/,
    samsa: /NONE|REBALANCE_IN_PROGRESS|waits/,
    apache: /COORDINATOR_NOT_AVAILABLE/,
  },
  // samsa also waits if the group's deletion is not committed.
  { state: /pending deletion/, request: /^LeaveGroup/, samsa: /COORDINATOR_NOT_AVAILABLE/ },
  // Kafka reads the committed members. samsa reads the latest, and so responds as Kafka does after the commit.
  {
    state: /pending (first offset|(static )?join|leave|deletion|upgrade|downgrade)/,
    request: /Describe|^OffsetFetch v9/,
  },
  // The successor's id is in the log. Kafka restores the replaced member in memory until its next failover.
  { state: /replacement timed out/, sender: /current|epoch/, samsa: /FENCED_INSTANCE_ID|UNKNOWN_MEMBER_ID/ },
]

/** Whether samsa's error is right for a cell. No entry accepts a final error in place of a retriable one. */
export function isAccepted(cell: Readonly<Record<Field, string>>): boolean {
  const { request, samsa, apache } = cell
  // Java's consumer does not retry Kafka's error.
  if (request.startsWith('SyncGroup') && apache === 'COORDINATOR_LOAD_IN_PROGRESS')
    return samsa === 'REBALANCE_IN_PROGRESS'
  if (samsa === apache) return true
  if (isRetried(apache) && !isRetried(samsa) && samsa !== 'NONE') return false
  return accepted.some((entry) => Object.entries(entry).every(([field, pattern]) => pattern.test(cell[field as Field])))
}

function isRetried(error: string): boolean {
  return (
    ['waits', 'REBALANCE_IN_PROGRESS', 'CONCURRENT_TRANSACTIONS'].includes(error) ||
    isRetriable(errorCode[error as ErrorName])
  )
}
