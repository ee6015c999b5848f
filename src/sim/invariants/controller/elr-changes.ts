import { apis } from '../../../protocol/apis.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { PartitionChange } from '../../model/controller/facts.ts'
import { ELR_FEATURE, MIN_IN_SYNC, RESOURCE_BROKER, RESOURCE_TOPIC } from '../../model/metadata/cluster-state.ts'
import { listed, sameMembers, without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'
import { type Decision, described, eachChange, isUnclean } from './partition-changes.ts'

export const elrChanges = protocolRule('S21 ELRs keep the complete replicas', {
  statement:
    'While an ISR is too small to commit records, the ELR holds exactly the former members that cannot have lost or missed any.',
  source: 'KIP-966',
  on: {
    ControllerDecided: (state, decision) =>
      needlessClearing(decision) ??
      (decision.records.some(startsElrOver) ? checkCleared(decision) : eachChange(changeProblem)(state, decision)),
  },
})

function changeProblem(change: PartitionChange, decision: Decision): string | undefined {
  const { from, to } = change
  const { term, before } = decision
  // The change that only raises the partition epoch leaves an outdated ELR as it is.
  if (described(from) === described(to)) return undefined
  const isTracked = before.tracksEligibleLeaders || from.isr.length === 0
  const lastKnown = !isTracked || to.leader >= 0 ? [] : from.leader < 0 ? from.lastKnownElr : [from.leader]
  if (!sameMembers(to.lastKnownElr, lastKnown) && (lastKnown.length > 0 || !sameMembers(to.lastKnownElr, from.isr))) {
    return `its last known leader is ${listed(to.lastKnownElr)} instead of ${listed(lastKnown)}`
  }
  const minInSync = Math.min(Number(term.topicSetting(before, from.topicId, MIN_IN_SYNC)), to.replicas.length)
  const isElectedUncleanly = to.isRecovering && to.leader !== from.leader && to.leader >= 0
  const needsElr = isTracked && to.isr.length < minInSync
  const complete = needsElr ? without([...from.isr, ...from.elr], to.isr).filter((id) => to.replicas.includes(id)) : []
  const [stranger] = without(to.elr, isUnclean(decision, change) ? [] : complete)
  if (stranger !== undefined) return `broker ${stranger} may lack committed records`
  const dropped = without(complete, to.elr).find((id) => !registersUncleanly(decision, id))
  return dropped === undefined || isElectedUncleanly
    ? undefined
    : `broker ${dropped} has all committed records and belongs in the ELR`
}

function registersUncleanly({ term, before }: Decision, id: number): boolean {
  const broker = before.brokers.get(id)
  return term
    .pending(apis.brokerRegistration)
    .some(({ body }) => body.brokerId === id && body.previousBrokerEpoch !== broker?.brokerEpoch)
}

/** An ELR was computed for one value of `min.insync.replicas`, while the feature was enabled. */
function startsElrOver(record: MetadataRecord): boolean {
  if (record.type === 'FeatureLevelRecord') return record.name === ELR_FEATURE
  return record.type === 'ConfigRecord' && record.name === MIN_IN_SYNC
}

/** Most ELRs are empty most of the time, so their contents would rarely show a clearing without a cause. */
function needlessClearing({ node, records, before, after }: Decision): string | undefined {
  if (!records.some(({ type }) => type === 'ClearElrRecord')) return undefined
  if (!before.tracksEligibleLeaders && !after.tracksEligibleLeaders)
    return `controller ${node} clears eligible leaders, although the feature is disabled`
  return records.some(startsElrOver)
    ? undefined
    : `controller ${node} clears eligible leaders, although ${MIN_IN_SYNC} is unchanged`
}

function checkCleared({ node, records, before, after }: Decision) {
  if (!after.tracksEligibleLeaders) return undefined
  if (!after.configsOf('', RESOURCE_BROKER).has(MIN_IN_SYNC))
    return `the ELR is enabled, but the cluster has no ${MIN_IN_SYNC}`
  const own = [...after.brokers.keys()].find((id) => after.configsOf(String(id), RESOURCE_BROKER).has(MIN_IN_SYNC))
  if (own !== undefined) return `the ELR is enabled, but broker ${own} has its own ${MIN_IN_SYNC}`
  const changes = records.filter(startsElrOver)
  for (const [key, from] of before.partitions) {
    const to = after.partitions.get(key)!
    const isAffected = changes.some(
      (each) =>
        each.type !== 'ConfigRecord' ||
        each.resourceType !== RESOURCE_TOPIC ||
        each.resourceName === before.topics.get(from.topicId),
    )
    // A partition without an ISR commits nothing, and has no other candidates.
    const isKept = !isAffected || from.isr.length === 0
    if (sameMembers(to.elr, isKept ? from.elr : []) && sameMembers(to.lastKnownElr, isKept ? from.lastKnownElr : []))
      continue
    const partition = after.nameOf(to)
    const what = `${isKept ? 'clears' : 'keeps'} the eligible leaders of ${partition} ${described(from)}`
    return { message: `controller ${node} changes the conditions of the ELR, and ${what}`, partition }
  }
  // A new topic has no ELR yet.
  const isExempt = !before.tracksEligibleLeaders || records.some(({ type }) => type === 'TopicRecord')
  if (isExempt || records.some(({ type }) => type === 'ClearElrRecord')) return true
  return `controller ${node} changes the conditions of the ELR without a ClearElrRecord`
}
