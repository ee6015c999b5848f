/** The source locations of the rules that the page explains. `build/lab.mjs` fails if one of them does not exist. */

export interface CodePlace {
  /** Relative to the project root. */
  readonly file: string
  /** A function or method in that file. */
  readonly name: string
}

export const codePlaces = {
  appendAsLeader: { file: 'src/broker/replication/partition-leader.ts', name: 'append' },
  appendAsFollower: { file: 'src/broker/replication/partition-follower.ts', name: 'append' },
  chooseLeader: { file: 'src/broker/controller/partitions/partition-change.ts', name: 'changeTowards' },
  truncate: { file: 'src/broker/replication/rules.ts', name: 'truncationEnd' },
  noteFetch: { file: 'src/broker/replication/partition-leader.ts', name: 'noteFetch' },
  refuse: { file: 'src/broker/replication/partition-leader.ts', name: 'appendProblem' },
  acknowledge: { file: 'src/broker/replication/partition-leader.ts', name: 'acknowledgement' },
  read: { file: 'src/broker/replication/partition.ts', name: 'readableEnd' },
  fence: { file: 'src/broker/controller/fencing.ts', name: '#fence' },
  elect: { file: 'src/broker/quorum/raft/step.ts', name: 'step' },
  recover: { file: 'src/broker/log/recovery/log-loader.ts', name: 'loadLog' },
  roll: { file: 'src/broker/log/segments/roll.ts', name: 'shouldRoll' },
  flush: { file: 'src/broker/log/log-flusher.ts', name: 'flushTo' },
  retain: { file: 'src/broker/log/segments/retention.ts', name: 'retainedStart' },
  compact: { file: 'src/broker/log/cleaner/batch-filter.ts', name: '#isLast' },
  commit: { file: 'src/broker/handlers/08-offset-commit.ts', name: 'handleOffsetCommit' },
  followGroup: { file: 'src/client/group/group-consumer.ts', name: '#followGroup' },
} as const satisfies Readonly<Record<string, CodePlace>>
