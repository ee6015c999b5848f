/** The leader epoch in requests is not checked. */

import type { Mutant } from './mutant.ts'

export const anybodyMayAskADeposedLeader: Mutant = {
  name: 'kip-320-anybody-may-ask-a-deposed-leader',
  story:
    'Fetches are not checked against the leader epoch. A former leader keeps serving followers and consumers that know a newer epoch, and a new leader counts fetches that were meant for its predecessor.',
  source: 'KIP-320; KAFKA-7395',
  fault: 'a leader does not learn that it was replaced',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S5 offsets for times',
    'S8 other leader epochs are refused',
    'S1 leaders have what is committed',
    'S2 committed records stay',
    'S2 only the leader appends records',
    'S3 in-sync replicas have what is committed',
    'S4 acknowledged by enough replicas',
    'S9 shown is committed',
    'L2 answers come when they can',
    'S30 fetches',
  ],
  replace: () => ({ replication: { epochProblem: () => undefined } }),
}
