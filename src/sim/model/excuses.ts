/**
 * The names of everything that a correct Kafka may lose, repeat or delay. `excuses.md` has a row for each, in this
 * order, with its evidence. A campaign reports how often each one applied.
 */

export const excuses = [
  'unflushed records',
  'records lost by the only replica',
  'records lost after acks=1',
  'deleted records',
  'records of a deleted topic',
  'compacted records and tombstones',
  'a tombstone that a follower misses',
  'a record whose successor was truncated',
  'a producer that a rebuilt state lacks',
  'a retry that is stored twice',
  'a request that takes effect twice',
  'a torn transaction of the old protocol',
  'a share group at a hanging transaction',
  'an in-sync replica without some records',
  'files with a flipped bit',
  'a damaged last leader',
  'a damaged replica without a leader',
  'a damaged partition',
  'a node, and the metadata log',
  'the whole cluster',
  'unfinished operations',
  'a failed check of a program',
  'anomalies in a history',
  'a broker that refuses to start',
  'a delay',
  'a disturbance',
  'work in progress',
  'a decision behind earlier requests',
  'a storage error',
  'an unclean stop on a full disk',
  'a full disk that stops a partition',
  'missing index entries, leftover files',
  'the use of a replaced setting',
  'a slow transactional Produce',
  'a Fetch during a truncation',
  'a throttled Fetch',
  'a read that fails after the wait',
  "a coordinator's errors and delays",
  'transaction states that logs contradict',
  "a producer's markers",
  'an id that expires early',
  "a slow end in a producer's last epoch",
  'an accepted record that returns',
  'a record that a share group skips',
  'a share state that no group asks for',
  'pruned share state',
  'a quorum leader that has stopped acting',
  'a refusal in a dynamic quorum',
] as const

export type Excuse = (typeof excuses)[number]

/**
 * Returns `hasEvidence`, and counts the excuse if that is true. Call it last, when a check would fail without the excuse, because
 * the count must say how often the excuse decided a verdict.
 */
export type IsExcused = (excuse: Excuse, hasEvidence: boolean) => boolean
