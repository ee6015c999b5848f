/**
 * The rules for `min.insync.replicas` when eligible leader replicas (ELR, KIP-966) are enabled.
 *
 * The ELR is correct only if the controller and all leaders use the same value. So the setting is kept in the metadata
 * log, for the cluster or for a topic, and never for one broker. After it changes, an eligible replica may miss
 * committed records, so the ELR is cleared. Leaderless partitions keep theirs, because they commit nothing. Source:
 * Kafka's `ConfigurationControlManager`.
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import type { ClusterState } from './cluster-state.ts'
import type { Controller } from './controller.ts'
import { configRecord, partitionChange } from './records.ts'
import { Refusal } from './refusal.ts'

const MIN_IN_SYNC = 'min.insync.replicas'

/** The error if the setting may not get this value. Null deletes the setting. */
export function problemOfMinInSync(
  state: ClusterState,
  resourceType: number,
  resourceName: string,
  name: string,
  value: string | null,
): Refusal | undefined {
  if (name !== MIN_IN_SYNC || resourceType !== CONFIG_RESOURCE.broker || !state.tracksEligible) return undefined
  if (resourceName !== '') {
    return new Refusal(errorCode.INVALID_CONFIG, `Broker-level ${MIN_IN_SYNC} cannot be altered while ELR is enabled.`)
  }
  if (value !== null) return undefined
  return new Refusal(errorCode.INVALID_CONFIG, `Cluster-level ${MIN_IN_SYNC} cannot be removed while ELR is enabled.`)
}

/** The records that must follow these config changes. */
export function afterChangedSettings(
  state: ClusterState,
  records: readonly MetadataRecord[],
): readonly MetadataRecord[] {
  if (!state.tracksEligible) return []
  return records.flatMap((record) => {
    if (record.type !== 'ConfigRecord' || record.name !== MIN_IN_SYNC) return []
    return forget(state, record.resourceType === CONFIG_RESOURCE.topic ? record.resourceName : undefined)
  })
}

/** The records that must precede enabling the ELR. */
export function beforeTracking({ state, options }: Controller): readonly MetadataRecord[] {
  const ofBrokers = [...state.brokerSettings()].filter(({ name, settings }) => name !== '' && settings.has(MIN_IN_SYNC))
  return [
    ...(state.configs(CONFIG_RESOURCE.broker, '').has(MIN_IN_SYNC) ? [] : [minInSyncOfCluster(options.settings)]),
    ...ofBrokers.map(({ name }) => configRecord(CONFIG_RESOURCE.broker, name, MIN_IN_SYNC, null)),
    // An ELR from an earlier time when the feature was enabled may be stale.
    ...forget(state, undefined),
  ]
}

/** Sets the cluster-wide value to this node's static value. */
export function minInSyncOfCluster(settings: Controller['options']['settings']): MetadataRecord {
  return configRecord(CONFIG_RESOURCE.broker, '', MIN_IN_SYNC, String(settings.valueAtStart(MIN_IN_SYNC)))
}

/** Clears the ELR of one topic or of all, except for partitions that have no other candidate. */
function forget(state: ClusterState, topicName: string | undefined): readonly MetadataRecord[] {
  const topics = topicName === undefined ? [...state.topics()] : [state.topicNamed(topicName)]
  const kept = topics.flatMap((topic) => (topic === undefined ? [] : keptOf(topic)))
  return [{ type: 'ClearElrRecord', version: 0, topicName: topicName ?? '' }, ...kept]
}

/** Restores the ELR of leaderless partitions. */
function keptOf({ partitions }: TopicImage): readonly MetadataRecord[] {
  return partitions.flatMap((partition) => {
    const { isr, eligibleLeaderReplicas, lastKnownElr } = partition
    const isKept = isr.length === 0 && eligibleLeaderReplicas.length + lastKnownElr.length > 0
    return isKept ? [partitionChange(partition, { eligibleLeaderReplicas, lastKnownElr })] : []
  })
}
