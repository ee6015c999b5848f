/**
 * Charges the partitions that a request creates or deletes to its sender's `controller_mutation_rate` (KIP-599).
 *
 * A topic of any size is accepted while the quota is not exceeded, and later ones pay for it. As in Kafka, a request that only
 * validates is charged too. The broker that has the client's connection mutes it for the throttle time.
 */

import type { Api } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { MUTATION_RATE } from '../config/quota-settings.ts'
import { type ChargePartitions, Refusal } from '../controller/refusal.ts'
import { PARTITION_AMOUNT, type Quota } from '../quotas/client-quotas.ts'
import { type RequestContext, userOf } from './request-context.ts'
import type { Services } from './services.ts'

interface MutationAccount {
  /** Undefined if the sender has no quota. */
  readonly charge: ChargePartitions | undefined
  /** The throttle time for a response that is sent now. */
  throttleMs(): number
}

/** The account of one request. */
export function mutationAccount(services: Services, context: RequestContext, { key }: Api): MutationAccount {
  const { quotas } = services
  const quota = mutationQuotaOf(services, context)
  if (quota === undefined) return { charge: undefined, throttleMs: () => 0 }
  const isStrict = quotas.rules.refusesMutations(key, context.apiVersion)
  let isThrottled = false
  return {
    charge(partitions) {
      const waitMs = isStrict ? quotas.throttle(quota) : 0
      isThrottled ||= !isStrict || waitMs > 0
      if (waitMs > 0) {
        const why = `The client has exceeded its ${MUTATION_RATE}. Retry in ${waitMs} ms.`
        return new Refusal(errorCode.THROTTLING_QUOTA_EXCEEDED, why)
      }
      quotas.charge(quota, partitions * PARTITION_AMOUNT)
      return undefined
    },
    throttleMs: () => (isThrottled ? quotas.throttle(quota) : 0),
  }
}

/** The sender's quota, if it has one. */
export function mutationQuotaOf({ image, quotas }: Services, { session, clientId }: RequestContext): Quota | undefined {
  return image.quotas.size === 0 || session.isThisNode
    ? undefined
    : quotas.quotaOf(MUTATION_RATE, userOf(session), clientId ?? '')
}
