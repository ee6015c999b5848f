/** The controller treats every shutdown as clean. */

import type { Mutant } from './mutant.ts'

export const anUncleanStopTakenForClean: Mutant = {
  name: 'kafka-15586-an-unclean-stop-taken-for-clean',
  story:
    'A broker loses power and some records, and registers again. The controller treats the shutdown as clean, so the broker can be elected leader although it lacks records.',
  source: 'KAFKA-15586',
  fault: 'a broker loses power',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S23 unclean stops exclude',
    'S3 in-sync replicas have what is committed',
    'S1 leaders have what is committed',
  ],
  replace: () => ({ controller: { wasStoppedCleanly: () => true } }),
}
