import { protocolRule } from '../invariant.ts'

export const monotoneEpochs = protocolRule<{ highestEpoch: number; incarnation: number }>('S8 monotone epochs', {
  statement:
    "The leader epochs in a log and a producer's epochs never fall. A single node writes metadata in a new epoch after each restart.",
  source: 'Raft §5.1; KIP-98; KIP-101',
  scope: 'node',
  initial: () => ({ highestEpoch: -1, incarnation: 0 }),
  on: {
    BatchAppended(metadata, { replica, batch }, model) {
      const { leaderEpoch, producerId, producerEpoch, baseOffset: offset } = batch.header
      const lastEpoch = replica.batches.at(-1)?.header.leaderEpoch ?? -1
      if (leaderEpoch < lastEpoch) return `${replica.name} got leader epoch ${leaderEpoch} after ${lastEpoch}`
      if (replica.isMetadata && !model.isCluster) {
        const { highestEpoch, incarnation } = metadata
        Object.assign(metadata, {
          highestEpoch: Math.max(highestEpoch, leaderEpoch),
          incarnation: replica.node.incarnation,
        })
        if (incarnation === replica.node.incarnation || leaderEpoch > highestEpoch) return true
        return `after a restart the node leads the metadata log in epoch ${leaderEpoch}, although ${highestEpoch} was used before`
      }
      const producer = replica.producers.get(producerId)
      // A follower copies the late marker of a producer that its leader has forgotten.
      const isKnown = producer?.mayBeForgotten === false && !(batch.header.isControl && replica.role === 'follower')
      const before = isKnown ? producer.last.producerEpoch : -1
      if (before <= producerEpoch) return true
      return {
        message: `${replica.name} accepted epoch ${producerEpoch} of producer ${producerId} after ${before}`,
        offset,
      }
    },
  },
})
