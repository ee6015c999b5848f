/** A leader keeps its followers' positions across leader epochs. Apache Kafka 4.2 does. */

import type { Mutant } from './mutant.ts'

export const progressOfASkippedEpoch: Mutant = {
  name: 'kip-101-progress-of-a-skipped-epoch',
  story:
    "A leader learns in one step that another broker led and that it leads again. It keeps its followers' old positions, though a follower truncated its log in between, and acknowledges a record that only the leader has.",
  source: 'KIP-101; Replica.resetReplicaState in Apache Kafka 4.2',
  fault: 'leadership moves away and back while the leader gets no metadata',
  faultCount: 8,
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S3 in-sync replicas have what is committed',
    'S4 acknowledged by enough replicas',
    'S9 the high watermark follows the fetches',
  ],
  replace: () => ({ replication: { forgetsFollowersInNewEpoch: false } }),
}
