import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT, UnsecuredJWT } from 'jose'
import { afterAll, expect, it } from 'vitest'
import { createRealWorld } from '../../../src/real/world.ts'
import type { TokenExpectations, TokenKeys } from '../../../src/world/cryptography.ts'

const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
const directory = mkdtempSync(join(tmpdir(), 'samsa-keys-'))
const file = join(directory, 'jwks.json')
afterAll(() => {
  world.close()
  rmSync(directory, { recursive: true })
})

const [first, second, foreign] = await Promise.all([0, 1, 2].map(() => generateKeyPair('ES256')))
const NOW = 1_700_000_000
const claims = { sub: 'alice', iss: 'issuer', aud: 'kafka', iat: NOW, exp: NOW + 60 }
const expected = { audiences: ['other', 'kafka'], issuer: 'issuer', nowMs: NOW * 1000, clockSkewSeconds: 30 }

const signed = (payload: JWTPayload, pair = first!) =>
  new SignJWT(payload).setProtectedHeader({ alg: 'ES256' }).sign(pair.privateKey)
const keySet = async (...pairs: (typeof first)[]) =>
  JSON.stringify({ keys: await Promise.all(pairs.map((pair) => exportJWK(pair!.publicKey))) })
const load = (url = pathToFileURL(file).href) =>
  new Promise<TokenKeys | string>((done) => world.cryptography.loadTokenKeys(url, done))

async function verifier(contents: string | Uint8Array) {
  writeFileSync(file, contents)
  const keys = await load()
  if (typeof keys === 'string') throw new Error(keys)
  return (token: string, more: Partial<TokenExpectations> = {}) =>
    new Promise((done) => keys.verify(token, { ...expected, ...more }, done))
}

it('a token is valid only with a known key, the expected issuer and audience, and within its time', async () => {
  const verify = await verifier(await keySet(first, second))
  expect(await verify(await signed(claims, second))).toEqual(claims)
  expect(await verify(await signed({ ...claims, exp: NOW - 29 }))).toMatchObject({ sub: 'alice' })
  expect(await verify(await signed({ ...claims, exp: NOW - 31 }))).toContain('"exp"')
  expect(await verify(await signed({ ...claims, nbf: NOW + 31 }))).toContain('"nbf"')
  expect(await verify(await signed({ ...claims, iss: 'else' }))).toContain('"iss"')
  expect(await verify(await signed({ ...claims, aud: 'else' }))).toContain('"aud"')
  expect(await verify(await signed(claims), { audiences: [] })).toContain('"aud"')
  expect(await verify(await signed({ iss: 'issuer', aud: 'kafka', iat: NOW }))).toContain('"exp"')
  expect(await verify(await signed(claims, foreign))).toContain('signature')
  expect(await verify(new UnsecuredJWT(claims).encode())).toContain('"alg"')
  expect(
    await verify(await new SignJWT(claims).setProtectedHeader({ alg: 'HS256' }).sign(new Uint8Array(32))),
  ).toContain('"alg"')
  expect(await verify('junk')).toBeTypeOf('string')
})

it('keys follow their file, but outlast a broken one', async () => {
  const verify = await verifier(await keySet(first))
  writeFileSync(file, '{"keys": [')
  expect(await verify(await signed(claims))).toEqual(claims)
  writeFileSync(file, `${await keySet(second)}\n`)
  const later = { nowMs: expected.nowMs + 1000 }
  expect(await verify(await signed(claims), later)).toContain('signature')
  expect(await verify(await signed(claims, second), later)).toEqual(claims)
})

it.each(['utf8', 'utf16le'] as const)('a file in %s may have a byte-order mark', async (encoding) => {
  const verify = await verifier(Buffer.from(`\ufeff${await keySet(first)}\r\n`, encoding))
  expect(await verify(await signed(claims))).toEqual(claims)
})

it('an unusable file is named, but not quoted', async () => {
  writeFileSync(file, '-----BEGIN secret')
  expect(await load()).toMatch(/jwks.json: the file is not JSON$/)
  writeFileSync(file, '{"kty": "EC"}')
  expect(await load()).toContain('{"keys": [...]}')
  writeFileSync(file, '{"keys": [{"kty": "oct", "k": "AAAA"}]}')
  expect(await load()).toContain('has no key')
  writeFileSync(file, new Uint8Array(17 * 2 ** 20))
  expect(await load()).toContain('at most 16 MiB')
  expect(await load(`${pathToFileURL(file).href}.missing`)).toContain('no such file')
})
