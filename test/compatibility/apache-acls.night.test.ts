/** Apache's `acls` tool, a directory with ACLs that passes to Apache Kafka and back, and other clients under minimal ACLs. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { describe, expect, it, vi } from 'vitest'
import { Broker } from '../../src/broker/broker.ts'
import { STANDARD_AUTHORIZER } from '../../src/broker/config/authorizer-settings.ts'
import type { Acl } from '../../src/client/acl-admin.ts'
import { Client } from '../../src/client/client.ts'
import { LOGIN_MODULES } from '../../src/wire/sasl/login-modules.ts'
import { apacheKafka, ended, output, run, started } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, world, start, afterwards } = inTests()
const program = (name: string): string => fileURLToPath(new URL(`programs/${name}`, import.meta.url))
const python = process.env['SAMSA_PYTHON']
const TIMEOUT = { timeout: 300_000 }

/** A broker whose plain listener has an anonymous user without any ACL. The super user logs in at another listener. */
async function startGuarded() {
  const machine = world('memory')
  const lines: string[] = []
  const broker = await Broker.start(machine, {
    listen: { host: '127.0.0.1', port: 0 },
    onLogLine: (_level, line) => lines.push(line),
    settings: {
      listeners: 'PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${LOGIN_MODULES.PLAIN} required user_admin="secret";`,
      'authorizer.class.name': STANDARD_AUTHORIZER,
      'super.users': 'User:admin',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '0',
    },
  })
  const [plain, guarded] = broker.listeners.map(({ bound }) => bound)
  const security = { sasl: { mechanism: 'PLAIN', username: 'admin', password: 'secret' } } as const
  const admin = new Client(machine, { bootstrap: [guarded!], security })
  await admin.createTopics(['numbers', 'copies'].map((name) => ({ name, numPartitions: 3 })))
  return { admin, lines, address: `127.0.0.1:${plain!.port}`, adminAddress: `127.0.0.1:${guarded!.port}` }
}

function allow(operation: Acl['operation'], resourceType: Acl['resourceType'], resourceName: string): Acl {
  return { principal: 'User:ANONYMOUS', operation, resourceType, resourceName }
}

