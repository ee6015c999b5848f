/** What the registry's HTTP server and its forwarding share. */

import type { IncomingMessage } from 'node:http'

export const CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json'
/** Carries `RegistryRequest.forwardedTo`. */
export const FORWARDED_HEADER = 'x-samsa-forwarded-to'
export const BODY_BYTES_MAX = 10 * 1024 * 1024

/** Without a byte order mark. Undefined if the body is too large; the rest of it is dropped. */
export async function bodyOf(message: IncomingMessage): Promise<string | undefined> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of message as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > BODY_BYTES_MAX) return undefined
    chunks.push(chunk)
  }
  return new TextDecoder().decode(Buffer.concat(chunks))
}
