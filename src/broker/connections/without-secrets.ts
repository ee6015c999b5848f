/** Removes passwords, tokens and salted passwords from a request before it is traced. */

import { type Api, apis } from '../../protocol/apis.ts'
import type { AlterUserScramCredentialsRequest } from '../../protocol/messages/51-alter-user-scram-credentials.ts'
import type { Decoded, Message } from '../../protocol/schema.ts'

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
    case apis.envelope.key: {
      const [high, low] = (body as Decoded<typeof apis.envelope.request>).requestData
      return high === 0 && low === apis.alterUserScramCredentials.key ? { ...body, requestData: nothing() } : body
    }
    default:
      return body
  }
}
