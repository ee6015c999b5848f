/** Simulated clusters have no Apache Kafka broker, so the model does not know what its initializations mean. */

import { errorsOf, isLive, stateAfter } from '../../../sim/model/queues/share-state.ts'
import type { ShareBroker } from './share-broker.ts'

/** The client id of such a broker. */
export const APACHE = 'Persister-client-2'

/** Apache Kafka ignores the epoch of a deleted state, and resets a state within its epoch. */
export function expectApacheCalls({ model }: ShareBroker): void {
  let sender: string | null
  model.listen({
    ShareStateRequestStarted: ({ clientId }) => {
      sender = clientId
    },
    ShareStateCallStarted: ({ call }) => {
      const { operation, asked, before, term, queue } = call
      if (sender !== APACHE || operation !== 'initialize' || term === undefined || !queue.exists) return
      const met = isLive(before) ? before : undefined
      const errors = errorsOf(operation, asked, met)
      const after = errors.length > 0 ? before : stateAfter(operation, asked, met && { ...met, stateEpoch: -1 })
      Object.assign(call, { errors, after })
    },
  })
}
