/** A well-formed request of any API and version, made from its schema. Each array has one element. */

import type { Api } from '../../../src/protocol/apis.ts'
import type { Fields, Primitive, PrimitiveValues } from '../../../src/protocol/field.ts'
import { hasVersion } from '../../../src/protocol/schema.ts'
import { ZERO_UUID } from '../../../src/protocol/uuid.ts'

type Values = Readonly<Record<string, unknown>>

/** The resources that the request names. */
export interface SampleNames {
  /** Of the topic, the group and the transactional id. */
  readonly name: string
  readonly topicId: string
}

/** Values that make a request valid and harmless, by field name. */
const COMMON: Values = {
  timeoutMs: 5000,
  transactionTimeoutMs: 60_000,
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  validateOnly: true,
  allowAutoTopicCreation: false,
  clusterId: 'of another cluster',
  brokerId: 7,
  controllerId: 7,
  replicaId: -1,
  resourceType: 2,
  memberEpoch: 1,
  maxBytes: 1000,
}

/** The same, by API. Undefined leaves a field at its default. */
const OWN: Readonly<Record<string, Values>> = {
  Produce: { acks: 1, transactionalId: null },
  Metadata: { topicId: ZERO_UUID },
  DeleteTopics: { topicId: ZERO_UUID },
  JoinGroup: { protocols: [] },
  DescribeTopicPartitions: { cursor: null },
  DescribeCluster: { endpointType: undefined },
  ListGroups: { statesFilter: [], typesFilter: [] },
  ListTransactions: { stateFilters: [], producerIdFilters: [], transactionalIdPattern: null },
  ListConfigResources: { resourceTypes: [] },
  InitProducerId: { producerId: -1, producerEpoch: -1 },
  CreateAcls: { principal: 'User:nobody', host: '*', operation: 3, permissionType: 3, resourcePatternType: 3 },
  DescribeAcls: { resourceTypeFilter: 2, patternTypeFilter: 3, operation: 3, permissionType: 3 },
  DeleteAcls: { resourceTypeFilter: 2, patternTypeFilter: 3, operation: 3, permissionType: 3 },
  DescribeClientQuotas: { entityType: 'user' },
  AlterClientQuotas: { entityType: 'user', key: 'producer_byte_rate', remove: true },
  AlterUserScramCredentials: { mechanism: 1, upsertions: [] },
}

/** `given` overrides fields by name, at any depth. */
export function sampleRequest(api: Api, version: number, names: SampleNames, given: Values = {}): Values {
  const values: Values = { topicId: names.topicId, ...COMMON, ...OWN[api.name], ...given }
  const primitive = (kind: Primitive): unknown => {
    const none = new Uint8Array(0)
    const known: Partial<PrimitiveValues> = {
      string: names.name,
      uuid: ZERO_UUID,
      bool: false,
      bytes: none,
      records: none,
    }
    return known[kind] ?? 0
  }
  const struct = (fields: Fields): Values => {
    const present = Object.entries(fields).filter(([, field]) => hasVersion(field.versions, version))
    const entries = present.map(([name, { type, optional }]) => {
      if (name in values) return [name, values[name]]
      if (type.kind === 'array') return [name, [typeof type.of === 'string' ? primitive(type.of) : struct(type.of)]]
      if (type.kind === 'struct') return [name, struct(type.fields)]
      return [name, optional && type.primitive !== 'string' ? undefined : primitive(type.primitive)]
    })
    return Object.fromEntries(entries)
  }
  return struct(api.request.fields)
}

/** All versions of an API. */
export function versionsOf({ versions: { min, max } }: Api): readonly number[] {
  return Array.from({ length: max - min + 1 }, (_, at) => min + at)
}
