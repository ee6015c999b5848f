/**
 * Apache Kafka and samsa respond alike to the same requests about quotas, and samsa serves a directory with quotas that it
 * does not enforce. Runs where SAMSA_APACHE_KAFKA names the script that runs Apache Kafka.
 */

import { describe, expect, it } from 'vitest'
import { Broker } from '../../src/broker/broker.ts'
import { Client } from '../../src/client/client.ts'
import { type Api, apis } from '../../src/protocol/apis.ts'
import { encodeBatch } from '../../src/protocol/record-batch-encode.ts'
import type { Decoded, Encodable, Message } from '../../src/protocol/schema.ts'
import { Peers } from '../../src/wire/peers.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, world, start, afterwards } = inTests()
const part = (entityType: string, entityName: string | null) => ({ entityType, entityName })
const set = (key: string, value: number) => ({ key, value, remove: false })
const alice = part('user', 'alice')
const app = part('client-id', 'app')

const entities = [
  ...[[], [alice], [app], [alice, app], [part('user', null), app], [part('client-id', null), alice]],
  ...[
    [part('user', 'CN=a b,é')],
    [part('user', 'bob'), alice],
    [part('user', '')],
    [part('group', 'a')],
    [alice, part('ip', null)],
    [part('ip', '192.0.2.1')],
  ],
]
const operations = [
  ...[[], [set('rate', 1)], [{ key: 'rate', value: 0, remove: true }], [set('connection_creation_rate', 1)]],
  ...[0, -1, 1.5, 1e19, 1e18, 1000].map((value) => [set('producer_byte_rate', value)]),
  ...[0, Infinity, 12.5].map((value) => [set('request_percentage', value), set('consumer_byte_rate', 2000)]),
  ...[0, 1.5, 2 ** 31].flatMap((value) => [
    [set('connection_creation_rate', value)],
    [set('controller_mutation_rate', value)],
  ]),
  [set('consumer_byte_rate', 1), set('consumer_byte_rate', 2)],
  [{ key: 'consumer_byte_rate', value: 0, remove: true }],
]
const components = ['user', 'client-id', 'ip', 'group', ''].flatMap((entityType) =>
  [0, 1, 2, 3].flatMap((matchType) => [null, 'alice'].map((match) => ({ entityType, matchType, match }))),
)
const filters = [
  [],
  ...components.flatMap((one) => [[one], [one, { entityType: 'client-id', matchType: 2, match: null }]]),
]

/** The responses of a broker to the same requests, without the wording of errors and the order of lists. */
async function converse(port: number) {
  const own = world(folder())
  const address = { host: '127.0.0.1', port }
  const peers = new Peers({ world: own, clientId: 'app', setupTimeoutMs: 10_000 })
  const ask = <Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
  ) =>
    new Promise<Decoded<Response>>((resolve, reject) =>
      peers.request(
        address,
        api,
        () => body,
        30_000,
        (error, response) => (response ? resolve(response) : reject(error)),
      ),
    )
  const sorted = (list: readonly object[]) => list.map((each) => JSON.stringify(each)).sort()
  const responses: unknown[] = []
  for (const entry of entities.flatMap((entity) => operations.map((ops) => ({ entity, ops })))) {
    const { entries } = await ask(apis.alterClientQuotas, { entries: [entry], validateOnly: false })
    responses.push([
      entry,
      entries.map(({ entity, errorCode, errorMessage }) => [sorted(entity), errorCode, errorMessage === null]),
    ])
  }
  // The broker learns of the last change after the controller has responded.
  await new Promise((resolve) => setTimeout(resolve, 1000))
  for (const filter of filters.flatMap((each) => [true, false].map((strict) => ({ components: each, strict })))) {
    const { errorCode, errorMessage, entries } = await ask(apis.describeClientQuotas, filter)
    const found = entries && sorted(entries.map(({ entity, values }) => [sorted(entity), sorted(values)]))
    responses.push([filter, errorCode, errorMessage === null, found])
  }
  // The bytes of a request count even if its topic does not exist.
  const record = { timestamp: 0, key: null, value: new Uint8Array(15_000) }
  const records = encodeBatch({ baseOffset: 0, records: [record] }, own.codecs.crc32c)
  const topicData = [{ partitionData: [{ index: 0, records }] }]
  const { throttleTimeMs } = await ask(apis.produce, { acks: 1, timeoutMs: 1000, topicData })
  peers.close()
  return { responses, throttleTimeMs }
}

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it('quotas are changed, described and enforced alike, and those that Kafka has stored are kept', async () => {
      const home = folder()
      const apache = await startApache(home, afterwards)
      const theirs = await converse(apache.port)
      const ours = await converse((await start(folder())).broker.address.port)
      expect(ours.responses).toEqual(theirs.responses)
      expect(theirs.throttleTimeMs).toBeGreaterThan(5000)
      expect(Math.abs(ours.throttleTimeMs - theirs.throttleTimeMs)).toBeLessThan(10)

      const admin = new Client(world(folder()), { bootstrap: [{ host: '127.0.0.1', port: apache.port }] })
      expect(await admin.setQuotas({ ip: 'localhost' }, { connection_creation_rate: 500 })).toMatchObject({
        kind: 'ok',
      })
      expect(await admin.setQuotas({ user: 'bob' }, { controller_mutation_rate: 2 })).toMatchObject({ kind: 'ok' })
      admin.close()
      await apache.end('SIGTERM')

      const lines: string[] = []
      const listen = { host: '127.0.0.1', port: 0 }
      const broker = await Broker.start(world(dataIn(home)), { listen, onLogLine: (_, line) => lines.push(line) })
      expect(lines.join('\n')).toMatch(/not enforced for host names such as "localhost"/)
      const configs = (...args: readonly string[]) =>
        output(apacheKafka!, ['configs', '--bootstrap-server', `127.0.0.1:${broker.address.port}`, ...args])
      expect(await configs('--describe', '--entity-type', 'ips')).toContain('connection_creation_rate=500')
      await configs(
        '--alter',
        '--user',
        'bob',
        '--delete-config',
        'controller_mutation_rate',
        '--add-config',
        'consumer_byte_rate=7',
      )
      const bob = [part('user', 'bob')]
      expect(
        ['controller_mutation_rate', 'consumer_byte_rate'].map((key) => broker.image.quotas.get(bob, key)),
      ).toEqual([undefined, 7])
      await broker.stop()
    }, 300_000)
  },
)
