import { type Batch, sameBytes } from '../../facts/batch.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { guarantee } from '../invariant.ts'
import { atOffset, placeOf, reportsCommitted } from './metadata-batches.ts'

/** The first copy of a batch, and the place of the batch before it if that node had one. */
interface FirstCopy {
  readonly node: number
  readonly batch: Batch
  readonly previous: string | undefined
}

export const logMatching = guarantee<Map<string, FirstCopy>>('S2 log matching', {
  statement:
    'Metadata logs that have the same epoch at an offset are identical up to there, and committed metadata never changes.',
  source: 'Raft §5.3; KIP-595; KIP-101',
  initial: () => new Map(),
  on: {
    BatchAppended: (copies, { node, replica, batch }) => {
      if (!replica.isMetadata) return undefined
      const last = replica.batches.at(-1)
      const copy = { node, batch, previous: last && placeOf(last) }
      const first = copies.get(placeOf(batch))
      if (first === undefined) return void copies.set(placeOf(batch), copy)
      const { leaderEpoch, baseOffset } = batch.header
      const [nodes, place] = [`nodes ${first.node} and ${node}`, `of epoch ${leaderEpoch} at offset ${baseOffset}`]
      if (!sameBytes(first.batch.bytes, batch.bytes)) {
        return atOffset(baseOffset, `${nodes} have different records ${place} of the metadata log`)
      }
      if (first.previous === undefined || copy.previous === undefined || first.previous === copy.previous) return true
      return atOffset(baseOffset, `${nodes} have different records before identical records ${place}`)
    },
    LogTruncated: (_, { replica, endOffset }) => checkTruncation(replica, endOffset),
    LogBegunAnew: (_, { replica, offset }) => checkTruncation(replica, offset),
    MetadataCommitted: (_, { node, endOffset }, model) => {
      const { metadataLog, deliveredEnd } = model.node(node)
      for (let batch = metadataLog.batchAt(endOffset - 1); batch !== undefined; ) {
        const { baseOffset, leaderEpoch } = batch.header
        const known = model.metadataLog.batchAt(baseOffset)
        if (known !== undefined && !sameBytes(known.bytes, batch.bytes)) {
          const other = `a different record, of epoch ${known.header.leaderEpoch}, was committed there`
          return atOffset(baseOffset, `${reportsCommitted(node, baseOffset, leaderEpoch)}, but ${other}`)
        }
        batch = baseOffset > deliveredEnd ? metadataLog.batchAt(baseOffset - 1) : undefined
      }
      return true
    },
  },
})

function checkTruncation({ isMetadata, node }: Replica, endOffset: number) {
  if (!isMetadata) return undefined
  const committed = `it had reported offsets below ${node.deliveredEnd} as committed`
  const message = `node ${node.id} truncated its metadata log to ${endOffset}, although ${committed}`
  return endOffset >= node.deliveredEnd || atOffset(endOffset, message)
}
