/**
 * Finds the features that a run really used, so that a campaign can list the pairs that never met. A feature that was planned
 * does not count if the run ended before it had an effect, or if only the inspector's scratch topics and groups had it.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { isTenant } from '../facts/tenants.ts'
import type { ModelState } from '../model/model.ts'
import type { Plan } from '../plan/plan.ts'
import { ADMINISTRATOR, hasSasl } from '../plan/security.ts'

/** What must happen in a run for each feature to count. */
export const usedFeatures = {
  retention: 'the start of a log moved',
  compaction: 'a log was compacted',
  transactions: 'a transaction ended in a log',
  'classic groups': 'a classic group completed a rebalance',
  'consumer groups': 'a member of a consumer group got its assignment',
  'share groups': 'a share group acquired records',
  SASL: 'a client logged in',
  ACLs: 'an authorizer decided on requests',
  quotas: 'a client of the workload was throttled',
  'static quorum': 'several fixed voters committed metadata',
  'dynamic quorum': 'the voters changed',
  reassignment: 'the replicas of a partition changed',
  administration: 'a topic was created, configured or deleted during the run',
} as const

export type UsedFeature = keyof typeof usedFeatures
type Pair = readonly [UsedFeature, UsedFeature]

const names = Object.keys(usedFeatures) as UsedFeature[]

/** All pairs of features that one run can have. */
export const featurePairs: readonly Pair[] = names
  .flatMap((one, index) => names.slice(index + 1).map((other): Pair => [one, other]))
  .filter(([one, other]) => !(one === 'static quorum' && other === 'dynamic quorum'))

/** The name under which `coverage` counts the runs that used both features. */
export function pairCounter([one, other]: Pair): string {
  return `runs with ${one} and ${other}`
}

/** Follows the model from now on, and calls `count` once with the counter of each pair that has met. */
export function countMetPairs(plan: Plan, model: ModelState, count: (counter: string) => void): void {
  const used = new Set<UsedFeature>()
  const use = (feature: UsedFeature, isUsed = true): void => {
    if (!isUsed || used.has(feature)) return
    used.add(feature)
    for (const pair of featurePairs)
      if (pair.includes(feature) && pair.every((each) => used.has(each))) count(pairCounter(pair))
  }
  const topics = new Set([...plan.topics.map(({ name }) => name), ...plan.operations.map(({ topic }) => topic)])
  const isPlanned = (partition: string): boolean => topics.has(partition.slice(0, partition.lastIndexOf('-')))
  const groups = new Set(plan.operations.map(({ member }) => member?.group))
  // Members of share groups report the same event as those of consumer groups.
  const reconciling = new Set(plan.operations.map(({ member }) => member?.protocol === 'consumer' && member.group))
  model.listen({
    LogStartMoved: ({ partition, startOffset }) => use('retention', startOffset > 0 && isPlanned(partition)),
    LogCleaned: ({ partition }) => use('compaction', isPlanned(partition)),
    BatchAppended: ({ partition, batch }) => use('transactions', batch.header.isControl && isPlanned(partition)),
    GenerationCompleted: ({ group }) => use('classic groups', groups.has(group)),
    MemberReconciled: ({ group }) => use('consumer groups', reconciling.has(group)),
    ShareRecordsAcquired: () => use('share groups'),
    Served({ isFromClient, request, body, session }) {
      if (!isFromClient || isTenant(request.clientId) || request.clientId === ADMINISTRATOR) return
      use('SASL', session !== undefined && hasSasl(plan))
      use('ACLs', session !== undefined && plan.security?.withoutAcls !== undefined)
      use('quotas', ((body as { readonly throttleTimeMs?: number }).throttleTimeMs ?? 0) > 0)
    },
    MetadataBatchCommitted({ batch, records }) {
      const { voterSets, metadata } = model
      use('static quorum', !voterSets.isDynamic && model.voters.length > 1)
      // A listener sees the voters as they were before the batch.
      use('dynamic quorum', (voterSets.in(batch) ?? voterSets.committed).ids.join() !== voterSets.committed.ids.join())
      for (const record of records) {
        const isMove = record.type === 'PartitionChangeRecord' && record.replicas !== null
        use('reassignment', isMove && topics.has(metadata.topics.get(record.topicId) ?? ''))
        use('administration', isAdministrative(record))
      }
    },
  })
}

/** Brokers create and configure the internal topics themselves. */
function isAdministrative(record: MetadataRecord): boolean {
  if (record.type === 'TopicRecord') return !record.name.startsWith('__')
  if (record.type === 'ConfigRecord') return !record.resourceName.startsWith('__')
  return record.type === 'RemoveTopicRecord'
}
