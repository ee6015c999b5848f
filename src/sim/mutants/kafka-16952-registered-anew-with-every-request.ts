/** A retried registration is treated as a new incarnation. */

import type { Mutant } from './mutant.ts'

export const registeredAgainWithEveryRequest: Mutant = {
  name: 'kafka-16952-registered-anew-with-every-request',
  story:
    'A broker retries its registration because the response was lost, and the same process gets a new broker epoch. Requests with its previous epoch are rejected.',
  source: 'KAFKA-16952',
  fault: 'the response to a registration is lost',
  topology: { controllers: 3, brokers: 3 },
  invariants: ['S21 registration answers', 'S21 brokers are fenced and unfenced for a reason'],
  replace: () => ({ controller: { isSameIncarnation: () => false } }),
}
