import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { exchangeOf } from '../../model/controller/controllers.ts'
import { protocolRule } from '../invariant.ts'

const BLOCK_SIZE = 'internal.producer.id.block.size'

/** The state holds the first id of each block that a controller has handed out. */
export const producerIdBlocks = protocolRule<Set<number>>('S21 producer ids are allocated once', {
  statement: 'Blocks of producer ids follow one another, and each is handed to one broker after its commit.',
  source: 'KIP-730',
  initial: () => new Set(),
  ControllerDecided: (_, { node, term, records, before }, model) => {
    const record = records.find((each) => each.type === 'ProducerIdsRecord')
    if (record === undefined) return undefined
    const allocates = `controller ${node} allocates the producer ids from ${before.nextProducerId} to ${record.nextProducerId}`
    const size = model.node(node).setting(BLOCK_SIZE)
    if (record.nextProducerId !== before.nextProducerId + size) return `${allocates}, but a block has ${size}`
    const isRequested = term.pending(apis.allocateProducerIds).some(({ body }) => body.brokerId === record.brokerId)
    return isRequested || `${allocates} without a request of broker ${record.brokerId}`
  },
  ControllerResponded: (handedOut, fact, model) => {
    const answer = exchangeOf(fact, apis.allocateProducerIds)?.answer
    if (answer?.errorCode !== errorCode.NONE) return undefined
    const { producerIdStart: first, producerIdLen: count } = answer
    const allocation = `controller ${fact.node} hands out ${count} producer ids from ${first} on`
    if (handedOut.has(first)) return `${allocation} for the second time`
    handedOut.add(first)
    const isCommitted =
      count === model.node(fact.node).setting(BLOCK_SIZE) &&
      fact.committed.slice(1).some(({ nextProducerId }) => nextProducerId === first + count)
    return isCommitted || `${allocation}, but no such block was committed for this request`
  },
})
