/** The interface through which replication sends requests to the active controller. */

import type { Api } from '../../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'

/**
 * Sends a request to the active controller. `done` is called once, with the number of times the request was sent. It
 * gets no response if none arrives within `internal.request.timeout.ms`.
 */
export type AskController = <Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  body: Encodable<Request>,
  done: (response: Decoded<Response> | undefined, attempts: number) => void,
) => void
