/** A producer takes the last attempt for the outcome of all. */

import type { Mutant } from './mutant.ts'

export const unknownOutcomeReportedAsFailure: Mutant = {
  name: 'kafka-13574-unknown-outcome-reported-as-failure',
  story:
    'A producer reports that a record was certainly not written, although an earlier attempt may have appended it. An application that sends it again writes a duplicate.',
  source: 'analogous to KAFKA-13574',
  fault: 'a lost response, and then a timeout or a refusal',

  invariants: ['S51 a send reports what happened'],
  replace: () => ({ client: { remembersUnknownAttempts: false } }),
}
