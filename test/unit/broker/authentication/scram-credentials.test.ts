import { beforeAll, describe, expect, it } from 'vitest'
import type { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { promised } from '../../../../src/world/promises.ts'
import { credentials, passwordOf, startSaslCluster } from '../../../support/broker/sasl.ts'

const salt = Uint8Array.of(1, 2, 3)
const carol = { name: 'carol', mechanism: 1, iterations: 8192, salt, saltedPassword: new Uint8Array(32) }

describe('with one broker', () => {
  let cluster: BrokerCluster
  beforeAll(async () => {
    cluster = await startSaslCluster()
  })

  it.each([
    ['an empty name', [], [{ ...carol, name: '' }], errorCode.UNACCEPTABLE_CREDENTIAL],
    ['an unknown mechanism', [], [{ ...carol, mechanism: 3 }], errorCode.UNSUPPORTED_SASL_MECHANISM],
    ['too few iterations', [], [{ ...carol, iterations: 4095 }], errorCode.UNACCEPTABLE_CREDENTIAL],
    ['too many iterations', [], [{ ...carol, iterations: 16_385 }], errorCode.UNACCEPTABLE_CREDENTIAL],
    ['a huge salt', [], [{ ...carol, salt: new Uint8Array(2000) }], errorCode.UNACCEPTABLE_CREDENTIAL],
    ['two changes of a user', [], [carol, { ...carol, mechanism: 2 }], errorCode.DUPLICATE_RESOURCE],
    [
      'a deletion and a change',
      [{ name: 'bob', mechanism: 1 }],
      [{ ...carol, name: 'bob' }],
      errorCode.DUPLICATE_RESOURCE,
    ],
    ['the deletion of a missing credential', [{ name: 'carol', mechanism: 1 }], [], errorCode.RESOURCE_NOT_FOUND],
  ])('AlterUserScramCredentials refuses %s', async (_, deletions, upsertions, code) => {
    const { hash } = cluster.broker(1).image
    const { results } = await cluster.ask(1, apis.alterUserScramCredentials, { deletions, upsertions })
    expect(results).toMatchObject([{ errorCode: code }])
    expect(cluster.broker(1).image.hash).toBe(hash)
  })

  it('DescribeUserScramCredentials lists all users, or reports on each one that is named', async () => {
    const all = await cluster.ask(1, apis.describeUserScramCredentials, { users: null })
    expect(all.results.map(({ user }) => user)).toEqual(['node', 'alice', 'bob'])
    const users = ['alice', 'bob', 'bob', 'carol'].map((name) => ({ name }))
    expect((await cluster.ask(1, apis.describeUserScramCredentials, { users })).results).toMatchObject([
      { user: 'alice', errorCode: 0, credentialInfos: [1, 2].map((mechanism) => ({ mechanism, iterations: 4096 })) },
      { user: 'bob', errorCode: errorCode.DUPLICATE_RESOURCE },
      { user: 'carol', errorCode: errorCode.RESOURCE_NOT_FOUND },
    ])
  })
})

it('changes are forwarded without reaching a trace, and survive snapshots and a restart of all nodes', async () => {
  const settings = { 'metadata.log.max.record.bytes.between.snapshots': '1' }
  const cluster = await startSaslCluster({ brokers: 3, settings })
  const { promises, cryptography } = cluster.clientWorld
  const derivation = {
    algorithm: 'SHA-256',
    password: Buffer.from(passwordOf('a=b,c')),
    salt,
    iterations: 8192,
  } as const
  const saltedPassword = await cluster.run(
    promised<Uint8Array>(promises, (done) => cryptography.deriveKey(derivation, (key) => done(undefined, key))),
  )
  for (const id of cluster.ids) {
    const deletions = id === 1 ? [{ name: 'bob', mechanism: 1 }] : []
    const upsertions = [{ ...carol, name: 'a=b,c', saltedPassword }]
    const { results } = await cluster.ask(id, apis.alterUserScramCredentials, { deletions, upsertions })
    expect(results.every((result) => result.errorCode === errorCode.NONE)).toBe(true)
  }
  const hex = (_: string, value: unknown) => (value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value)
  const requests = cluster.events.filter(({ event }) => event.type === 'RequestStarted')
  expect(JSON.stringify(requests, hex)).not.toContain(hex('', saltedPassword))
  await cluster.pass(2000)
  for (const id of cluster.ids) cluster.end(id, 'powerLoss')
  await cluster.restart(...cluster.ids)
  expect(cluster.events.some(({ event }) => event.type === 'SnapshotLoaded')).toBe(true)
  const listAs = (user: string) =>
    cluster.run(cluster.clientNamed(user, { security: { sasl: credentials('SCRAM-SHA-256', user) } }).groups())
  expect(await listAs('a=b,c')).toMatchObject({ kind: 'ok' })
  expect(await listAs('bob')).toMatchObject({ error: 'AUTHENTICATION_FAILED' })
})
