/** Makes a broker respond with an error, in the fields in which Kafka returns it. */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import { apis } from '../../protocol/apis.ts'
import { isPartialError, leavesInDoubt } from '../../protocol/client-reactions.ts'
import { errorAnswer } from '../../protocol/error-answer.ts'
import { type ErrorName, errorCode } from '../../protocol/errors.ts'
import type { MetadataResponseInput } from '../../protocol/messages/03-metadata.ts'

/** The request is executed if the error leaves that open, because a client must then allow for it. */
export function failedWith(error: ErrorName, { api, context, body }: InterceptedRequest): Interception {
  const code = errorCode[error]
  if (api.key === apis.metadata.key) {
    const amend: Interception['amend'] = (response) => {
      const { topics } = response as MetadataResponseInput
      return { ...response, topics: topics.map((topic) => ({ ...topic, errorCode: code, partitions: [] })) }
    }
    return { carriedOut: true, answer: undefined, amend, delayUs: 0 }
  }
  const carriedOut = leavesInDoubt(api.name, code) ?? false
  // A request with acks=0 has no response.
  if (body['acks'] === 0) return { carriedOut, answer: 'close', delayUs: 0 }
  const answer = errorAnswer(api, context.apiVersion, body, code)
  if (api.key !== apis.fetch.key) return { carriedOut, answer, delayUs: 0 }
  const fields = isPartialError(api.name, error) ? { errorCode: errorCode.NONE } : { responses: [] }
  return { carriedOut, answer: { ...answer, ...fields }, delayUs: 0 }
}
