/** Passes requests to the handlers of a controller listener, without a connection. */

import { anonymousSession } from '../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../src/broker/handlers/services.ts'
import { controllerHandlers } from '../../../src/broker/handlers/table.ts'
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts'
import type { Message } from '../../../src/protocol/schema.ts'
import type { SeenRequest } from '../../../src/sim/facts/wire-tap.ts'

/** The message as its receiver sees it. */
export function received(schema: Message, version: number, body: unknown): object {
  return decodeMessage(schema, version, encodeMessage(schema, version, body as never))
}

const sender = {
  clientId: null,
  session: anonymousSession('127.0.0.1'),
  listener: 'CONTROLLER',
  remote: { host: 'client', port: 0 },
}

export function handleOnController(
  services: Services,
  { api, version, body }: Pick<SeenRequest, 'api' | 'version' | 'body'>,
  respond: (response: object) => void,
): void {
  controllerHandlers.get(api.key)!.handle(services, { apiVersion: version, ...sender }, body as never, respond as never)
}