describe.skipIf(apacheKafka === undefined)('with Apache Kafka (set SAMSA_APACHE_KAFKA)', TIMEOUT, () => {
  it('the acls tool adds, lists and removes ACLs, with the options that the log of a denial gives', async () => {
    const { admin, lines, address, adminAddress } = await startGuarded()
    const config = join(folder(), 'admin.properties')
    const login = `${LOGIN_MODULES.PLAIN} required username="admin" password="secret";`
    writeFileSync(config, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\n`)
    const acls = (args: string): Promise<string> =>
      output(apacheKafka!, ['acls', '--bootstrap-server', adminAddress, '--command-config', config, ...args.split(' ')])

    const denied = await run(apacheKafka!, ['acls', '--bootstrap-server', address, '--list'])
    expect(denied.stdout + denied.stderr).toContain('ClusterAuthorizationException')
    await acls(/kafka-acls\.sh (.*)/.exec(lines.findLast((line) => line.includes('denied DescribeAcls'))!)![1]!)
    await acls('--add --allow-principal User:bob --consumer --topic num --group g --resource-pattern-type prefixed')
    const match = ['--list', '--topic', 'numbers', '--resource-pattern-type', 'match']
    const listed = await output(apacheKafka!, ['acls', '--bootstrap-server', address, ...match])
    expect(listed).toContain('resourceType=TOPIC, name=num, patternType=PREFIXED')
    expect(listed).toContain('(principal=User:bob, host=*, operation=READ, permissionType=ALLOW)')
    expect(listed).not.toContain('GROUP')
    await acls('--remove --force --topic num --resource-pattern-type prefixed')
    expect(await admin.listAcls()).toMatchObject({ value: [{ resourceType: 'Cluster' }, { resourceType: 'Group' }] })
  })

  it('a directory with ACLs in its snapshot and its log passes to Apache Kafka and back', async () => {
    const home = folder()
    mkdirSync(dataIn(home), { recursive: true })
    const settings = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': 'User:ANONYMOUS' }
    const snapshots = { ...settings, 'metadata.log.max.record.bytes.between.snapshots': '4000' }
    const many = Array.from({ length: 100 }, (_, at) => ({
      ...allow('Read', 'Topic', `t${at}`),
      principal: 'User:ann',
    }))
    const deny: Acl = { ...many[0]!, patternType: 'Prefixed', host: '10.0.0.1', permissionType: 'Deny' }
    const before = await start(dataIn(home), snapshots)
    await before.client.createAcls(many)
    const files = () => readdirSync(join(dataIn(home), '__cluster_metadata-0'))
    await vi.waitFor(
      () => expect(files()).toContainEqual(expect.stringMatching(/^0*[1-9]\d*-\d+\.checkpoint$/)),
      10_000,
    )
    await before.client.createAcls([deny])
    await before.client.deleteAcls({ resourceName: 't1' })
    await before.stop()

    const apache = await startApache(home, afterwards, snapshots)
    const listed = await apache.tool('acls', '--list')
    expect(listed.match(/principal=User:ann/g)).toHaveLength(100)
    expect(listed).toContain('host=10.0.0.1, operation=READ, permissionType=DENY')
    expect(listed).not.toContain('name=t1,')
    await apache.tool('acls', '--remove', '--force', '--topic', 't2')
    await apache.tool(
      'acls',
      '--add',
      '--allow-principal',
      'User:bob',
      '--operation',
      'Write',
      '--transactional-id',
      'x',
    )
    await apache.end('SIGTERM')

    const after = await start(dataIn(home), settings)
    const found = await after.client.listAcls()
    const added = { ...allow('Write', 'TransactionalId', 'x'), principal: 'User:bob' }
    const expected = [many[0]!, ...many.slice(3), deny, added].map((acl) => expect.objectContaining(acl))
    expect(found).toEqual({ kind: 'ok', value: expect.arrayContaining(expected) })
    expect(found.kind === 'ok' && found.value.length).toBe(expected.length)
    await after.stop()
  })
})

interface OtherClient {
  /** Sends one record to `numbers` with an idempotent producer, and returns what it says of errors. */
  readonly produce: (address: string) => Promise<string>
  /** Copies `numbers` to `copies` in transactions, as a member of a group. */
  readonly copier: readonly [command: string, ...args: string[]]
}

async function expectMinimalAcls({ produce, copier: [command, ...args] }: OtherClient): Promise<void> {
  const { admin, address, lines } = await startGuarded()
  await admin.createAcls([allow('Write', 'Topic', 'copies')])
  expect(await produce(address)).toMatch(/authoriz/i)
  await admin.deleteAcls({})
  await admin.createAcls([allow('Write', 'Topic', 'numbers')])
  expect(await produce(address)).not.toMatch(/authoriz/i)

  await admin.deleteAcls({})
  await admin.createAcls([allow('Read', 'Topic', 'numbers'), allow('Read', 'Group', 'copier')])
  await admin.createAcls([allow('Write', 'Topic', 'copies'), allow('Write', 'TransactionalId', 'copier')])
  lines.length = 0
  const copying = await started(command, [...args, address, 'copier'], /^committed/m)
  await ended(copying, 'SIGKILL')
  expect(lines.filter((line) => line.includes('denied'))).toEqual([])
  const committed = await admin.committedOffsets('copier')
  expect(committed.kind === 'ok' && committed.value.filter(({ offset }) => offset > 0)).toMatchObject([
    { topic: 'numbers', offset: 1 },
  ])
}

const LIBRDKAFKA_PRODUCER = `
import sys, confluent_kafka
producer = confluent_kafka.Producer({"bootstrap.servers": sys.argv[1], "enable.idempotence": True})
producer.produce("numbers", "1", on_delivery=lambda error, _: print(error))
producer.flush(30)
`

describe('Write on a topic, Read on a topic and a group, and Write on a transactional id suffice', TIMEOUT, () => {
  it.skipIf(apacheKafka === undefined)('for Java (set SAMSA_APACHE_KAFKA)', () =>
    expectMinimalAcls({
      produce: async (address) => {
        const args = ['console-producer', '--bootstrap-server', address, '--topic', 'numbers', '--sync']
        const { stdout, stderr } = await run(apacheKafka!, args, { input: '1\n' })
        return stdout + stderr
      },
      copier: [apacheKafka!, 'run', program('Copy.java')],
    }),
  )

  it.skipIf(python === undefined)('for librdkafka (set SAMSA_PYTHON)', () =>
    expectMinimalAcls({
      produce: (address) => output(python!, ['-c', LIBRDKAFKA_PRODUCER, address]),
      copier: [python!, program('librdkafka-copy.py')],
    }),
  )

  it('for kafkajs', () =>
    expectMinimalAcls({
      produce: async (address) => {
        const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING })
        const producer = kafka.producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner })
        await producer.connect()
        const said = await producer.send({ topic: 'numbers', messages: [{ value: '1' }] }).then(() => '', String)
        await producer.disconnect()
        return said
      },
      copier: [process.execPath, program('kafkajs-copy.mjs')],
    }))
})
