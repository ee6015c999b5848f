/** How a client gets OAuth tokens, and when it gets new ones. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, it, onTestFinished } from 'vitest'
import { securityProblem } from '../../../src/client/security-fields.ts'
import { type IssuedToken, requestToken } from '../../../src/real/oauth/request-token.ts'
import { TokenCache } from '../../../src/real/oauth/token-cache.ts'
import { CertificateAuthority } from '../../../src/real/tls/certificates.ts'
import { createRealWorld } from '../../../src/real/world.ts'
import { type ClientStep, startMechanism } from '../../../src/wire/sasl/client-mechanisms.ts'
import type { TokenEndpoint, TokenFailure } from '../../../src/world/token-endpoint.ts'
import { identityProvider, unsecuredToken } from '../../support/identity-provider.ts'
import { beginSimulatedArm } from '../../support/worlds/simulated-arm.ts'

/** Returns a function that gives the first step of a login. */
function newClient() {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  onTestFinished(() => world.close())
  return (tokenEndpoint: TokenEndpoint) =>
    new Promise<ClientStep>((next) => startMechanism(world, { mechanism: 'OAUTHBEARER', tokenEndpoint }, next))
}

const sends = (token = '') => ({ kind: 'send', message: expect.stringContaining(`auth=Bearer ${token}`) })
const fails = (problem: string, isFinal = true) => ({ problem: expect.stringContaining(problem), isFinal })

describe('a login', () => {
  it('shares its token with those that have the same credentials, and with no others', async () => {
    const logIn = newClient()
    const { endpoint, forms } = await identityProvider()
    const scoped = () => ({ ...endpoint, parameters: { scope: 'a b&c' } })
    expect(await Promise.all([logIn(scoped()), logIn(scoped())])).toMatchObject([sends(), sends()])
    expect(forms).toEqual(['grant_type=client_credentials&scope=a+b%26c'])
    expect(await logIn({ ...scoped(), clientSecret: 'other' })).toMatchObject(fails('HTTP 401 (invalid_client); check'))
  })

  it.each([
    [400, '{"error_description":"hunter2\\nis wrong"}', fails('(*** is wrong)')],
    [307, '', fails('HTTP 307; check the URL')],
    [200, '<html>hunter2', fails('has an access_token')],
    [200, 'x'.repeat(2 ** 21), fails('more than 1048576 bytes', false)],
    [429, 'null', fails('HTTP 429', false)],
    [503, '', fails('HTTP 503', false)],
  ])('explains a useless response with status %i, without a secret', async (status, body, expected) => {
    const { endpoint, forms } = await identityProvider({ response: [status, body] })
    const step = await newClient()({ ...endpoint, url: `${endpoint.url.replace('//', '//a:hunter2@')}?key=hunter2` })
    expect(step).toMatchObject(expected)
    expect(JSON.stringify(step)).not.toContain('hunter2')
    expect(forms).toHaveLength(1)
  })

  it('sends its secret only to an HTTPS endpoint with a trusted certificate for that host', async () => {
    const authority = new CertificateAuthority('provider')
    const { endpoint, forms } = await identityProvider({ tls: authority.issue({ commonName: 'elsewhere' }) })
    const logIn = newClient()
    const ca = authority.certificate
    expect(await logIn(endpoint)).toMatchObject(fails('is not trusted'))
    expect(await logIn({ ...endpoint, tls: { ca } })).toMatchObject(fails('does not match'))
    expect(forms).toEqual([])
    expect(await logIn({ ...endpoint, tls: { ca, verifiesHostName: false } })).toMatchObject(sends())
  })

  it('reads a token file each time', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'samsa-token-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const logIn = newClient()
    const url = pathToFileURL(join(folder, 'token'))
    for (const token of ['first', 'second']) {
      writeFileSync(url, `${token}\r\n`)
      expect(await logIn({ url: url.href })).toMatchObject(sends(token))
    }
  })

  it.each([
    [null, /url must be/],
    [{ url: 'https://127.0.0.1', clientId: 'shop' }, /needs a clientId and a clientSecret/],
    [{ url: 'file:/token', scope: 'a' }, /has no field/],
  ])('is not attempted with the endpoint %j', (tokenEndpoint, problem) => {
    expect(securityProblem({ sasl: { mechanism: 'OAUTHBEARER', tokenEndpoint } as never })).toMatch(problem)
  })
})

describe('a token', () => {
  it.each([
    [{ access_token: 'opaque', expires_in: '30' }, 30],
    [{ access_token: 'opaque' }, 60],
    [{ access_token: unsecuredToken({ exp: 1020 }), expires_in: 3600 }, 20],
    [{ access_token: unsecuredToken({ iat: 5000, exp: 5010 }) }, 10],
  ])('has the shortest lifetime that is stated (%#)', async (fields, seconds) => {
    const { endpoint } = await identityProvider({ response: [200, JSON.stringify(fields)] })
    const issued = await requestToken(endpoint, 1_000_000, new AbortController().signal)
    expect(issued).toMatchObject({ lifetimeMs: seconds * 1000 })
  })

  const down = { problem: 'is down', isFinal: false }
  const issued = (token: string) => ({ token, lifetimeMs: 100_000 })

  /** What logins at these seconds get, if the requests have these results in turn. */
  async function loginsAt(seconds: readonly number[], results: (IssuedToken | TokenFailure | 'silence')[]) {
    const arm = beginSimulatedArm({ name: 'tokens', seed: 1 })
    onTestFinished(() => arm.end())
    const { clock } = arm.world()
    const cache = new TokenCache(clock, (done) => {
      const result = results.shift()!
      if (result !== 'silence') clock.setTimer(1000, () => done(result))
      return () => done(down)
    })
    const got: unknown[] = []
    for (const second of seconds) clock.setTimer(second * 1e6, () => cache.get((token) => got.push(token)))
    await arm.until('all logins', () => got.length === seconds.length)
    return got
  }

  it('is replaced before a connection re-authenticates', async () => {
    expect(await loginsAt([0, 79, 81], [issued('a'), issued('b')])).toEqual(['a', 'a', 'b'])
  })

  it('serves until it expires if the endpoint fails, which is asked at most once a second', async () => {
    const results = [issued('a'), down, down, issued('b')]
    expect(await loginsAt([0, 90, 101, 101.5, 103], results)).toEqual(['a', 'a', down, down, 'b'])
  })

  it('is requested again after a silent endpoint has timed out', async () => {
    const late = fails('did not respond', false)
    expect(await loginsAt([0, 20, 32], ['silence', issued('a')])).toEqual([late, late, 'a'])
  })
})
