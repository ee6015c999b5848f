import { beforeAll, describe, expect, it } from 'vitest'
import type { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { encodeRequest } from '../../../../src/protocol/headers.ts'
import { RawConnection, startSaslCluster } from '../../../support/broker/sasl.ts'

const ALICE = '\0alice\0alice-secret'
const metadata = { topics: [], allowAutoTopicCreation: false }
const served = { brokers: [{ nodeId: 1 }] }
const int32 = (value: number): Buffer => Buffer.from(value.toString(16).padStart(8, '0'), 'hex')
const bare = (text: string): Uint8Array => Uint8Array.from([...int32(text.length), ...Buffer.from(text)])

function bearer(claims: object, header: object = { alg: 'none' }): string {
  const token = [header, claims].map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('')
  return `n,,\x01auth=Bearer ${token}\x01traceId=7\x01\x01`
}

let cluster: BrokerCluster
const nowMs = (): number => cluster.machines.loop.nowUs / 1000
const inSeconds = (seconds: number): number => cluster.clientWorld.clock.wallMs() / 1000 + seconds

beforeAll(async () => {
  const settings = {
    'listener.name.plaintext.plain.connections.max.reauth.ms': '5000',
    'internal.sasl.authentication.timeout.ms': '3000',
    'sasl.server.max.receive.size': '20000',
    'queued.max.request.bytes': '30000',
    'socket.request.max.bytes': '30000',
  }
  cluster = await startSaslCluster({ settings })
})

describe('before authentication', () => {
  const others = Object.values(apis).filter((api) => api !== apis.apiVersions && api !== apis.saslHandshake)

  it.each([9092, 9093])('port %i serves ApiVersions, and closes the connection for every other API', async (port) => {
    expect(await new RawConnection(cluster, port).ask(apis.apiVersions, {}, 0)).toMatchObject({ errorCode: 0 })
    const started = cluster.events.length
    for (const { key, versions } of others) {
      const connection = new RawConnection(cluster, port)
      connection.send(Uint8Array.from([...int32(14), 0, key, 0, versions.min, ...new Uint8Array(10)]))
      expect(await connection.receive()).toBe('closed')
    }
    expect(cluster.events.slice(started).filter(({ event }) => event.type === 'RequestStarted')).toEqual([])
    expect(cluster.lines.join('\n')).toContain(
      'it sent Produce without authenticating; the client needs security.protocol=SASL_PLAINTEXT',
    )
  })

  it('an unknown mechanism gets the list of those that are offered', async () => {
    const connection = new RawConnection(cluster)
    expect(await connection.ask(apis.saslHandshake, { mechanism: 'GSSAPI' })).toEqual({
      errorCode: errorCode.UNSUPPORTED_SASL_MECHANISM,
      mechanisms: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'],
    })
    expect(await connection.receive()).toBe('closed')
  })

  it('a request in the middle of the exchange gets ILLEGAL_SASL_STATE', async () => {
    const connection = new RawConnection(cluster)
    await connection.ask(apis.saslHandshake, { mechanism: 'PLAIN' })
    const response = await connection.ask(apis.metadata, { ...metadata, topics: [{ name: 'a' }] })
    expect(response).toMatchObject({ brokers: [], topics: [{ errorCode: errorCode.ILLEGAL_SASL_STATE }] })
    expect(await connection.receive()).toBe('closed')
  })

  it('a request that is sent right behind a wrong password is not served', async () => {
    const connection = new RawConnection(cluster)
    await connection.ask(apis.saslHandshake, { mechanism: 'PLAIN' })
    connection.send(encodeRequest(apis.saslAuthenticate, 1, 1, 'raw', { authBytes: Buffer.from('\0alice\0wrong') }))
    connection.send(encodeRequest(apis.metadata, 4, 2, 'raw', metadata))
    expect([await connection.receive(), await connection.receive()]).toEqual([expect.any(Uint8Array), 'closed'])
  })

  it('a large frame is refused by its length, but accepted after authentication', async () => {
    const early = new RawConnection(cluster)
    const late = new RawConnection(cluster)
    const startMs = nowMs()
    early.send(int32(20_001))
    expect(await early.receive()).toBe('closed')
    expect(nowMs() - startMs).toBeLessThan(1000)
    await late.authenticate(ALICE, 'PLAIN')
    expect(await late.ask(apis.metadata, { ...metadata, topics: [{ name: 'a'.repeat(25_000) }] })).toMatchObject(served)
  })

  it('unfinished frames do not hold up other clients, and end at the deadline even if the client never closes', async () => {
    await cluster.pass(2000)
    const { connections } = cluster.broker(1).load
    const stalled = [1, 2, 3].map(() => new RawConnection(cluster))
    for (const connection of stalled) connection.send(int32(19_000))
    await cluster.pass(500)
    expect(await new RawConnection(cluster).authenticate(ALICE, 'PLAIN')).toMatchObject({ errorCode: 0 })
    expect(stalled.some(({ hasEnded }) => hasEnded)).toBe(false)
    await cluster.pass(4500)
    expect(cluster.broker(1).load.connections).toBe(connections + 1)
    expect(cluster.lines.join('\n')).toContain('it did not finish within 3000 ms')
  })
})

describe('a failure', () => {
  it.each([
    ['PLAIN', '\0alice\0wrong', 'Invalid username or password'],
    ['PLAIN', '\0nobody\0alice-secret', 'Invalid username or password'],
    ['PLAIN', '\0alice\0', 'password not specified'],
    ['PLAIN', 'alice', 'expected 3 tokens'],
    ['PLAIN', `bob${ALICE}`, 'authorization id'],
    ['SCRAM-SHA-256', 'n,,n=nobody,r=abc', 'due to invalid credentials with SASL mechanism SCRAM-SHA-256'],
    ['SCRAM-SHA-256', 'n,a=bob,n=nobody,r=abc', 'authorization id'],
    ['SCRAM-SHA-256', 'p=tls-unique,,n=alice,r=abc', 'invalid credentials'],
    ['SCRAM-SHA-512', 'n,,n=alice,r=abc,tokenauth=true', 'delegation tokens are not supported'],
    ['SCRAM-SHA-512', '', 'invalid credentials'],
    ['OAUTHBEARER', 'n,,\x01auth=Basic abc\x01\x01', 'invalid credentials'],
    ['OAUTHBEARER', 'n,,\x01auth=Bearer a.b.\x01bad_name=1\x01\x01', 'invalid credentials'],
  ])('of %s with %j is reported after the delay, and closes the connection', async (mechanism, message, error) => {
    const connection = new RawConnection(cluster)
    await connection.ask(apis.saslHandshake, { mechanism })
    const startMs = nowMs()
    expect(await connection.authenticate(message)).toMatchObject({
      errorCode: errorCode.SASL_AUTHENTICATION_FAILED,
      errorMessage: expect.stringContaining(error),
    })
    expect(nowMs() - startMs).toBeGreaterThanOrEqual(100)
    expect(await connection.receive()).toBe('closed')
  })

  it.each([
    ['has expired', () => bearer({ sub: 'alice', exp: inSeconds(-1) })],
    ['never expires', () => bearer({ sub: 'alice' })],
    ['is from the future', () => bearer({ sub: 'alice', iat: inSeconds(60), exp: inSeconds(120) })],
    ['has no subject', () => bearer({ exp: inSeconds(60) })],
    ['claims a signature', () => bearer({ sub: 'alice', exp: inSeconds(60) }, { alg: 'RS256' })],
  ])('of a token that %s is first reported as a challenge, and a second token is ignored', async (_, message) => {
    const connection = new RawConnection(cluster)
    const status = '{"status":"invalid_token"}'
    expect(await connection.authenticate(message(), 'OAUTHBEARER')).toMatchObject({ errorCode: 0, reply: status })
    expect(await connection.authenticate(bearer({ sub: 'alice', exp: inSeconds(60) }))).toMatchObject({
      errorCode: errorCode.SASL_AUTHENTICATION_FAILED,
      errorMessage: status,
    })
  })
})

it('damaged messages end in an error or a further challenge, and never in a session', async () => {
  const valid = [
    ['PLAIN', '\0alice\0alice-wrong'],
    ['SCRAM-SHA-256', 'n,a=alice,n=alice,r=abc,x=y'],
    ['OAUTHBEARER', bearer({ sub: ['a'], exp: 1, scope: [{}] })],
  ] as const
  for (let round = 0; round < 90; round++) {
    const [mechanism, message] = valid[round % 3]!
    const at = (round * 7) % message.length
    const damage = ['', ',', '=', '\0', '\x01', '.', '\u{1f600}', ','.repeat(5000), '=3'][((round / 3) % 9) | 0]
    const connection = new RawConnection(cluster)
    let response = await connection.authenticate(message.slice(0, at) + damage + message.slice(at + 1), mechanism)
    if (response.errorCode === 0)
      response = await connection.authenticate(`c=biws,${response.reply.split(',')[0]},p=${damage}`)
    expect(response.errorCode).toBe(errorCode.SASL_AUTHENTICATION_FAILED)
  }
})

describe('version 0 of the handshake', () => {
  it.each([
    [ALICE, new Uint8Array(0)],
    ['\0alice\0wrong', 'closed'],
  ])('is followed by bare frames: %j', async (message, response) => {
    const connection = new RawConnection(cluster)
    await connection.ask(apis.saslHandshake, { mechanism: 'PLAIN' }, 0)
    connection.send(bare(message))
    expect(await connection.receive()).toEqual(response)
    if (response !== 'closed') expect(await connection.ask(apis.metadata, metadata)).toMatchObject(served)
  })
})

describe('a session', () => {
  it('closes its connection at the first request after its lifetime', async () => {
    const connection = new RawConnection(cluster)
    expect(await connection.authenticate(ALICE, 'PLAIN')).toMatchObject({ sessionLifetimeMs: 5000 })
    await cluster.pass(5500)
    expect(connection.hasEnded).toBe(false)
    expect(await connection.ask(apis.metadata, metadata)).toBe('closed')
  })

  it('serves requests at once until the end of its lifetime, also after a renewal', async () => {
    const connection = new RawConnection(cluster)
    for (const waitMs of [4900, 0, 4900]) {
      await connection.authenticate(ALICE, 'PLAIN')
      await cluster.pass(waitMs)
      const sentMs = nowMs()
      expect(await connection.ask(apis.metadata, metadata)).toMatchObject(served)
      expect(nowMs() - sentMs).toBeLessThan(50)
      if (waitMs === 0) await cluster.pass(1000)
    }
  })

  it('can be renewed even after its lifetime, but only once a second', async () => {
    const connection = new RawConnection(cluster)
    await connection.authenticate(ALICE, 'PLAIN')
    await cluster.pass(5500)
    expect(await connection.authenticate(ALICE, 'PLAIN')).toMatchObject({ errorCode: 0, sessionLifetimeMs: 5000 })
    const tooSoon = await connection.ask(apis.saslHandshake, { mechanism: 'PLAIN' })
    expect(tooSoon).toMatchObject({ errorCode: errorCode.ILLEGAL_SASL_STATE })
    expect(await connection.ask(apis.metadata, metadata)).toMatchObject(served)
  })

  it.each([
    ['principal', '\0bob\0bob-secret', 'PLAIN'],
    ['SASL mechanism', 'n,,n=alice,r=abc', 'SCRAM-SHA-256'],
  ])('cannot change its %s', async (what, message, mechanism) => {
    const connection = new RawConnection(cluster)
    await connection.authenticate(ALICE, 'PLAIN')
    expect((await connection.authenticate(message, mechanism)).errorMessage).toContain(what)
    expect(await connection.receive()).toBe('closed')
  })

  it('cannot be renewed with an exchange that exceeds the deadline', async () => {
    const connection = new RawConnection(cluster)
    await connection.authenticate(ALICE, 'PLAIN')
    await connection.ask(apis.saslHandshake, { mechanism: 'PLAIN' })
    await cluster.pass(3500)
    expect(connection.hasEnded).toBe(true)
  })

  it('ends with its token, although the mechanism has no limit', async () => {
    const connection = new RawConnection(cluster)
    const { sessionLifetimeMs } = await connection.authenticate(bearer({ sub: 'a', exp: inSeconds(2) }), 'OAUTHBEARER')
    expect(sessionLifetimeMs).toBeGreaterThan(1500)
    await cluster.pass(2100)
    expect(await connection.ask(apis.metadata, metadata)).toBe('closed')
  })

  it('works with a token whose expiry time is extremely far away', async () => {
    const connection = new RawConnection(cluster)
    await connection.authenticate(bearer({ sub: 'a', exp: 1e308 }), 'OAUTHBEARER')
    expect(await connection.ask(apis.metadata, metadata)).toMatchObject(served)
  })
})
