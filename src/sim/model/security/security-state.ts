/** The ACLs, quotas and credentials that the metadata records describe. A state never changes; a record gives a new one. */

import type { AclBinding } from '../../../protocol/acls.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'

export interface Credential {
  readonly salt: Uint8Array
  readonly storedKey: Uint8Array
  readonly iterations: number
}

export interface SecurityState {
  /** By the id of their records. */
  readonly acls: ReadonlyMap<string, AclBinding>
  /** By `quotaName`. */
  readonly quotas: ReadonlyMap<string, number>
  /** By the user's name and the mechanism's number: `alice/1`. */
  readonly credentials: ReadonlyMap<string, Credential>
  /** The dynamic login modules of PLAIN, by the id of their broker. */
  readonly plainModules: ReadonlyMap<string, string>
}

export const noSecurity: SecurityState = {
  acls: new Map(),
  quotas: new Map(),
  credentials: new Map(),
  plainModules: new Map(),
}

type Entity = readonly { readonly entityType: string; readonly entityName: string | null }[]

/** For example `request_percentage of user alice, client-id <default>`. */
export function quotaName(key: string, entity: Entity): string {
  return `${key} of ${entityName(entity)}`
}

/** For example `user alice, client-id <default>`. */
export function entityName(entity: Entity): string {
  const parts = entity.map((part) => `${part.entityType} ${part.entityName ?? '<default>'}`)
  return parts.toSorted().toReversed().join(', ')
}

/** Returns the same state if the record does not concern it. */
export function securityAfter(state: SecurityState, record: MetadataRecord): SecurityState {
  switch (record.type) {
    case 'AccessControlEntryRecord':
      return { ...state, acls: changed(state.acls, record.id, record) }
    case 'RemoveAccessControlEntryRecord':
      return { ...state, acls: changed(state.acls, record.id, undefined) }
    case 'ClientQuotaRecord': {
      const value = record.remove ? undefined : record.value
      return { ...state, quotas: changed(state.quotas, quotaName(record.key, record.entity), value) }
    }
    case 'UserScramCredentialRecord': {
      const credential = {
        salt: record.salt.slice(),
        storedKey: record.storedKey.slice(),
        iterations: record.iterations,
      }
      return { ...state, credentials: changed(state.credentials, `${record.name}/${record.mechanism}`, credential) }
    }
    case 'RemoveUserScramCredentialRecord':
      return { ...state, credentials: changed(state.credentials, `${record.name}/${record.mechanism}`, undefined) }
    case 'ConfigRecord':
      if (!record.name.endsWith('.plaintext.plain.sasl.jaas.config')) return state
      return { ...state, plainModules: changed(state.plainModules, record.resourceName, record.value ?? undefined) }
    default:
      return state
  }
}

function changed<Value>(map: ReadonlyMap<string, Value>, key: string, value: Value | undefined): Map<string, Value> {
  const copy = new Map(map)
  if (value === undefined) copy.delete(key)
  else copy.set(key, value)
  return copy
}

/** A quota that applies to a client. */
export interface AppliedQuota {
  /** The same for all clients that share the quota. */
  readonly group: string
  readonly value: number
}

/** The most specific quota counts. Source: KIP-55; Kafka documentation, Quotas. */
export function quotaOf(
  { quotas }: SecurityState,
  key: string,
  user: string,
  clientId: string,
): AppliedQuota | undefined {
  if (![...quotas.keys()].some((name) => name.startsWith(key))) return undefined
  for (const userName of [user, null, undefined]) {
    for (const clientName of [clientId, null, undefined]) {
      const entity = [
        ...(userName === undefined ? [] : [{ entityType: 'user', entityName: userName }]),
        ...(clientName === undefined ? [] : [{ entityType: 'client-id', entityName: clientName }]),
      ]
      const value = quotas.get(quotaName(key, entity))
      if (value === undefined) continue
      const members = entity.map(({ entityType }) => ({
        entityType,
        entityName: entityType === 'user' ? user : clientId,
      }))
      return { group: quotaName(key, members), value }
    }
  }
  return undefined
}
