import { type CommittedPartition, MIN_IN_SYNC, RESOURCE_BROKER } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'

export const eligibleLeaders = protocolRule('S21 eligible leaders', {
  statement:
    'Eligible leaders are replicas outside the ISR, and there are none while the ISR is large enough to commit records.',
  source: 'KIP-966',
  on: {
    MetadataBatchCommitted: (_, { records }, { metadata }) => {
      if (records.every(({ type }) => type === 'NoOpRecord')) return undefined
      const withElr = [...metadata.partitions.values()].filter(({ elr }) => elr.length > 0)
      for (const each of withElr) {
        const problem = elrProblem(metadata, each)
        if (problem === undefined) continue
        const partition = metadata.nameOf(each)
        const roles = `ISR ${listed(each.isr)} and eligible leaders ${listed(each.elr)}`
        return { message: `partition ${partition} with ${roles}: ${problem}`, partition }
      }
      return withElr.length > 0 || undefined
    },
  },
})

function elrProblem(state: PastState, { topicId, replicas, isr, elr }: CommittedPartition): string | undefined {
  const [stranger] = without(elr, replicas)
  if (stranger !== undefined) return `${stranger} is not a replica`
  const twice = elr.find((id) => isr.includes(id))
  if (twice !== undefined) return `${twice} is in both`
  // Without the feature, an old ELR is ignored and stays until the partition changes.
  if (!state.tracksEligibleLeaders) return undefined
  const ofTopic = state.configsOf(state.topics.get(topicId) ?? '').get(MIN_IN_SYNC)
  const enough = Math.min(
    Number(ofTopic ?? state.configsOf('', RESOURCE_BROKER).get(MIN_IN_SYNC) ?? 1),
    replicas.length,
  )
  return isr.length < enough
    ? undefined
    : `there must be no eligible leaders while at least ${enough} replicas are in sync`
}
