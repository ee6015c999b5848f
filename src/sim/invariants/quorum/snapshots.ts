import { snapshotEndsOn } from '../../facts/log-files.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { protocolRule } from '../invariant.ts'
import { atOffset } from './metadata-batches.ts'

export const snapshots = protocolRule('S22 snapshots', {
  statement:
    'A metadata log starts at 0 or at the end of a snapshot. A snapshot holds committed records and is named after their end and last epoch.',
  source: 'KIP-630; KAFKA-14618; KAFKA-14238',
  on: {
    LogStartMoved: (_, { replica, startOffset }) => checkStart(replica, startOffset),
    LogLoaded: (_, { replica, startOffset }) => checkStart(replica, startOffset),
    LogBegunAnew: (_, { node, replica, offset }, { metadataLog }) => {
      if (!replica.isMetadata || offset <= metadataLog.endOffset) return checkStart(replica, offset)
      const committed = `metadata is committed up to ${metadataLog.endOffset}`
      return atOffset(offset, `the metadata log of node ${node} restarts at ${offset}, but ${committed}`)
    },
    SnapshotWritten: (_, { node, endOffset, epoch }, model) => {
      const { deliveredEnd } = model.node(node)
      if (endOffset > deliveredEnd) {
        return atOffset(
          endOffset,
          `node ${node} has a snapshot up to ${endOffset}, but its high watermark is ${deliveredEnd}`,
        )
      }
      const lastEpoch = model.metadataLog.batchAt(endOffset - 1)?.header.leaderEpoch
      if (endOffset === 0 || lastEpoch === epoch) return true
      const last = `the last record in it has epoch ${lastEpoch ?? 'none'}`
      return atOffset(endOffset, `node ${node} named a snapshot ${endOffset} of epoch ${epoch}, but ${last}`)
    },
    SnapshotLoaded: (_, { node }, { quorum }) =>
      quorum.partOf(node)?.role !== 'leader' || `node ${node} loads a snapshot while it leads`,
  },
})

function checkStart({ isMetadata, node }: Replica, offset: number) {
  if (!isMetadata || offset === 0) return undefined
  const message = `the metadata log of node ${node.id} starts at ${offset}, but no snapshot covers the earlier offsets`
  return snapshotEndsOn(node.disk()).includes(offset) || atOffset(offset, message)
}
