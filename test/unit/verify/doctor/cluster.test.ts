import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { createServer as createTcpServer } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { describe, expect, test } from 'vitest'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { jsonOf, lineOf } from '../../../../src/verify/doctor/finding.ts'
import { selfSigned } from '../../../support/certificate.ts'
import { alone, leaderSince, ports } from '../../../support/processes/ports.ts'

const { broker, closed, examine, listen } = ports()

const wrongs = async (port: number, deadlineMs?: number): Promise<readonly string[]> =>
  (await examine(port, deadlineMs)).filter(({ result }) => result === 'wrong').map(lineOf)

test('every line is ok for a healthy cluster of samsa', async () => {
  const cluster = await startCluster({ topics: ['orders'] })
  const findings = await examine(Number(cluster.bootstrap[0]!.split(':')[1]))
  await cluster.close()
  expect(findings.map(({ check, result }) => `${result} ${check}`)).toEqual([
    expect.stringMatching(/^ok localhost:\d+$/),
    'ok broker 1',
    'ok partitions',
    'ok controller',
    'ok clock',
  ])
})

describe('an advertised address that clients cannot use', () => {
  const advertising = (...brokers: readonly { host: string; port: number }[]) =>
    broker({
      cluster: (port) => ({
        ...alone(port),
        brokers: brokers.map((address, index) => ({ nodeId: index + 1, ...address })),
      }),
    })

  test('has a name that this machine does not know, as in a container', async () => {
    const port = await advertising({ host: 'broker', port: 29_092 })
    expect(await wrongs(port)).toEqual([
      expect.stringMatching(
        /^wrong {2}broker 1: advertises broker:29092; this machine cannot resolve the name "broker"; set advertised\.listeners /,
      ),
    ])
    expect(await wrongs(port)).toEqual([expect.stringContaining(`such as localhost:${port}`)])
  })

  test('is one at which nobody listens', async () => {
    const port = await closed()
    const lines = await wrongs(await advertising({ host: '127.0.0.1', port }))
    expect(lines).toEqual([
      expect.stringContaining(`127.0.0.1:${port}; nothing listens there; set advertised.listeners`),
    ])
  })

  test('is that of another cluster', async () => {
    const other = await broker({ cluster: (port) => ({ ...alone(port), clusterId: 'two' }) })
    const lines = await wrongs(await advertising({ host: '127.0.0.1', port: other }))
    expect(lines).toEqual([expect.stringContaining('another cluster responds there (two)')])
  })

  test('is advertised by two brokers', async () => {
    const same = { host: 'localhost', port: 9092 }
    const lines = await wrongs(await advertising(same, same))
    expect(lines).toHaveLength(2)
    expect(lines[0]).toContain('broker 2 advertises the same address')
  })

  test('is the wildcard address', async () => {
    const lines = await wrongs(await advertising({ host: '0.0.0.0', port: 9092 }))
    expect(lines).toEqual([expect.stringContaining('0.0.0.0:9092; clients cannot connect to a wildcard address')])
  })

  test('is invalid or has control characters, and is shown as text', async () => {
    const port = await advertising({ host: '\u001b[2J', port: 1 }, { host: 'localhost', port: 0 })
    const findings = await examine(port)
    expect(findings.map(lineOf).join('\n')).toContain('advertises \\u{1b}[2J:1; ')
    expect(findings.map(lineOf).join('\n')).toContain('there is no such port')
    expect(jsonOf(findings)).toMatch(/^[ -~]*\\u001b\[2J[ -~]*$/)
    expect(JSON.parse(jsonOf(findings)).ok).toBe(false)
  })
})

describe('a port that does not serve plaintext clients', () => {
  test('of a broker with TLS is examined over TLS, and its certificate is checked', async () => {
    const [first, ...others] = await examine(await broker({ tls: selfSigned() }))
    expect(lineOf(first!)).toMatch(/^note .* a Kafka broker of cluster one responds, with TLS and a certificate that/)
    expect(lineOf(first!)).toContain('security.protocol=SSL')
    expect(others.map(({ result }) => result)).toEqual(['ok', 'ok', 'ok', 'ok'])
  })

  test('with TLS that refuses the handshake gets advice about the keystore', async () => {
    const port = await listen(createTlsServer({}))
    const findings = await examine(port)
    expect(findings.map(lineOf)).toEqual([expect.stringMatching(/^wrong .* it expects TLS, .*keystore/)])
  })

  test.each([
    [['SCRAM-SHA-512', 'OAUTHBEARER'], 'SASL_PLAINTEXT', {}],
    [['PLAIN'], 'SASL_SSL', { tls: selfSigned() }],
  ])('requires clients to log in: %j', async (sasl, protocol, more) => {
    const findings = await examine(await broker({ sasl, ...more }))
    expect(findings.map(lineOf)).toEqual([expect.stringMatching(/^wrong .* log in with SASL/)])
    expect(findings.map(lineOf).join()).toContain(`(${sasl.join(', ')}); set security.protocol=${protocol} `)
  })

  test('of a controller', async () => {
    const port = await broker({ apis: [apis.apiVersions, apis.vote, apis.fetch] })
    expect(await wrongs(port)).toEqual([expect.stringContaining('the port of a controller, which serves no clients')])
  })

  test.each([
    ['HTTP', () => createServer()],
    ['HTTPS', () => createSecureServer({ ...selfSigned() })],
  ])('of a web server with %s', async (_protocol, create) => {
    const port = await listen(create())
    expect(await wrongs(port)).toEqual([expect.stringContaining('a web server responds there, not Kafka')])
  })

  test('of a server that never responds is reported without a long wait', async () => {
    const port = await listen(createTcpServer(() => undefined))
    const beganMs = performance.now()
    expect(await wrongs(port, 600)).toEqual([expect.stringContaining('accepts connections there but does not respond')])
    expect(performance.now() - beganMs).toBeLessThan(5000)
  })

  test('of a server with another protocol', async () => {
    const port = await listen(createTcpServer((socket) => socket.write('220 mail.example ESMTP\r\n')))
    expect(await wrongs(port)).toEqual([expect.stringContaining('the server there is not Kafka')])
  })

  test('where nobody listens', async () => {
    expect(await wrongs(await closed())).toEqual([expect.stringContaining('nothing listens there; start the broker')])
  })
})

describe('an unhealthy cluster', () => {
  const partition = (partitionIndex: number, leaderId: number, isrNodes: readonly number[]) => ({
    errorCode: 0,
    partitionIndex,
    leaderId,
    replicaNodes: [1, 2],
    isrNodes,
    offlineReplicas: [],
  })

  test('has partitions without a leader, and others with too few replicas in sync', async () => {
    const partitions = [partition(0, -1, [2]), partition(1, 1, [1]), partition(2, 1, [1, 2])]
    const topics = [{ errorCode: 0, name: 'orders', partitions }]
    const port = await broker({ cluster: (own) => ({ ...alone(own), topics }), minInsyncReplicas: 2 })
    const [leaderless, short] = await wrongs(port)
    expect(leaderless).toContain('partitions: 1 (orders-0) without a leader; clients cannot read or write')
    expect(short).toContain(
      'partitions: 1 (orders-1) with fewer replicas in sync than min.insync.replicas; writes with acks',
    )
  })

  test.each([
    [
      'says so',
      { ...leaderSince(0), errorCode: errorCode.NOT_LEADER_OR_FOLLOWER, leaderId: -1 },
      'the cluster has no active controller',
    ],
    ['does not answer', 'silence', 'no active controller responded in time'],
  ] as const)('has no controller, and %s', async (_how, quorum, message) => {
    const lines = await wrongs(await broker({ quorum }), 1500)
    expect(lines).toEqual([expect.stringContaining(message)])
  })

  test.each([
    ['killed', closed, 'the broker may be down'],
    ['paused', () => listen(createTcpServer(() => undefined)), 'the broker may be paused or overloaded'],
  ])('has a broker that was %s, which is not blamed on its settings', async (_how, open, advice) => {
    const second = { nodeId: 2, host: '127.0.0.1', port: await open() }
    const topics = [{ errorCode: 0, name: 'orders', partitions: [partition(0, 2, [1, 2])] }]
    const port = await broker({
      cluster: (own) => ({ ...alone(own), brokers: [...alone(own).brokers!, second], topics }),
    })
    const lines = await wrongs(port, 1500)
    expect(lines).toEqual([
      expect.stringContaining(`${advice}, and the cluster still lists it as the leader of 1 partition`),
    ])
    expect(lines[0]).not.toContain('advertised.listeners')
  })

  test('is not blamed for a minimum above the number of replicas, which the broker caps', async () => {
    const topics = [{ errorCode: 0, name: 'orders', partitions: [partition(0, 1, [1, 2])] }]
    expect(await wrongs(await broker({ cluster: (own) => ({ ...alone(own), topics }), minInsyncReplicas: 3 }))).toEqual(
      [],
    )
  })

  test('does not pass if a replica is out of sync and its minimum is unknown', async () => {
    const topics = [{ errorCode: 0, name: 'orders', partitions: [partition(0, 1, [1])] }]
    const port = await broker({
      cluster: (own) => ({ ...alone(own), topics }),
      apis: [apis.apiVersions, apis.metadata],
    })
    expect(await wrongs(port)).toEqual([expect.stringContaining('writes with acks=all may be refused')])
  })

  test('has a fenced broker, whose replicas are out of sync', async () => {
    const topics = [{ errorCode: 0, name: 'orders', partitions: [partition(0, 1, [1])] }]
    const findings = await examine(await broker({ cluster: (own) => ({ ...alone(own), topics }) }))
    expect(findings.filter(({ result }) => result !== 'ok').map(lineOf)).toEqual([
      expect.stringMatching(/^note +broker 2: has replicas, but the cluster does not list it as live/),
      expect.stringMatching(/^note +partitions: 1 \(orders-0\) with a replica out of sync/),
    ])
  })

  test('has a clock that is an hour off', async () => {
    const lines = await wrongs(await broker({ quorum: leaderSince(Date.now() - 3_600_000) }))
    expect(lines).toEqual([
      expect.stringMatching(/clock: the controller's clock is 3[56]\d\d s behind this machine's; /),
    ])
  })
})
