/**
 * Committed offsets pass from this broker to Apache Kafka's and back with the data directory, and Apache's `dump-log` reads
 * their records. Runs where SAMSA_APACHE_KAFKA names a script that runs them.
 */

import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { type Api, apis } from '../../src/protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../../src/protocol/schema.ts'
import { Peers } from '../../src/wire/peers.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests, type Running } from './real-broker.ts'

const { folder, world, start, afterwards } = inTests()

/** Java's hash of `billing` is in this one of 50 partitions. */
const PARTITION = 9
const TIMEOUT_MS = 300_000

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it(
      'committed offsets pass from samsa to Apache’s broker, and from there to samsa',
      async () => {
        const home = folder()
        const data = dataIn(home)
        const first = await start(data)
        await first.client.createTopics([{ name: 'orders', numPartitions: 2 }])
        for (let sent = 0; sent < 10; sent++) {
          const outcome = await first.client
            .producer({ lingerMs: 0 })
            .send({ topic: 'orders', partition: 1, value: null })
          expect(outcome.kind).toBe('acknowledged')
        }
        await coordinated(first)
        const { topicId } = await topicOf(first)
        const partitions = [{ partitionIndex: 1, committedOffset: 7, committedMetadata: 'a note' }]
        const committed = await ask(first, apis.offsetCommit, {
          groupId: 'billing',
          memberId: '',
          topics: [{ topicId, partitions }],
        })
        expect(committed.topics[0]!.partitions[0]!.errorCode).toBe(0)
        await first.stop()

        const log = join(data, `__consumer_offsets-${PARTITION}/00000000000000000000.log`)
        const dumped = await output(apacheKafka!, ['dump-log', '--offsets-decoder', '--files', log])
        expect(dumped).toContain('"group":"billing","topic":"orders","partition":1')
        expect(dumped).toContain('"offset":7')

        const apache = await startApache(home, afterwards)
        const described = await apache.tool('consumer-groups', '--describe', '--group', 'billing')
        expect(described).toMatch(/billing\s+orders\s+1\s+7\s+10\s+3/)
        const to = ['--reset-offsets', '--group', 'billing', '--topic', 'orders:1', '--to-offset', '4', '--execute']
        await apache.tool('consumer-groups', ...to)
        await apache.end('SIGTERM')

        const again = await start(data)
        await coordinated(again)
        const groups = [{ groupId: 'billing', topics: null }]
        const fetched = await ask(again, apis.offsetFetch, { groups })
        expect(fetched.groups[0]!.topics[0]!.partitions).toMatchObject([{ partitionIndex: 1, committedOffset: 4 }])
        await again.stop()
      },
      TIMEOUT_MS,
    )
  },
)

function ask<Request extends Message, Response extends Message>(
  { broker }: Running,
  api: Api<Request, Response>,
  body: Encodable<Request>,
): Promise<Decoded<Response>> {
  const peers = new Peers({ world: world(folder()), clientId: 'compatibility', setupTimeoutMs: 5000 })
  return new Promise((resolve, reject) => {
    peers.request(
      broker.address,
      api,
      () => body,
      30_000,
      (error, response) => {
        peers.close()
        if (response === undefined) reject(error)
        else resolve(response)
      },
    )
  })
}

/** Asks until the group has a coordinator that has loaded it. */
async function coordinated(running: Running): Promise<void> {
  for (;;) {
    const { coordinators } = await ask(running, apis.findCoordinator, { coordinatorKeys: ['billing'] })
    const { groups } = await ask(running, apis.offsetFetch, { groups: [{ groupId: 'billing', topics: null }] })
    if (coordinators[0]!.errorCode === 0 && groups[0]!.errorCode === 0) return
  }
}

async function topicOf(running: Running) {
  const { topics } = await ask(running, apis.metadata, { topics: [{ name: 'orders' }] })
  return topics[0]!
}
