/** A request through the codecs and its handler, and the answer back through the codecs. */

import { anonymousSession, type RequestContext } from '../../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../../src/broker/handlers/services.ts'
import { handlersOf, type ListenerKind } from '../../../../src/broker/handlers/table.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import type { Api } from '../../../../src/protocol/apis.ts'
import { decodeMessage, encodeMessage } from '../../../../src/protocol/codec.ts'
import type { Decoded, Encodable, Message } from '../../../../src/protocol/schema.ts'
import { silentTrace } from '../../../../src/world/trace.ts'

/** Where the request goes: what it needs of a broker, and how time is let run until it is answered. */
export interface Asked {
  readonly services: Partial<Services>
  readonly listener: ListenerKind
  readonly whenGone?: RequestContext['whenGone']
  readonly run: (start: (done: (answer: unknown) => void) => void) => Promise<unknown>
}

export async function askHandler<Request extends Message, Response extends Message>(
  { services, listener, whenGone, run }: Asked,
  api: Api<Request, Response>,
  apiVersion: number,
  request: Encodable<Request>,
): Promise<Decoded<Response>> {
  const decoded = decodeMessage(api.request, apiVersion, encodeMessage(api.request, apiVersion, request))
  const remote = { host: '127.0.0.1', port: 1 }
  const name = listener === 'broker' ? 'PLAINTEXT' : 'CONTROLLER'
  const context: RequestContext = {
    apiVersion,
    clientId: 'client',
    session: anonymousSession(remote.host),
    listener: name,
    remote,
    whenGone,
  }
  const handler = handlersOf(listener).get(api.key)!
  const answer = await run((done) =>
    handler.handle({ observer: new Observer(silentTrace), ...services } as Services, context, decoded as never, done),
  )
  return decodeMessage(api.response, apiVersion, encodeMessage(api.response, apiVersion, answer as Encodable<Response>))
}
