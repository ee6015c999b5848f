/** kafkajs over its quota gets that quota, while another client is served at once. Skipped where kafkajs is not installed. */

import { expect, it } from 'vitest'
import { INSTALL, kafkaJs } from '../support/processes/npm-clients.ts'
import { inTests } from './real-broker.ts'

const { folder, start } = inTests()
const QUOTA = 50_000
const value = Buffer.alloc(10_000)
const REQUESTS = 100

it.skipIf(kafkaJs === undefined)(
  `kafkajs produces within a tenth of its quota (${INSTALL})`,
  async () => {
    const { client, address } = await start(folder(), { 'quota.window.num': '2' })
    await client.createTopics([{ name: 'orders' }])
    await client.setQuotas({ clientId: 'greedy' }, { producer_byte_rate: QUOTA })
    const secondsOf = async (clientId: string): Promise<number> => {
      const producer = new kafkaJs!.Kafka({ clientId, brokers: [address], logLevel: 0 }).producer({})
      await producer.connect()
      const startMs = performance.now()
      for (let sent = 0; sent < REQUESTS; sent++)
        await producer.send({ topic: 'orders', messages: [{ key: null, value }] })
      const seconds = (performance.now() - startMs) / 1000
      await producer.disconnect()
      return seconds
    }
    const [greedy, other] = await Promise.all([secondsOf('greedy'), secondsOf('other')])
    expect(Math.abs((REQUESTS * value.length) / greedy / QUOTA - 1)).toBeLessThan(0.1)
    expect(other).toBeLessThan(greedy / 4)
  },
  60_000,
)
