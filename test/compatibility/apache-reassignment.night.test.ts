/**
 * Apache Kafka's tools move partitions between three real brokers, under their records, and give them back to their preferred
 * leaders. Runs where SAMSA_APACHE_KAFKA names a script that runs Apache's tools: `SCRIPT reassign-partitions ARGUMENTS`.
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { inTests } from './real-broker.ts'
import { nodesInTests } from './samsa-nodes.ts'
import { contentOf } from './topic-content.ts'

const start = nodesInTests()
const { folder, world } = inTests()
const RECORDS = 200

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka’s tools (set SAMSA_APACHE_KAFKA to the script that runs them)',
  () => {
    it('a partition is moved to other brokers with its records, and led by the preferred one', async () => {
      const { addresses } = await start()
      const tool = (name: string, ...args: readonly string[]): Promise<string> =>
        output(apacheKafka!, [name, '--bootstrap-server', addresses[0]!, ...args])
      await tool('topics', '--create', '--topic', 'orders', '--replica-assignment', '1:2')
      const [host, port] = addresses[1]!.split(':') as [string, string]
      const client = new Client(world('memory'), { bootstrap: [{ host, port: Number(port) }], clientId: 'moves' })
      await write(client)

      const file = join(folder(), 'moves.json')
      writeFileSync(
        file,
        JSON.stringify({ version: 1, partitions: [{ topic: 'orders', partition: 0, replicas: [3, 1] }] }),
      )
      const moves = ['--reassignment-json-file', file]
      expect(await tool('reassign-partitions', ...moves, '--execute')).toContain('Successfully started partition')
      await whenSaid(() => tool('reassign-partitions', ...moves, '--verify'), /orders-0 is completed/)
      expect(await tool('reassign-partitions', '--list')).toContain('No partition reassignments found.')
      const described = await tool('topics', '--describe', '--topic', 'orders')
      expect(described).toMatch(/Leader: 1\s+Replicas: 3,1\s+Isr: [13],[13]/)

      const orders = ['--topic', 'orders', '--partition', '0']
      expect(await tool('leader-election', '--election-type', 'preferred', ...orders)).toContain(
        'Successfully completed',
      )
      expect(await tool('topics', '--describe', '--topic', 'orders')).toMatch(/Leader: 3/)
      await write(client)
      expect(await contentOf(client, 'orders')).toHaveLength(2 * RECORDS)
      client.close()
    }, 300_000)
  },
)

async function write(client: Client): Promise<void> {
  const producer = client.producer({ lingerMs: 5 })
  const value = new Uint8Array(1000)
  const sends = Array.from({ length: RECORDS }, () => producer.send({ topic: 'orders', value }))
  for (const outcome of await Promise.all(sends)) expect(outcome.kind).toBe('acknowledged')
  producer.close()
}

/** Asks until the answer is as it should be. @throws with the last answer after a minute. */
async function whenSaid(ask: () => Promise<string>, expected: RegExp): Promise<void> {
  const until = Date.now() + 60_000
  let said = ''
  while (Date.now() < until) {
    said = await ask()
    if (expected.test(said)) return
    await pause(200)
  }
  throw new Error(`never said ${expected}:\n${said}`)
}
