/**
 * Sends a request from a node to itself. The request is encoded and decoded, so that it means
 * exactly what it would on the wire. The response arrives in a later event.
 */

import { decodeMessage, encodeMessage } from '../../protocol/codec.ts'
import type { Encodable } from '../../protocol/schema.ts'
import { assert } from '../../world/assert.ts'
import type { CallLocally } from '../membership/controller-channel.ts'
import { anonymousSession } from './request-context.ts'
import type { HandlerTable, Services } from './services.ts'

/** The client id of these requests. */
const SELF = 'self'

export function localCalls(services: () => Services, table: HandlerTable, listener: string): CallLocally {
  return (api, body, done) => {
    const handler = table.get(api.key)
    assert(handler !== undefined, 'a node serves the requests that it sends to itself')
    const { world } = services()
    const version = api.versions.max
    const request = decodeMessage(api.request, version, encodeMessage(api.request, version, body))
    const context = {
      apiVersion: version,
      clientId: SELF,
      session: { isThisNode: true as const, ...anonymousSession('127.0.0.1') },
      listener,
      remote: { host: 'localhost', port: 0 },
    }
    handler.handle(services(), context, request, (response) => {
      assert(typeof response === 'object', 'a local request has a response')
      const bytes = encodeMessage(api.response, version, response as Encodable<typeof api.response>)
      world.clock.setTimer(0, () => done(decodeMessage(api.response, version, bytes)))
    })
  }
}
