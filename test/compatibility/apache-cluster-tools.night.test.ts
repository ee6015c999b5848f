/**
 * Apache Kafka's tools for clusters, against three brokers with replicated partitions. Skipped where SAMSA_APACHE_KAFKA names no
 * script that runs them (`SCRIPT TOOL ARGUMENTS`).
 */

import { describe, expect, it } from 'vitest'
import { apacheKafka, ended, output, started } from '../support/processes/commands.ts'
import { nodesInTests } from './samsa-nodes.ts'

const start = nodesInTests()
const TOPIC = 'orders'

describe.skipIf(apacheKafka === undefined)(
  'Apache’s tools (set SAMSA_APACHE_KAFKA to the script that runs them)',
  () => {
    it('produce, compare replicas, elect leaders and change settings in a cluster', async () => {
      const { addresses, stop } = await start()
      const [, survivor] = addresses
      const tool = (name: string, ...args: readonly string[]): Promise<string> =>
        output(apacheKafka!, [name, '--bootstrap-server', survivor!, ...args])
      await tool('topics', '--create', '--topic', TOPIC, '--replica-assignment', '1:2:3,2:3:1,3:1:2')
      await tool('configs', '--alter', '--topic', TOPIC, '--add-config', 'min.insync.replicas=2')

      const sent = await tool('verifiable-producer', '--topic', TOPIC, '--max-messages', '2000', '--acks', '-1')
      expect(sent).toContain('"sent":2000,"acked":2000')

      const compare = ['--broker-list', addresses.join(','), '--topics-include', TOPIC, '--report-interval-ms', '500']
      const verification = await started(apacheKafka!, ['replica-verification', ...compare], /max lag is 0 .* among 3/)
      await ended(verification, 'SIGKILL')

      await stop(1)
      const described = (): Promise<string> => tool('topics', '--describe', '--topic', TOPIC)
      expect(await described()).toMatch(/Partition: 0\s+Leader: 2\s+Replicas: 1,2,3\s+Isr: 2,3/)
      const elected = await output(apacheKafka!, [
        ...['leader-election', '--bootstrap-server', survivor!, '--election-type', 'preferred'],
        ...['--topic', TOPIC, '--partition', '1'],
      ])
      expect(elected).toMatch(/Successfully completed|Valid replica already elected/)
    })
  },
)
