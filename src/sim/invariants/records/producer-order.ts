import { errorCode } from '../../../protocol/errors.ts'
import { batchProducerId } from '../../../protocol/record-batch.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { guarantee } from '../invariant.ts'

/** The state has the last acknowledged offset of each connection, for each replica. */
export const producerOrder = guarantee<Map<Replica, Map<number, number>>>('S11 per-producer order', {
  statement: 'The batches that one connection sends to a partition are appended in the order in which they were sent.',
  source: 'Kafka documentation, Guarantees',
  scope: 'node',
  initial: () => new Map(),
  on: {
    BrokerStarting: (offsets) => offsets.clear(),
    LogTruncated: (offsets, { replica }) => void offsets.delete(replica),
    Produced(offsets, { replica, request: { connection }, errorCode: code, baseOffset: offset, sent }) {
      // The retry of an idempotent producer receives an earlier offset. S10 covers its order.
      if (code !== errorCode.NONE || batchProducerId(sent, 0) >= 0) return
      const before = offsets.get(replica)?.get(connection) ?? -1
      offsets.set(replica, (offsets.get(replica) ?? new Map()).set(connection, offset))
      if (offset > before) return true
      const message = `two requests on one connection were appended to ${replica.name} out of order: the later at ${offset}, the earlier at ${before}`
      return { message, offset }
    },
  },
})
