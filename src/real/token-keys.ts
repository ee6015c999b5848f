/**
 * Verifies JSON Web Tokens against the keys in a JWKS file, with the package `jose`.
 *
 * The file is read again when it has changed, so that keys can be rotated without a restart. If it is unreadable then, as in the
 * middle of a rewrite, the previous keys stay in use. Only public keys are accepted: `jose` refuses unsigned tokens and HMAC.
 */

import { readFile, stat } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import type * as Jose from 'jose'
import type { TokenClaims, TokenExpectations, TokenKeys } from '../world/cryptography.ts'
import { messageOf } from '../world/message-of.ts'

/** The least time between two looks at the file, so that clients cannot keep the thread pool busy. */
const CHECK_INTERVAL_MS = 1000
const FILE_BYTES_MAX = 16 * 2 ** 20

/** Returns the keys, or a description of the problem. `deliver` runs a callback in the node's own event. */
export async function loadTokenKeys(url: string, deliver: (fire: () => void) => void): Promise<TokenKeys | string> {
  try {
    const file = new KeyFile(await import('jose'), fileURLToPath(url))
    const keys = await file.read()
    // Later the file may be emptied, in order to revoke all keys.
    if (!keys?.some(({ kty }) => kty === 'RSA' || kty === 'EC' || kty === 'OKP')) {
      throw new Error('the file has no key whose "kty" is RSA, EC or OKP')
    }
    return {
      verify: (token, expected, done) =>
        void file.verify(token, expected).then((claims) => deliver(() => done(claims))),
    }
  } catch (error) {
    return `cannot load the keys at ${url}: ${messageOf(error)}`
  }
}

class KeyFile {
  readonly #jose: typeof Jose
  readonly #path: string
  #keys: Jose.JWTVerifyGetKey | undefined
  /** The size and time of the file that `#keys` came from. */
  #version = ''
  #checkedAtMs = 0
  #check: Promise<unknown> | undefined

  constructor(jose: typeof Jose, path: string) {
    this.#jose = jose
    this.#path = path
  }

  /** Reads the file if it has changed, and then returns its keys. @throws if it is unreadable or is not a key set. */
  async read(): Promise<readonly Jose.JWK[] | undefined> {
    const file = await stat(this.#path)
    if (!file.isFile() || file.size > FILE_BYTES_MAX)
      throw new Error('a key set must be a regular file of at most 16 MiB')
    const version = `${file.size} ${file.mtimeMs}`
    if (version === this.#version) return undefined
    const keySet = keySetOf(await readFile(this.#path))
    this.#keys = this.#jose.createLocalJWKSet(keySet)
    this.#version = version
    return keySet.keys
  }

  async verify(token: string, expected: TokenExpectations): Promise<TokenClaims | string> {
    const { audiences, issuer, nowMs, clockSkewSeconds } = expected
    if (Math.abs(nowMs - this.#checkedAtMs) >= CHECK_INTERVAL_MS) {
      this.#checkedAtMs = nowMs
      this.#check = this.read().catch(() => undefined)
    }
    await this.#check
    try {
      const payload = await this.#verifyWithAnyKey(token, {
        currentDate: new Date(nowMs),
        clockTolerance: clockSkewSeconds,
        requiredClaims: ['exp', 'iat'],
        ...(audiences.length === 0 ? {} : { audience: [...audiences] }),
        ...(issuer === undefined ? {} : { issuer }),
      })
      return audiences.length === 0 && payload.aud !== undefined
        ? 'it has an "aud" claim, but no audience is expected'
        : payload
    } catch (error) {
      return messageOf(error)
    }
  }

  /** A token without a key id may match several keys. */
  async #verifyWithAnyKey(token: string, options: Jose.JWTVerifyOptions): Promise<Jose.JWTPayload> {
    const { jwtVerify, errors } = this.#jose
    try {
      return (await jwtVerify(token, this.#keys!, options)).payload
    } catch (error) {
      if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error
      for await (const key of error) {
        const verified = await jwtVerify(token, key, options).catch((failure: unknown) => {
          if (!(failure instanceof errors.JWSSignatureVerificationFailed)) throw failure
        })
        if (verified !== undefined) return verified.payload
      }
      throw new errors.JWSSignatureVerificationFailed()
    }
  }
}

/** The errors do not quote the file, which may hold a private key by mistake. */
function keySetOf(bytes: Uint8Array): Jose.JSONWebKeySet {
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8'
  let parsed: Partial<Jose.JSONWebKeySet> | null
  try {
    parsed = JSON.parse(new TextDecoder(encoding).decode(bytes))
  } catch {
    throw new Error('the file is not JSON')
  }
  if (!Array.isArray(parsed?.keys)) throw new Error('the file must have the form {"keys": [...]}')
  return { keys: parsed.keys }
}
