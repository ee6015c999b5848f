/**
 * Envelope (key 58), version 0: a broker forwards a client's request and principal to the active controller (KIP-590).
 * The enclosed request is handled as if it had arrived on the controller listener, and its whole response is returned
 * in the envelope. The broker needs ClusterAction, and the enclosed request is authorized as the client's.
 */

import { apis } from '../../protocol/apis.ts'
import { joined } from '../../protocol/bytes.ts'
import { errorCode } from '../../protocol/errors.ts'
import { decodeRequestBody, decodeRequestHeader, encodeResponse } from '../../protocol/headers.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import { decodeSender } from './envelope-sender.ts'
import { type HandlerTable, handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'] } as const

/** Creates the handler. `table` has the handlers of the requests that may be forwarded. */
export function envelopeHandler(table: HandlerTable) {
  return handler(apis.envelope, needs, (services, context, envelope, answer) => {
    const { requestData } = envelope
    if (!services.controller.isActive) return answer({ errorCode: errorCode.NOT_CONTROLLER })
    const sender = decodeSender(envelope)
    if (typeof sender === 'number') return answer({ errorCode: sender })
    const isAsBroker = services.authorizer?.rules.forwardedAs === 'broker'
    const session = isAsBroker ? context.session : { ...sender, securityProtocol: context.session.securityProtocol }
    try {
      const header = decodeRequestHeader(requestData)
      const inner = table.get(header.apiKey)
      const { apiVersion } = header
      if (inner === undefined) return answer({ errorCode: errorCode.INVALID_REQUEST })
      const { api } = inner
      if (apiVersion < api.versions.min || apiVersion > api.versions.max) {
        return answer({ errorCode: errorCode.UNSUPPORTED_VERSION })
      }
      const body = decodeRequestBody(api, apiVersion, requestData, header.bodyStart)
      inner.handle(services, { ...context, session, apiVersion, clientId: header.clientId }, body, (response) => {
        if (response === 'none' || response === 'close') return answer({ errorCode: errorCode.INVALID_REQUEST })
        const frame = joined(encodeResponse(api, apiVersion, header.correlationId, response))
        answer({ errorCode: errorCode.NONE, responseData: frame.subarray(LENGTH_BYTES) })
      })
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      services.observer.named('handlers').warn(`malformed forwarded request: ${error.message}`)
      answer({ errorCode: errorCode.INVALID_REQUEST })
    }
  })
}

/** The length prefix of a frame, which an envelope omits. */
const LENGTH_BYTES = 4
