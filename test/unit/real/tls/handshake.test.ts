/** Which clients a TLS listener admits, and what both sides learn if a handshake fails. */

import { connect as connectPlainly } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CertificateAuthority } from '../../../../src/real/tls/certificates.ts'
import type { Address, Connection, NetworkError } from '../../../../src/world/network.ts'
import type { TlsListenerOptions, TlsOptions } from '../../../../src/world/tls.ts'
import { answer, bytesOf } from '../../../support/worlds/answers.ts'
import { Peer } from '../../../support/worlds/peer.ts'
import { realArm } from '../../../support/worlds/real-arm.ts'

const authority = new CertificateAuthority('ours')
const foreign = new CertificateAuthority('theirs')
const ca = authority.certificate
const hosts = ['127.0.0.1']
const server = { ca, ...authority.issue({ commonName: 'broker', hosts }) }
const alice = { ca, ...authority.issue({ commonName: 'alice, the admin' }) }
const expiresAt = new Date('2021-01-01')

async function listening(tls: TlsListenerOptions, onAccept: (connection: Connection) => void = () => undefined) {
  const arm = realArm({ disk: 'memory', reading: 'direct' }).begin()
  onTestFinished(() => arm.end())
  const { network } = arm.world()
  const accepted: Peer[] = []
  const accept = (connection: Connection): Peer => {
    accepted.push(Object.assign(new Peer(), { connection }))
    onAccept(connection)
    return accepted.at(-1)!
  }
  const { error, value: address } = await answer<NetworkError, Address>(arm, (done) =>
    network.listen({ host: '127.0.0.1', port: 0 }, accept, done, tls),
  )
  const connect = (options: TlsOptions | undefined): Peer => {
    const peer = new Peer()
    peer.connection = network.connect(address, peer, options)
    peer.send(bytesOf('hello'))
    return peer
  }
  return { arm, error, address, accepted, connect }
}

/** The client's name if its bytes arrive, and otherwise the errors of both sides. */
async function outcome(listener: TlsListenerOptions, options: TlsOptions) {
  const { arm, accepted, connect } = await listening(listener)
  const client = connect(options)
  await arm.until(
    'an outcome',
    () => accepted[0]?.receivedBytes === 5 || (client.isClosed && accepted[0]?.isClosed === true),
  )
  const [{ receivedBytes, connection, error }] = accepted as [Peer]
  if (receivedBytes > 0) return { name: connection!.peerName }
  return { client: `${client.error?.code}: ${client.error?.message}`, server: `${error?.code}: ${error?.message}` }
}

const failure = (client: string, listener: string) => ({
  client: expect.stringMatching(`^TLS_FAILED: .*${client}`),
  server: expect.stringMatching(`^TLS_FAILED: .*${listener}`),
})

describe.each(['TLSv1.3', 'TLSv1.2'])('with %s', (protocol) => {
  const asking = (clientAuth: 'none' | 'requested' | 'required') => ({ ...server, clientAuth, protocols: [protocol] })

  it('a client has a name only if it is asked for a certificate and has one', async () => {
    expect(await outcome(asking('required'), alice)).toEqual({ name: 'CN=alice\\, the admin' })
    expect(await outcome(asking('requested'), alice)).toEqual({ name: 'CN=alice\\, the admin' })
    expect(await outcome(asking('requested'), { ca })).toEqual({ name: undefined })
    expect(await outcome(asking('none'), alice)).toEqual({ name: undefined })
  })

  it('a client without a required certificate is refused', async () => {
    expect(await outcome(asking('required'), { ca })).toEqual(failure('requires a certificate', 'sent no certificate'))
  })

  it.each(['required', 'requested'] as const)('a %s certificate must be trusted and valid', async (clientAuth) => {
    expect(await outcome(asking(clientAuth), { ca, ...foreign.issue({ commonName: 'alice' }) })).toEqual(
      failure('does not trust the issuer', '\\(CN=alice\\) is not trusted; add its issuer \\(CN=theirs\\)'),
    )
    expect(await outcome(asking(clientAuth), { ca, ...authority.issue({ commonName: 'old', expiresAt }) })).toEqual(
      failure('has expired', 'has expired; it is valid from .* to Jan  1 00:00:00 2021'),
    )
  })
})

describe('a client', () => {
  const elsewhere = authority.issue({ commonName: 'broker', hosts: ['kafka.example', '::1'] })

  it('refuses a certificate that is foreign, expired or for another host, and sends nothing', async () => {
    expect(await outcome(server, {})).toEqual(failure('is not trusted', 'does not trust the issuer'))
    expect(await outcome(authority.issue({ commonName: 'broker', hosts, expiresAt }), { ca })).toEqual(
      failure('has expired', 'has expired'),
    )
    expect(await outcome(elsewhere, { ca })).toEqual(
      failure('another host \\(DNS:kafka.example, IP Address:0:0:0:0:0:0:0:1\\)', "refused this side's certificate"),
    )
  })

  it('can skip the check of the host, which leaves that of the issuer', async () => {
    expect(await outcome(elsewhere, { ca, verifiesHostName: false })).toEqual({ name: undefined })
    expect(await outcome(elsewhere, { verifiesHostName: false })).toEqual(failure('is not trusted', 'issuer'))
    expect(await outcome(elsewhere, { verifiesCertificate: false })).toEqual({ name: undefined })
  })

  it('can trust a certificate that is not a root', async () => {
    expect(await outcome(server, { ca: server.cert })).toEqual({ name: undefined })
  })

  it.each(['TLS_AES_128_GCM_SHA256', 'TLS_CHACHA20_POLY1305_SHA256'])('explains a refusal under %s', async (suite) => {
    expect(await outcome({ ...server, cipherSuites: [suite] }, {})).toEqual(failure('not trusted', 'the issuer'))
  })
})

