/** Removes passwords, tokens and salted passwords from a request before it is traced. */

import { type Api, apis } from '../../protocol/apis.ts'
import { decodeRequestBody, decodeRequestHeader } from '../../protocol/headers.ts'
import type { AlterUserScramCredentialsRequest } from '../../protocol/messages/51-alter-user-scram-credentials.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import type { Decoded, Message } from '../../protocol/schema.ts'
import { caught } from '../../world/caught.ts'
import { type ConfigRequest, withoutSecretValues } from '../handlers/altered-resources.ts'

/** Returns `body` itself if it has no secret. */
export function withoutSecrets(api: Api, body: Decoded<Message>): Decoded<Message> {
  const nothing = (): Uint8Array => new Uint8Array(0)
  switch (api.key) {
    case apis.saslAuthenticate.key:
      return { authBytes: nothing() }
    case apis.alterUserScramCredentials.key: {
      const { deletions, upsertions } = body as AlterUserScramCredentialsRequest
      return {
        deletions,
        upsertions: upsertions.map((each) => ({ ...each, salt: nothing(), saltedPassword: nothing() })),
      }
    }
    case apis.alterConfigs.key:
    case apis.incrementalAlterConfigs.key:
      return withoutSecretValues(body as unknown as ConfigRequest) as unknown as Decoded<Message>
    case apis.envelope.key: {
      const { requestData } = body as Decoded<typeof apis.envelope.request>
      return mayHaveSecrets(requestData) ? { ...body, requestData: nothing() } : body
    }
    default:
      return body
  }
}

function mayHaveSecrets(request: Uint8Array): boolean {
  const carriers: readonly Api[] = [apis.alterUserScramCredentials, apis.alterConfigs, apis.incrementalAlterConfigs]
  const api = carriers.find(({ key }) => request[0] === 0 && request[1] === key)
  if (api === undefined) return false
  const body = caught(ProtocolError, () => {
    const { apiVersion, bodyStart } = decodeRequestHeader(request)
    const isSupported = apiVersion >= api.versions.min && apiVersion <= api.versions.max
    return isSupported ? decodeRequestBody(api, apiVersion, request, bodyStart) : undefined
  })
  return body === undefined || body instanceof ProtocolError || withoutSecrets(api, body) !== body
}
