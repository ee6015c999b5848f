/** A broker that restarts within its session timeout is treated as the same incarnation. */

import type { Mutant } from './mutant.ts'

export const nobodyNoticedTheRestart: Mutant = {
  name: 'redpanda-2023-nobody-noticed-the-restart',
  story:
    'A broker loses power and restarts within its session timeout. It keeps its broker epoch and its place in every ISR, although it has lost unflushed records.',
  source: 'Redpanda, “Why fsync(): Losing unsynced data on a single node leads to global data loss”, 2023',
  fault: 'power is lost, and the restart is quick',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S3 in-sync replicas have what is committed',
    'S1 leaders have what is committed',
    'S21 ISRs and ELRs are well-formed',
    'S21 registration answers',
    'S21 brokers are fenced and unfenced for a reason',
  ],
  replace: () => ({ controller: { isSameIncarnation: () => true } }),
}
