import { listed } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'
import { atOffset, hasBatch, isMajorityOf } from './metadata-batches.ts'

export const committedByMajority = protocolRule('S1 committed by a majority', {
  statement: 'Metadata is committed only after a majority of the voters has flushed it.',
  source: 'Raft §5.3; KIP-595; KAFKA-10533',
  on: {
    MetadataBatchCommitted: (_, { node, batch }, model) => {
      const { baseOffset, lastOffset, leaderEpoch } = batch.header
      const holders = model.voters.filter((voter) => {
        if (lastOffset < (model.quorum.lostBy(voter)?.flushedEnd ?? 0)) return true
        const log = model.node(voter).metadataLog
        return log.flushedEnd > lastOffset && hasBatch(log, batch)
      })
      if (isMajorityOf(model, holders)) return true
      const what = `metadata offsets ${baseOffset} to ${lastOffset} of epoch ${leaderEpoch}`
      const few = `only ${holders.length} of ${model.voters.length} voters have flushed them (${listed(holders)})`
      return atOffset(baseOffset, `node ${node} reports ${what} as committed, but ${few}`)
    },
  },
})
