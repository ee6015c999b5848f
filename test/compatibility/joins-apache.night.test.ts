/**
 * A broker of ours joins a cluster of Apache Kafka's, formatted as its tool does by default: it registers though the cluster has
 * features that it does not serve, says which they are, and serves a topic that Apache's controller placed on it. Runs where
 * SAMSA_APACHE_KAFKA names a script that runs Apache's: `SCRIPT broker DIR --port P --keep`, `SCRIPT topics ARGUMENTS`.
 */

import { describe, expect, it } from 'vitest'
import { Broker } from '../../src/broker/broker.ts'
import { formatDirectory } from '../../src/broker/format.ts'
import { Client } from '../../src/client/client.ts'
import { apacheKafka } from '../support/processes/commands.ts'
import { startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'
import { contentOf } from './topic-content.ts'

const { folder, world, afterwards } = inTests()

/** The one that the script formats for. */
const CLUSTER = 'MkU3OEVBNTcwNTJENDM2Qg'
const ID = 10

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it('this broker registers with Apache’s controller and leads a partition', async () => {
      const apache = await startApache(folder(), afterwards)
      const life = world('memory')
      await formatDirectory(life, { nodeId: ID, clusterId: CLUSTER })
      const lines: string[] = []
      const broker = await Broker.start(life, {
        listen: { host: '127.0.0.1', port: 0 },
        settings: {
          'process.roles': 'broker',
          'node.id': String(ID),
          'controller.quorum.voters': `1@127.0.0.1:${apache.port + 1000}`,
        },
        onLogLine: (_level, message) => lines.push(message),
      })
      expect(lines).toContainEqual(expect.stringMatching(/does not implement.*: .*streams\.version=1/))

      await apache.tool('topics', '--create', '--topic', 'orders', '--replica-assignment', String(ID))
      const client = new Client(life, { bootstrap: [{ host: '127.0.0.1', port: apache.port }], clientId: 'joins' })
      const producer = client.producer()
      const value = new TextEncoder().encode('first')
      expect(await producer.send({ topic: 'orders', value })).toMatchObject({ kind: 'acknowledged' })
      producer.close()
      expect(await contentOf(client, 'orders', 1)).toHaveLength(1)
      expect(await apache.tool('topics', '--describe', '--topic', 'orders')).toMatch(/Leader: 10/)
      client.close()
      await broker.stop()
      await apache.end('SIGTERM')
    }, 120_000)
  },
)
