/** Passes requests to the broker's real handlers, without a connection. */

import { anonymousSession } from '../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../src/broker/handlers/services.ts'
import { controllerHandlers } from '../../../src/broker/handlers/table.ts'
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts'
import type { Decoded, Message } from '../../../src/protocol/schema.ts'
import type { SeenRequest } from '../../../src/sim/facts/wire-tap.ts'

/** The message as its receiver sees it. */
export function received<Schema extends Message>(schema: Schema, version: number, body: unknown): Decoded<Schema> {
  return decodeMessage(schema, version, encodeMessage(schema, version, body as never))
}

/** The part of a request's context that says where it comes from. */
export const clientOrigin = {
  session: anonymousSession('client'),
  listener: 'PLAINTEXT',
  remote: { host: 'client', port: 1 },
}

export function handleOnController(
  services: Services,
  { api, version, body }: Pick<SeenRequest, 'api' | 'version' | 'body'>,
  respond: (response: object) => void,
): void {
  const context = { ...clientOrigin, listener: 'CONTROLLER', apiVersion: version, clientId: null }
  controllerHandlers.get(api.key)!.handle(services, context, body as never, respond as never)
}
