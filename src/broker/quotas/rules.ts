/** The decisions of client quotas. `quotaRules` has the correct ones; a mutant replaces one of them. */

import { apis } from '../../protocol/apis.ts'
import { addressBytes, addressText } from '../metadata/ip-address.ts'
import { CLIENT_ID, type QuotaEntity, USER } from '../metadata/quota-table.ts'

/** The fields by which a request shows that a broker sent it. */
export interface ReplicaFields {
  readonly replicaId?: number
  readonly replicaState?: { readonly replicaId: number }
}

export interface QuotaRules {
  /** The entities whose quota may apply to a client. For each key, the first one that has a value counts. KIP-55. */
  precedence(user: string, clientId: string): readonly QuotaEntity[]
  /**
   * Whether a request is one that only brokers send. These are never charged or throttled, because a client's quota
   * could otherwise shrink an ISR or stall other clients' transactions. KIP-124.
   */
  isExempt(apiKey: number, apiVersion: number, request: ReplicaFields): boolean
  /** How long a client that used `amount` in `windowMs` must pause to get down to its quota. 0 if it is within it. KIP-13. */
  throttleMs(amount: number, windowMs: number, quotaPerSecond: number): number
  /** How long a connection is not read after a throttle, in microseconds. A client need not honour the time. KIP-219. */
  mutedUs(throttleMs: number): number
  /** Whether a mutation over the quota is refused. Older versions lack the error, so they are only throttled. KIP-599. */
  refusesMutations(apiKey: number, apiVersion: number): boolean
  /** One text for all spellings of an IP address. Any other name stays as it is. KIP-612. */
  canonicalAddress(name: string): string
  /** How long a connection over the rate of its listener or broker waits, if the rate needs a pause of `neededMs`. KIP-612. */
  connectionDelayMs(neededMs: number, sampleMs: number): number
}

/** The APIs that create or delete partitions, and their first versions with THROTTLING_QUOTA_EXCEEDED. */
export const MUTATIONS: ReadonlyMap<number, number> = new Map([
  [apis.createTopics.key, 6],
  [apis.deleteTopics.key, 5],
  [apis.createPartitions.key, 3],
])

/** From this version on, AddPartitionsToTxn is sent only by brokers (KIP-890). */
const BROKER_ONLY_SINCE = 4

export const quotaRules: QuotaRules = {
  precedence(user, clientId) {
    const named = { entityType: USER, entityName: user }
    const anyUser = { entityType: USER, entityName: null }
    const client = { entityType: CLIENT_ID, entityName: clientId }
    const anyClient = { entityType: CLIENT_ID, entityName: null }
    return [
      [named, client],
      [named, anyClient],
      [named],
      [anyUser, client],
      [anyUser, anyClient],
      [anyUser],
      [client],
      [anyClient],
    ]
  },
  isExempt(apiKey, apiVersion, { replicaId = -1, replicaState }) {
    if (apiKey === apis.writeTxnMarkers.key) return true
    if (apiKey === apis.addPartitionsToTxn.key) return apiVersion >= BROKER_ONLY_SINCE
    return replicaId >= 0 || (replicaState?.replicaId ?? -1) >= 0
  },
  throttleMs: (amount, windowMs, quotaPerSecond) =>
    Math.max(Math.round((amount * 1000) / quotaPerSecond) - windowMs, 0),
  mutedUs: (throttleMs) => throttleMs * 1000,
  refusesMutations: (apiKey, apiVersion) => apiVersion >= MUTATIONS.get(apiKey)!,
  canonicalAddress(name) {
    const bytes = addressBytes(name)
    return (bytes && addressText(bytes)) ?? name
  },
  connectionDelayMs: (neededMs, sampleMs) => Math.min(neededMs, sampleMs),
}
