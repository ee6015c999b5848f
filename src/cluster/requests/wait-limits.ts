/** Lowers the timeouts that consumers put into their requests, so that a test does not have to wait for them. */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import { apis } from '../../protocol/apis.ts'
import type { FetchRequest } from '../../protocol/messages/01-fetch.ts'
import type { JoinGroupRequest } from '../../protocol/messages/11-join-group.ts'
import { isFetch } from './consumer-requests.ts'

export interface WaitLimits {
  /**
   * The longest time that a broker holds a consumer's fetch when there are no records, in ms. Some clients do not disconnect
   * until their fetch has returned, which takes 5 s with kafkajs. Default: as long as the consumer asks.
   */
  readonly fetchWaitMsMax?: number
  /**
   * The longest time that a classic group waits for its members to rejoin, in ms. A consumer that restarts without leaving
   * otherwise waits until its old session expires. Keep it above the heartbeat interval. Default: as long as the members ask.
   */
  readonly rebalanceTimeoutMsMax?: number
}

const UNCHANGED: Interception = { carriedOut: true, answer: undefined, delayUs: 0 }

/** Adds the limits to what a script has decided for the request. */
export function withWaitLimits(
  request: InterceptedRequest,
  scripted: Interception | undefined,
  { fetchWaitMsMax = Infinity, rebalanceTimeoutMsMax = Infinity }: WaitLimits,
): Interception | undefined {
  const { api } = request
  const body = scripted?.body ?? request.body
  const changed = (fields: object): Interception => ({ ...(scripted ?? UNCHANGED), body: { ...body, ...fields } })
  if (isFetch(api.name) && (body as FetchRequest).maxWaitMs > fetchWaitMsMax) {
    return changed({ maxWaitMs: Math.floor(fetchWaitMsMax) })
  }
  if (api.key === apis.joinGroup.key && (body as JoinGroupRequest).rebalanceTimeoutMs > rebalanceTimeoutMsMax) {
    return changed({ rebalanceTimeoutMs: Math.floor(rebalanceTimeoutMsMax) })
  }
  return scripted
}
