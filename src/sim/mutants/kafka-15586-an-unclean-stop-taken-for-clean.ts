/** M17: the controller takes every restart for one after a clean stop. */

import type { Mutant } from './mutant.ts'

export const anUncleanStopTakenForClean: Mutant = {
  name: 'kafka-15586-an-unclean-stop-taken-for-clean',
  story:
    'A broker that lost power, and records with it, registers again. The controller takes it to have stopped cleanly, and it may lead as if it had everything.',
  source: 'KAFKA-15586',
  fault: 'a broker loses power',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S23 unclean stops exclude',
    'S3 in-sync replicas have what is committed',
    'S1 leaders have what is committed',
  ],
  replace: (rules) => ({ ...rules, controller: { ...rules.controller, wasStoppedCleanly: () => true } }),
}
