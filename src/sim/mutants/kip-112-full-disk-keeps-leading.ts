/** A broker's disk is full, and it tells nobody. */

import type { Mutant } from './mutant.ts'

export const fullDiskKeepsLeading: Mutant = {
  name: 'kip-112-full-disk-keeps-leading',
  story:
    'A broker with a full disk refuses records, but its heartbeats go on, so it stays the leader. Its partitions cannot be written, although their other replicas are in sync and have room.',
  source: 'KIP-112; KIP-858',
  fault: 'a disk that stays full',
  invariants: ['L1 a partition is writable while enough replicas have room'],
  topology: { controllers: 1, brokers: 3 },
  replace: () => ({ replication: { reportsFullDisk: false } }),
}
