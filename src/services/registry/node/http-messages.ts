/** What the registry's HTTP server and its forwarding share. */

import type { IncomingMessage } from 'node:http'

export const CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json'
/** Carries `RegistryRequest.forwardedTo`. */
export const FORWARDED_HEADER = 'x-samsa-forwarded-to'
export const BODY_BYTES_MAX = 10 * 1024 * 1024

/** Reads the body for as long as `admits` accepts its size so far. Otherwise it drops the rest and returns undefined. */
export async function bytesOf(
  message: IncomingMessage,
  admits = (bytes: number) => bytes <= BODY_BYTES_MAX,
): Promise<Buffer | undefined> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of message as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (!admits(bytes)) return undefined
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
