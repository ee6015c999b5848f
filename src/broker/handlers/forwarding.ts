/** Forwards client requests that only the active controller can handle (KIP-590). */

import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { decodeResponse, encodeRequest } from '../../protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { Writer } from '../../protocol/writer.ts'
import { encodeSender } from './envelope-sender.ts'
import type { RequestContext } from './request-context.ts'
import type { Services } from './services.ts'

/** The length prefix of a frame. */
const LENGTH_BYTES = 4

/**
 * Forwards a request unchanged, with its header. `done` receives the parts of the response frame, or undefined if no
 * controller responded in time and the client must retry.
 */
export function forward(
  { channel, settings }: Services,
  { session }: RequestContext,
  requestData: Uint8Array,
  done: (frame: readonly Uint8Array[] | undefined) => void,
): void {
  const body = { requestData, ...encodeSender(session) }
  channel.request(apis.envelope, body, settings.value('internal.request.timeout.ms'), (response) => {
    if (response === undefined || response.errorCode !== errorCode.NONE || response.responseData === null) {
      return done(undefined)
    }
    const writer = new Writer({ splits: false })
    writer.int32(response.responseData.length)
    done([writer.whole(), response.responseData])
  })
}

/** Like `forward`, for a modified body. `done` receives the decoded response, or undefined. */
export function forwardBody<Request extends Message, Response extends Message>(
  services: Services,
  context: RequestContext,
  api: Api<Request, Response>,
  body: Encodable<Request>,
  done: (response: Decoded<Response> | undefined) => void,
): void {
  const frame = encodeRequest(api, context.apiVersion, 0, context.clientId, body)
  forward(services, context, frame.subarray(LENGTH_BYTES), (answered) => {
    const data = answered?.at(-1)
    done(data === undefined ? undefined : decodeResponse(api, context.apiVersion, data).body)
  })
}
