/** HTTPS and basic authentication (RFC 7617) for the registry. */

import { createHash, timingSafeEqual } from 'node:crypto'
import type { SecureContextOptions } from 'node:tls'

export interface HttpSecurity {
  /** For the server, and for the requests that it forwards to other instances. Default: plain HTTP. */
  readonly tls?: SecureContextOptions & { readonly requestCert?: boolean; readonly verifiesHostName?: boolean }
  /** By user name. Default: everybody is served. */
  readonly passwords?: ReadonlyMap<string, StoredPassword>
}

/** A password as a digest, so that comparisons take the same time for every length. */
export interface StoredPassword {
  readonly algorithm: 'sha256' | 'md5'
  readonly digest: Buffer
}

export function storedPassword(password: string): StoredPassword {
  return { algorithm: 'sha256', digest: createHash('sha256').update(password).digest() }
}

/** Whether the `Authorization` header has the password of a user. An unknown user costs the same work. */
export function isAuthenticated(passwords: ReadonlyMap<string, StoredPassword>, header = ''): boolean {
  const pair = Buffer.from(/^Basic +(\S+)$/i.exec(header)?.[1] ?? '', 'base64')
  const colon = pair.indexOf(':')
  if (colon < 0) return false
  const stored = passwords.get(pair.toString('utf8', 0, colon))
  const { algorithm, digest } = stored ?? { algorithm: 'sha256', digest: Buffer.alloc(32) }
  const matches = timingSafeEqual(
    createHash(algorithm)
      .update(pair.subarray(colon + 1))
      .digest(),
    digest,
  )
  return matches && stored !== undefined
}
