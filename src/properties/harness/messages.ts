/** Requests and metadata records as a reader of a story sees them: with the names of their codes, and without their empty fields. */

import { aclOperation, aclPatternType, aclPermissionType, aclResourceType } from '../../protocol/acls.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE, UPGRADE_TYPE } from '../../protocol/constants.ts'
import type { MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import { inWords } from './words.ts'

type Codes = Readonly<Record<string, number>>

const CODES: Readonly<Record<string, Codes>> = {
  operation: aclOperation,
  permissionType: aclPermissionType,
  patternType: aclPatternType,
  resourcePatternType: aclPatternType,
  patternTypeFilter: aclPatternType,
  resourceTypeFilter: aclResourceType,
  configOperation: CONFIG_OPERATION,
  upgradeType: UPGRADE_TYPE,
  mechanism: { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 },
}
const UNTOLD = ['type', 'version', 'incarnationId', 'features', 'endPoints', 'directories']
/** The leader of a `PartitionChangeRecord` that does not change it. */
const SAME_LEADER = -2

/** `resources [(resource type topic, resource name a, …)], validate only: yes`. */
export function messageInWords(message: object): string {
  return inWords(readable(message))
}

/** `nameOf` gives the name of a topic, if it is known. */
export function recordInWords(record: MetadataRecordInput, nameOf: (topicId: Uuid) => string | undefined): string {
  const topic = 'topicId' in record ? (nameOf(record.topicId) ?? record.topicId) : ''
  switch (record.type) {
    case 'RegisterBrokerRecord':
      return `broker ${record.brokerId} is registered with broker epoch ${record.brokerEpoch}`
    case 'UnregisterBrokerRecord':
      return `broker ${record.brokerId} is unregistered`
    case 'BrokerRegistrationChangeRecord':
      if (record.fenced) return `broker ${record.brokerId} is ${record.fenced > 0 ? 'fenced' : 'unfenced'}`
      if (record.inControlledShutdown) return `broker ${record.brokerId} begins a controlled shutdown`
      return `the log directories of broker ${record.brokerId} change`
    case 'TopicRecord':
      return `topic ${record.name} is created`
    case 'RemoveTopicRecord':
      return `topic ${topic} is deleted`
    case 'PartitionRecord':
      return `${topic}-${record.partitionId} is created with leader ${record.leader} and replicas ${inWords(record.replicas)}`
    case 'PartitionChangeRecord': {
      const {
        type: _,
        version: __,
        topicId: ___,
        partitionId,
        leader = SAME_LEADER,
        leaderRecoveryState,
        ...lists
      } = record
      const changes = [
        ...(leader === SAME_LEADER ? [] : [leader < 0 ? 'no leader' : `leader ${leader}`]),
        ...Object.entries(lists).flatMap(([name, list]) => (list ? inWords({ [name]: list }) : [])),
        ...(leaderRecoveryState === 1 ? ['an unclean election'] : []),
      ]
      return `${topic}-${partitionId} gets ${changes.join(', ') || 'a new partition epoch'}`
    }
    case 'FeatureLevelRecord':
      return `${record.name} becomes ${record.featureLevel}`
    case 'BeginTransactionRecord':
      return 'a metadata transaction begins'
    case 'EndTransactionRecord':
      return 'the metadata transaction ends'
    case 'AbortTransactionRecord':
      return 'the metadata transaction is aborted'
    default:
      return `${record.type} with ${messageInWords(record)}`
  }
}

function readable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(readable)
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  const resourceType = 'operation' in value ? aclResourceType : CONFIG_RESOURCE
  const fields = Object.entries(value).flatMap(([name, field]) => {
    const isEmpty = field === false || field === ZERO_UUID || (Array.isArray(field) && field.length === 0)
    if (isEmpty || UNTOLD.includes(name)) return []
    const codes: Codes = name === 'resourceType' ? resourceType : (CODES[name] ?? {})
    return [[name, Object.keys(codes).find((key) => codes[key] === field) ?? readable(field)]]
  })
  return Object.fromEntries(fields)
}
