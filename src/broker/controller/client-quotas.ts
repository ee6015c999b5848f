/**
 * Alters client quotas (KIP-546). The quotas of one entity change atomically, and each entity has its own outcome.
 *
 * Error codes match Kafka's `ClientQuotaControlManager`. Unlike Kafka, it refuses a host name in place of an address.
 */

import { errorCode } from '../../protocol/errors.ts'
import type { AlterClientQuotasRequest } from '../../protocol/messages/49-alter-client-quotas.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { CONNECTION_RATE, MUTATION_RATE, QUOTA_KEYS } from '../config/quota-settings.ts'
import { addressBytes } from '../metadata/ip-address.ts'
import { CLIENT_ID, canonicalEntity, entityKey, IP, type QuotaEntity, USER } from '../metadata/quota-table.ts'
import type { Controller } from './controller.ts'
import { invalid, notController, Refusal } from './refusal.ts'

type Alteration = AlterClientQuotasRequest['entries'][number]

/** The outcome for one entity. There is no refusal if its quotas are as requested. */
export interface QuotaOutcome {
  readonly entity: QuotaEntity
  readonly refusal: Refusal | undefined
}

/** Kafka's limit on the records of one request. */
const RECORDS_MAX = 10_000
/** Java's `Long.MAX_VALUE`, rounded to a double. */
const BYTE_RATE_MAX = 0x8000_0000 * 0x1_0000_0000
const CONNECTION_RATE_MAX = 0x7fff_ffff
/** Kafka accepts a whole rate whose fraction is at most this. */
const FRACTION_MAX = 1e-6
/** Names from the request are cut to this length in messages. */
const QUOTED_LENGTH_MAX = 100

/** `done` gets one outcome per distinct entity after the commit. */
export function alterClientQuotas(
  controller: Controller,
  { entries, validateOnly }: AlterClientQuotasRequest,
  done: (outcomes: readonly QuotaOutcome[]) => void,
): void {
  controller.perform(() => {
    const refuseAll = (refusal: Refusal): void => done(entries.map(({ entity }) => ({ entity, refusal })))
    if (!controller.isActive) return refuseAll(notController())
    const { records, outcomes } = plan(controller, entries)
    if (records.length > RECORDS_MAX) {
      const message = `One request may change at most ${RECORDS_MAX} quotas.`
      return refuseAll(new Refusal(errorCode.POLICY_VIOLATION, message))
    }
    controller.decide(controller.options.rules.writesQuotas(validateOnly) ? records : [], (refusal) =>
      refusal === undefined ? done(outcomes) : refuseAll(refusal),
    )
  })
}

/** An entity that appears twice is refused and stays unchanged. Kafka reports the same error but applies the first entry. */
function plan(controller: Controller, alterations: readonly Alteration[]) {
  const planned = new Map<string, { entity: QuotaEntity; change: readonly MetadataRecord[] | Refusal }>()
  for (const { entity: given, ops } of alterations) {
    const entity = canonicalEntity(given)
    const key = entityKey(entity)
    const change = planned.has(key)
      ? invalid('Each entity may appear only once.')
      : (problemOfEntity(entity) ?? recordsOf(controller, { entity, ops }))
    planned.set(key, { entity, change })
  }
  const all = [...planned.values()]
  return {
    records: all.flatMap(({ change }) => (change instanceof Refusal ? [] : change)),
    outcomes: all.map(({ entity, change }) => ({ entity, refusal: change instanceof Refusal ? change : undefined })),
  }
}

function problemOfEntity(entity: QuotaEntity): Refusal | undefined {
  if (entity.length === 0) return invalid('The entity is empty. Name a user, a client id, both, or an ip.')
  for (const { entityType, entityName } of entity) {
    if (![USER, CLIENT_ID, IP].includes(entityType)) {
      return invalid(`The entity type ${quoted(entityType)} is unknown. Use ${USER}, ${CLIENT_ID} or ${IP}.`)
    }
    if (entityName === '') return invalid(`The name of a ${entityType} cannot be empty. A null name means the default.`)
  }
  if (entity.length > 1 && hasAddress(entity))
    return invalid('Invalid quota entity combination: an ip cannot be combined with a user or a client id.')
  return undefined
}

/** The records for the values that differ from the current ones. */
function recordsOf({ state, options }: Controller, { entity, ops }: Alteration): readonly MetadataRecord[] | Refusal {
  if (new Set(ops.map(({ key }) => key)).size < ops.length) return invalid('Each quota key may appear only once.')
  const quotas = state.quotas.of(entity)
  const records: MetadataRecord[] = []
  for (const { key, value, remove } of ops) {
    const problem = remove ? undefined : (problemOfKey(entity, key) ?? problemOfValue(key, value))
    if (problem !== undefined) return problem
    if (!options.rules.changesQuota(quotas?.get(key), remove ? undefined : value)) continue
    records.push({ type: 'ClientQuotaRecord', version: 0, entity, key, value: remove ? 0 : value, remove })
  }
  return records
}

/** Removals are not checked, so the quota of a host name that Kafka has stored can be removed. */
function problemOfKey(entity: QuotaEntity, key: string): Refusal | undefined {
  const address = hasAddress(entity) ? entity[0]!.entityName : null
  if (address !== null && addressBytes(address) === undefined) {
    return invalid(`${quoted(address)} is not a valid IP address. Host names are not resolved, so give the address.`)
  }
  const keys: readonly string[] = hasAddress(entity) ? [CONNECTION_RATE] : QUOTA_KEYS
  if (keys.includes(key)) return undefined
  return invalid(`The quota ${quoted(key)} is unknown for this entity. These can be set: ${keys.join(', ')}.`)
}

function problemOfValue(key: string, value: number): Refusal | undefined {
  if (!Number.isFinite(value)) return invalid(`The quota ${key} must be a finite number. Remove it to have no limit.`)
  if (value <= 0) return invalid(`The quota ${key} must be greater than 0.`)
  if (key === 'request_percentage' || key === MUTATION_RATE) return undefined
  if (key === CONNECTION_RATE && value > CONNECTION_RATE_MAX) return invalid(`The quota ${key} must fit in 32 bits.`)
  if (value > BYTE_RATE_MAX) return invalid(`The quota ${key} must fit in 64 bits.`)
  return value % 1 > FRACTION_MAX ? invalid(`The quota ${key} must be a whole number.`) : undefined
}

function hasAddress(entity: QuotaEntity): boolean {
  return entity.some(({ entityType }) => entityType === IP)
}

function quoted(text: string): string {
  return JSON.stringify(text.slice(0, QUOTED_LENGTH_MAX))
}
