/** Shortens the long polls of consumers. A broker may always respond to a fetch early, so clients only see more empty responses. */

import type { InterceptedRequest, Interception } from '../broker/handlers/interceptor.ts'
import { apis } from '../protocol/apis.ts'
import type { FetchRequest } from '../protocol/messages/01-fetch.ts'

const UNCHANGED: Interception = { carriedOut: true, answer: undefined, delayUs: 0 }

/** Adds the limit to what a script has decided for the request. */
export function withFetchWaitLimit(
  { api, body }: InterceptedRequest,
  scripted: Interception | undefined,
  waitMsMax: number,
): Interception | undefined {
  if (api.key !== apis.fetch.key || (body as FetchRequest).maxWaitMs <= waitMsMax) return scripted
  return { ...(scripted ?? UNCHANGED), body: { ...body, maxWaitMs: Math.floor(waitMsMax) } }
}
