/** Admin calls for client quotas (KIP-546). Requests go to any broker, which forwards changes to the controller. */

import { apis } from '../protocol/apis.ts'
import { errorCode } from '../protocol/errors.ts'
import type { AlterClientQuotasResponse } from '../protocol/messages/49-alter-client-quotas.ts'
import { checkedOptions } from '../world/checked-options.ts'
import type { FieldKinds } from '../world/field-problem.ts'
import { askApi } from './api-call.ts'
import { afterIndefinite, failureOfCode, type Outcome } from './outcomes.ts'
import type { Services } from './services.ts'

/** The subject of quotas: a user, a client id, or both. Null is the default for all names that have no quota of their own. */
export interface QuotaEntity {
  readonly user?: string | null
  readonly clientId?: string | null
  /** An IP address, for `connection_creation_rate`. It cannot be combined with the other names. */
  readonly ip?: string | null
}

/** Values by Kafka's keys, such as `producer_byte_rate`. Null removes a quota. */
export type QuotaChanges = Readonly<Record<string, number | null>>

/** The quotas of one entity, by Kafka's keys. */
export interface EntityQuotas {
  readonly entity: QuotaEntity
  readonly quotas: Readonly<Record<string, number>>
}

const entityFields: FieldKinds<QuotaEntity> = {
  user: 'a name or null',
  clientId: 'a name or null',
  ip: 'a name or null',
}

/** See `Client.setQuotas`. */
export function setQuotas(services: Services, given: QuotaEntity, changes: QuotaChanges): Promise<Outcome<undefined>> {
  const names: [string, string | null][] = Object.entries(checkedOptions(given, 'a quota entity', entityFields))
  const entity = names.map(([field, entityName]) => ({
    entityType: field === 'clientId' ? 'client-id' : field,
    entityName,
  }))
  const ops = Object.entries(changes).map(([key, value]) => {
    if (value !== null && typeof value !== 'number') throw new TypeError(`the quota ${key} must be a number or null`)
    return { key, value: value ?? 0, remove: value === null }
  })
  const call = {
    api: apis.alterClientQuotas,
    body: { entries: [{ entity, ops }], validateOnly: false },
    isFinal: ({ entries }: AlterClientQuotasResponse) => entries[0]?.errorCode !== errorCode.NOT_CONTROLLER,
  }
  return askApi(services, call, ({ entries }, isUnknown) => {
    const [result = { errorCode: errorCode.UNKNOWN_SERVER_ERROR, errorMessage: 'the response is empty' }] = entries
    if (result.errorCode === errorCode.NONE) return { kind: 'ok', value: undefined }
    const refused = failureOfCode(result.errorCode, 'setting quotas', result.errorMessage)
    return isUnknown ? afterIndefinite(refused) : refused
  })
}

/** See `Client.describeQuotas`. */
export function describeQuotas(services: Services): Promise<Outcome<readonly EntityQuotas[]>> {
  const call = { api: apis.describeClientQuotas, body: { components: [], strict: false } }
  const fieldOf = (entityType: string) => (entityType === 'client-id' ? 'clientId' : entityType)
  return askApi(services, call, ({ errorCode: code, errorMessage, entries }) => {
    if (code !== errorCode.NONE) return failureOfCode(code, 'describing quotas', errorMessage)
    const value = (entries ?? []).map(({ entity, values }) => ({
      entity: Object.fromEntries(entity.map(({ entityType, entityName }) => [fieldOf(entityType), entityName])),
      quotas: Object.fromEntries(values.map(({ key, value }) => [key, value])),
    }))
    return { kind: 'ok', value }
  })
}
