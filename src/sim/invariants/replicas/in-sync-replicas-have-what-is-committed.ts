import type { Model } from '../../model/model.ts'
import type { PartitionLog } from '../../model/nodes/node.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'

export const inSyncReplicasHaveWhatIsCommitted = protocolRule('S3 in-sync replicas have what is committed', {
  statement:
    'Every replica that could be elected has all committed records: those in the ISR, the eligible ones, and those that a request in flight would add.',
  source: 'KAFKA-7128; KIP-903; KIP-966',
  on: {
    IsrChangeAsked: (_, { replica: { log }, partitionEpoch, isr }, model) =>
      log && checkAll(model, log, model.isrProposals.addedBy(log, partitionEpoch, isr), 'proposed for the ISR'),
    PartitionSettled(_, { log, partition: { replicas, isr, elr } }, model) {
      if (replicas.length === 1) return
      const candidates = [
        [isr, 'in sync'],
        [elr, 'eligible to lead'],
        [model.isrProposals.joining(log), 'still proposed for the ISR'],
      ] as const
      return checkEach(candidates, ([nodes, as]) => checkAll(model, log, nodes, as))
    },
  },
})

function checkAll(model: Model, log: PartitionLog, nodes: readonly number[], as: string): Outcome {
  const { endOffset, name } = log
  return checkEach(nodes, (node) => {
    if (endOffset === 0 || model.lossWindows.isUndetected(log, node)) return undefined
    const replica = log.replicaAt(node)
    const end = replica?.endOffset ?? 0
    // A batch that retention deleted before the replica or the leader had it cannot be compared.
    const last = log.batchAt(endOffset - 1) && replica?.batchAt(endOffset - 1)
    if (end >= endOffset && (last === undefined || log.holds(last))) return true
    const seen = end >= endOffset ? `has a different record at ${endOffset - 1}` : `has records only up to ${end}`
    const message = `${model.node(node).name} is ${as} in ${name} but ${seen}; offsets below ${endOffset} are committed, and it could become the leader`
    return { message, offset: Math.min(end, endOffset - 1) }
  })
}
