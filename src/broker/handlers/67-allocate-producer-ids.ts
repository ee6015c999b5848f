/** AllocateProducerIds (key 67), version 0: gives a broker the next block of a thousand producer ids (KIP-730). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { allocateProducerIds } from '../controller/producer-id-blocks.ts'
import { Refusal } from '../controller/refusal.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

const needs = {
  required: ['Cluster:ClusterAction'],
  denied: ({ errorCode: code }: Denial) => ({ errorCode: code, producerIdStart: 0, producerIdLen: 0 }),
} as const

export const handleAllocateProducerIds = handler(
  apis.allocateProducerIds,
  needs,
  ({ controller }, _context, request, answer) => {
    allocateProducerIds(controller, request, (block) => {
      if (block instanceof Refusal) {
        return answer({ errorCode: block.errorCode, producerIdStart: -1, producerIdLen: 0 })
      }
      const { first: producerIdStart, end } = block
      answer({ errorCode: errorCode.NONE, producerIdStart, producerIdLen: end - producerIdStart })
    })
  },
)
