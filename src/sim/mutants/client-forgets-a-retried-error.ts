/** A client takes every error that it retries for a refusal. */

import type { Mutant } from './mutant.ts'

export const forgetsARetriedError: Mutant = {
  name: 'client-forgets-a-retried-error',
  story:
    'A controller or a coordinator appends a change, loses its role and asks for a retry. The retry fails, and the client tells its application that the call had no effect.',
  source: 'analogous to KAFKA-13574',
  fault: 'a change that is retried and then fails',
  invariants: [
    'S50 client calls fail for a cause',
    'S50 an admin call reports what happened',
    'S51 a transaction reports what happened',
    'S53 a commit reports what happened',
  ],
  replace: () => ({ client: { remembersRetriedErrors: false } }),
}