describe('versions and cipher suites', () => {
  const suite = (name: string) => ({ ...server, cipherSuites: [`TLS_ECDHE_ECDSA_WITH_${name}`] })

  it.each(['AES_128_GCM_SHA256', 'AES_256_CBC_SHA384', 'CHACHA20_POLY1305_SHA256'])('%s can be named', async (name) => {
    expect(await outcome(suite(name), suite(name))).toEqual({ name: undefined })
  })

  it("can be OpenSSL's list, which leaves TLS 1.3 alone", async () => {
    const client = { ca, cipherSuites: ['HIGH', '!AES128'] }
    expect(await outcome(suite('AES_256_GCM_SHA384'), client)).toEqual({ name: undefined })
    expect(await outcome(suite('AES_128_GCM_SHA256'), client)).toEqual(failure('in common', 'in common'))
    expect(await outcome({ ...server, protocols: ['TLSv1.3'] }, client)).toEqual({ name: undefined })
  })

  it('must have one in common', async () => {
    expect(await outcome(suite('AES_128_GCM_SHA256'), suite('AES_256_GCM_SHA384'))).toEqual(
      failure('no cipher suite in common', 'no cipher suite in common'),
    )
    expect(await outcome({ ...server, protocols: ['TLSv1.3'] }, { ca, protocols: ['TLSv1.2', 'TLSv1'] })).toEqual(
      failure('no TLS version in common', 'no TLS version in common'),
    )
  })
})

describe('a listener', () => {
  it.each<[TlsOptions, RegExp]>([
    [{ ca }, /needs a private key/],
    [{ ...server, key: alice.key }, /no certificate that belongs to the private key/],
    [{ ...server, ca: 'nonsense' }, /trusted certificates has no certificate/],
    [{ keyStore: { location: 'missing.p12' } }, /the key store missing.p12 does not exist/],
    [{ ...server, protocols: ['TLSv1.1'] }, /use TLSv1.2, TLSv1.3 or both/],
    [{ ...server, cipherSuites: ['NONSENSE'] }, /none of the cipher suites/],
    [{ ...server, cipherSuites: ['TLS_NONSENSE'] }, /none of the cipher suites/],
  ])('is not opened with unusable options (%#)', async (tls, message) => {
    expect((await listening(tls)).error).toMatchObject({
      code: 'TLS_UNUSABLE',
      message: expect.stringMatching(message),
    })
  })

  it('takes PEM text whose line breaks were lost', async () => {
    const flat = { cert: server.cert.replaceAll('\n', ' '), key: server.key.replaceAll('\n', '\\n') }
    expect(await outcome(flat, { ca: ca.replaceAll('\n', '') })).toEqual({ name: undefined })
  })

  it('responds to a plaintext client with an alert', async () => {
    const { arm, accepted, connect } = await listening(server)
    const client = connect(undefined)
    await arm.until('the refusal', () => client.receivedBytes > 0 && accepted[0]?.isClosed === true)
    expect([...client.bytes.subarray(0, 2)]).toEqual([0x15, 3])
    expect(accepted[0]!.error?.message).toMatch(/does not speak TLS/)
  })

  it('closes a silent or stalled handshake at its deadline, and serves others meanwhile', async () => {
    const { arm, address, accepted, connect } = await listening({ ...server, handshakeTimeoutMs: 500 })
    for (const bytes of [[], [22, 3, 1, 1, 0]]) {
      const socket = connectPlainly(address).on('error', () => undefined)
      socket.write(Buffer.from(bytes))
      onTestFinished(() => void socket.destroy())
    }
    await arm.until('both connections', () => accepted.length === 2)
    connect({ ca })
    await arm.until(
      'the deadline',
      () => accepted[0]!.isClosed && accepted[1]!.isClosed && accepted[2]?.receivedBytes === 5,
    )
    const late = 'the client did not complete the TLS handshake within 500 ms'
    expect(accepted.map(({ error }) => error?.message)).toEqual([late, late, undefined])
  })

  it('reports no error for a client that leaves without a byte, as a health check does', async () => {
    const { arm, address, accepted } = await listening(server)
    connectPlainly(address).end()
    await arm.until('the close', () => accepted[0]?.isClosed === true)
    expect(accepted[0]!.error).toBeUndefined()
  })

  it('delivers nothing to a paused owner, and the end only after the held bytes', async () => {
    const { arm, accepted, connect } = await listening(server)
    const client = connect({ ca })
    await arm.until('the first bytes', () => accepted[0]?.receivedBytes === 5)
    const [peer] = accepted as [Peer]
    const received = peer.received.bind(peer)
    peer.received = (count) => {
      received(count)
      peer.connection!.pause()
    }
    peer.connection!.end()
    client.send(new Uint8Array(40_000))
    client.connection!.end()
    for (let seen = 5; seen < 40_005; seen = peer.receivedBytes) {
      const before = peer.deliveries
      peer.connection!.resume()
      await arm.until('a delivery', () => peer.receivedBytes > seen)
      await arm.settle()
      expect(peer.deliveries).toBe(before + 1)
    }
    peer.connection!.resume()
    await arm.until('the close', () => peer.isClosed)
    expect(peer).toMatchObject({ told: ['received', 'ended', 'closed'], error: undefined })
  })

  it('starts no handshake while the connection is paused', async () => {
    const { arm, accepted, connect } = await listening(server, (connection) => connection.pause())
    const client = connect({ ca })
    await arm.until('the connection', () => accepted.length === 1)
    await arm.settle()
    expect(client.told).toEqual([])
    accepted[0]!.call((connection) => connection.resume())
    await arm.until('the bytes', () => accepted[0]!.receivedBytes === 5)
  })
})
