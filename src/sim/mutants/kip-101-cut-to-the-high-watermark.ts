/** A follower whose log has diverged truncates to its own high watermark. */

import type { Mutant } from './mutant.ts'

export const cutToTheHighWatermark: Mutant = {
  name: 'kip-101-cut-to-the-high-watermark',
  story:
    'A restarted follower truncates its log to its own high watermark, which lags, instead of the point where the logs diverge. If it becomes leader before it has fetched the records again, acknowledged records are lost.',
  source: 'KIP-101',
  fault: 'a follower restarts after an append, and the leader is gone before it has caught up',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S2 committed records stay',
    'S3 in-sync replicas have what is committed',
    'S1 leaders have what is committed',
    'S2 followers truncate only what diverges',
  ],
  replace: () => ({
    replication: { truncationEnd: (_leader, _own, { endOffset, highWatermark }) => Math.min(endOffset, highWatermark) },
  }),
}
