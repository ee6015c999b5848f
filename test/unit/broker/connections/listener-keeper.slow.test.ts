/** A broker on real sockets gets new certificates, trust stores and listeners without a restart. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { Broker } from '../../../../src/broker/broker.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { CertificateAuthority, type CertificateRequest } from '../../../../src/real/tls/certificates.ts'
import { createRealWorld, type RealWorld } from '../../../../src/real/world.ts'
import type { ClientSecurity } from '../../../../src/wire/client-security.ts'
import { Peers } from '../../../../src/wire/peers.ts'

const first = new CertificateAuthority('first')
const second = new CertificateAuthority('second')
const host = '127.0.0.1'
const LISTENERS = ['INNER', 'OUTER', 'CONTROLLER'].map((name) => `${name}://${host}:0`).join()
const PROTOCOLS = 'INNER:SSL,OUTER:SSL,CONTROLLER:SSL,EXTRA:SASL_PLAINTEXT'
const patiently = { timeout: 20_000 }
let folder: string
let world: RealWorld
let broker: Broker
/** It keeps one connection through all changes. */
let operator: Peers
let lines: string[]

function store(name: string, authority: CertificateAuthority, request: Partial<CertificateRequest> = {}): string {
  const { key, cert } = authority.issue({ commonName: 'broker', hosts: [host], ...request })
  writeFileSync(join(folder, name), key + cert)
  return join(folder, name)
}

const clientOf = (trusted: CertificateAuthority, issuer = first): ClientSecurity => ({
  tls: { ca: trusted.certificate, ...issuer.issue({ commonName: 'client' }) },
})
const peersOf = (security: ClientSecurity) => new Peers({ world, security, clientId: 'test', setupTimeoutMs: 20_000 })
const addressOf = (listener: string) =>
  listener === 'CONTROLLER' ? broker.controllerAddress : broker.listeners.find(({ name }) => name === listener)?.bound

async function start(): Promise<void> {
  lines = []
  world = createRealWorld({ directory: join(folder, 'data'), onHalt: (reason) => expect.unreachable(reason.message) })
  const settings = {
    listeners: LISTENERS,
    'listener.security.protocol.map': PROTOCOLS,
    'inter.broker.listener.name': 'INNER',
    'ssl.keystore.location': store('static.pem', first),
    'ssl.truststore.certificates': first.certificate,
    'ssl.client.auth': 'required',
    'listener.name.inner.ssl.allow.dn.changes': 'true',
  }
  broker = await Broker.start(world, { listen: { host, port: 0 }, settings, onLogLine: (_, line) => lines.push(line) })
  operator = peersOf(clientOf(first))
}

async function stop(): Promise<void> {
  operator.close()
  await broker.stop()
  world.close()
}

/** Returns the error message, or null. */
function alter(values: Readonly<Record<string, string | null>>): Promise<string | null> {
  const configs = Object.entries(values).map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? 1 : 0,
  }))
  const body = () => ({ resources: [{ resourceType: 4, resourceName: '1', configs }], validateOnly: false })
  return new Promise((resolve, reject) =>
    operator.request(broker.address, apis.incrementalAlterConfigs, body, 20_000, (error, response) =>
      response === undefined ? reject(error) : resolve(response.responses[0]!.errorMessage),
    ),
  )
}

function serves(listener: string, security: ClientSecurity, address = addressOf(listener)!): Promise<boolean> {
  const peers = peersOf(security)
  return new Promise<boolean>((resolve) =>
    peers.request(
      address,
      apis.describeConfigs,
      () => ({ resources: [] }),
      20_000,
      (error) => resolve(!error),
    ),
  ).finally(() => peers.close())
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-stores-'))
  return start()
})

afterEach(async () => {
  await stop()
  rmSync(folder, { recursive: true })
})

const OUTER_KEY = 'listener.name.outer.ssl.keystore.location'

it('a replaced key store is read again, outlasts a restart, and can be taken back', async () => {
  expect(await alter({ [OUTER_KEY]: store('new.pem', first) })).toBeNull()
  expect(await alter({ [OUTER_KEY]: store('new.pem', second) })).toBeNull()
  expect([await serves('OUTER', clientOf(first)), await serves('OUTER', clientOf(second))]).toEqual([false, true])
  await stop().then(start)
  expect(await serves('OUTER', clientOf(second))).toBe(true)
  expect(await alter({ [OUTER_KEY]: null })).toBeNull()
  expect(await serves('OUTER', clientOf(first))).toBe(true)
})

