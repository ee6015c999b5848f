/**
 * samsa's producer at Apache Kafka's broker: missing topics, and batches that are too large for theirs. Runs where
 * SAMSA_APACHE_KAFKA names a script that runs Apache's.
 */

import { describe, expect, it } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { apacheKafka } from '../support/processes/commands.ts'
import { startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, world, afterwards } = inTests()
const TIMEOUT_MS = 300_000

async function clientOf(createsTopics: boolean): Promise<Client> {
  const settings = { 'auto.create.topics.enable': String(createsTopics) }
  const { port } = await startApache(folder(), afterwards, settings)
  return new Client(world(folder()), { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'producer' })
}

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it(
      'a missing topic is created, and small records are stored even if their batch was too large',
      async () => {
        const client = await clientOf(true)
        expect(await client.producer().send({ topic: 'new', value: 'first' })).toMatchObject({ offset: 0 })
        const configs = { 'max.message.bytes': '1000' }
        await client.createTopics([{ name: 'narrow', numPartitions: 1, configs }])
        const producer = client.producer({ lingerMs: 20 })
        const sizes = Array.from({ length: 100 }, (_, index) => (index === 50 ? 2000 : 30))
        const sends = sizes.map((size) => producer.send({ topic: 'narrow', value: 'x'.repeat(size) }))
        const offsets = (await Promise.all(sends)).map((sent) => (sent.kind === 'failed' ? sent.error : sent.offset))
        const offsetOf = (index: number) => (index < 50 ? index : index - 1)
        expect(offsets).toEqual(sizes.map((_, index) => (index === 50 ? 'MESSAGE_TOO_LARGE' : offsetOf(index))))
        client.close()
      },
      TIMEOUT_MS,
    )

    it(
      'if topics are not created automatically, a record for a missing one fails at once',
      async () => {
        const client = await clientOf(false)
        const beganMs = performance.now()
        const outcome = await client.producer().send({ topic: 'new', value: 'first' })
        expect(outcome).toMatchObject({ certainty: 'definite', error: 'UNKNOWN_TOPIC_OR_PARTITION' })
        expect(outcome).toMatchObject({ message: expect.stringContaining('(auto.create.topics.enable=false)') })
        // On a busy machine; without an answer it would be a minute.
        expect(performance.now() - beganMs).toBeLessThan(30_000)
        client.close()
      },
      TIMEOUT_MS,
    )
  },
)
