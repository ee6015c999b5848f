/**
 * InitProducerId (key 22), versions 0 to 5: gives an idempotent producer a new producer id with epoch 0.
 *
 * An id is returned only after its block is committed. A producer that sends its current id and epoch also gets a new
 * id, as in Kafka for producers without a transactional id. Not supported: transactional ids (refused).
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { NONE } from '../../protocol/record-batch.ts'
import { handler } from './services.ts'

export const handleInitProducerId = handler(
  apis.initProducerId,
  ({ producerIds, unserved }, { clientId }, request, answer) => {
    const refuse = (code: number): void => answer({ errorCode: code, producerId: -1, producerEpoch: -1 })
    if (request.transactionalId !== null) {
      unserved.asked(clientId, 'transactions')
      return refuse(errorCode.INVALID_REQUEST)
    }
    // A producer sends both its id and its epoch, or neither.
    if ((request.producerId === NONE) !== (request.producerEpoch === NONE)) return refuse(errorCode.INVALID_REQUEST)
    const isTaken = producerIds.next((error, producerId) => {
      if (error !== undefined) return refuse(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
      answer({ errorCode: errorCode.NONE, producerId, producerEpoch: 0 })
    })
    if (!isTaken) refuse(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
  },
)