it('a bad change is refused, and the old certificate stays', async () => {
  const renew = (request: Partial<CertificateRequest>) => alter({ [OUTER_KEY]: store('new.pem', second, request) })
  expect(await alter({ [OUTER_KEY]: join(folder, 'missing') })).toContain('does not exist')
  expect(await renew({ commonName: 'other' })).toContain('ssl.allow.dn.changes')
  expect(await renew({ hosts: ['localhost'] })).toContain('ssl.allow.san.changes')
  expect(await renew({ expiresAt: new Date('2001-01-01') })).toContain('is valid only from')
  expect(await alter({ 'listener.name.outer.ssl.truststore.certificates': '' })).toContain('every public authority')
  expect(await alter({ 'listener.name.outer.ssl.enabled.protocols': 'TLSv1' })).toContain('use TLSv1.2')
  expect(
    await alter({ listeners: LISTENERS.replace('OUTER', 'EXTRA'), 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' }),
  ).toContain('is advertised')
  expect(
    await alter({ 'listener.security.protocol.map': PROTOCOLS.replace('OUTER:SSL', 'OUTER:PLAINTEXT') }),
  ).toContain('cannot change')
  expect(await serves('OUTER', clientOf(first))).toBe(true)
})

it('a broker whose new store is lost keeps what it has read, and then does not start until the store is back', async () => {
  await alter({ [OUTER_KEY]: store('new.pem', second) })
  rmSync(join(folder, 'new.pem'))
  expect(await alter({ 'listener.name.inner.ssl.client.auth': 'requested' })).toBeNull()
  expect(lines.join()).toContain('listener OUTER keeps the stores that it has read')
  expect(await serves('OUTER', clientOf(second))).toBe(true)
  await stop()
  const refusal = await start().catch((error: Error) => error.message)
  world.close()
  store('new.pem', second)
  await start()
  expect(refusal).toMatch(/new\.pem does not exist.*samsa drop-setting listener\.name\.outer/)
  expect(await serves('OUTER', clientOf(second))).toBe(true)
})

it.each(['OUTER', 'CONTROLLER'])('listener %s asks for certificates as its dynamic setting says', async (listener) => {
  const name = `listener.name.${listener.toLowerCase()}.ssl.client.auth`
  const servesAnybody = () => serves(listener, { tls: { ca: first.certificate } })
  expect([await alter({ [name]: 'none' }), await servesAnybody()]).toEqual([null, true])
  expect([await alter({ [name]: null }), await servesAnybody()]).toEqual([null, false])
})

it.each([
  ['INNER', 'renamed'],
  ['CONTROLLER', 'broker'],
])('the authority of listener %s changes only in an order that keeps nodes connected', async (listener, commonName) => {
  const prefix = `listener.name.${listener.toLowerCase()}.ssl`
  const key = { [`${prefix}.keystore.location`]: store('new.pem', second, { commonName }) }
  const trust = (text: string) => alter({ [`${prefix}.truststore.certificates`]: text })
  expect(await alter(key)).toContain('first add its issuer')
  expect(await trust(second.certificate)).toContain('first replace the certificate')
  expect([
    await trust(first.certificate + second.certificate),
    await alter(key),
    await trust(second.certificate),
  ]).toEqual([null, null, null])
  expect([await serves(listener, clientOf(second)), await serves(listener, clientOf(second, second))]).toEqual([
    false,
    true,
  ])
})

it('a listener is added with its own users, returns after a restart, and is removed', async () => {
  const login = (password: string) => ({ sasl: { mechanism: 'PLAIN', username: 'ann', password } }) as const
  const added = {
    listeners: `${LISTENERS},EXTRA://${host}:0`,
    'listener.name.extra.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.extra.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="right";',
  }
  expect(await alter(added)).toBeNull()
  await expect.poll(() => addressOf('EXTRA'), patiently).toBeDefined()
  expect([await serves('EXTRA', login('wrong')), await serves('EXTRA', login('right'))]).toEqual([false, true])
  await stop().then(start)
  await expect.poll(() => addressOf('EXTRA'), patiently).toBeDefined()
  const address = addressOf('EXTRA')
  expect(await alter({ listeners: null })).toBeNull()
  expect(await serves('EXTRA', login('right'), address)).toBe(false)
})
