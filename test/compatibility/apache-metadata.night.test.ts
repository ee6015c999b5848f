/**
 * A directory that Apache Kafka formatted as it does by default, and whose metadata says more than this broker serves (features,
 * access rules, SCRAM credentials, quotas), is served and loses none of it: back at Apache's broker, everything is there. Runs where SAMSA_APACHE_KAFKA names a script that runs
 * Apache's: `SCRIPT broker DIR --port P --keep --set KEY=VALUE`, `SCRIPT acls|configs|features ARGUMENTS`.
 */

import { describe, expect, it } from 'vitest'
import { apacheKafka } from '../support/processes/commands.ts'
import { type ApacheBroker, dataIn, startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, start, afterwards } = inTests()

const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it('features, access rules, credentials and quotas that Apache wrote are kept while this broker serves the directory', async () => {
      const home = folder()
      const before = await startApache(home, afterwards, AUTHORIZER)
      await before.tool('acls', '--add', '--allow-principal', 'User:alice', '--operation', 'Read', '--topic', 'orders')
      const alice = ['--entity-type', 'users', '--entity-name', 'alice']
      await before.tool('configs', '--alter', ...alice, '--add-config', 'SCRAM-SHA-256=[password=secret]')
      await before.tool('configs', '--alter', ...alice, '--add-config', 'producer_byte_rate=1024')
      const said = await beyond(before)
      expect(said).toMatch(/principal=User:alice/)
      expect(said).toMatch(/producer_byte_rate=1024/)
      expect(said).toMatch(/SCRAM-SHA-256=iterations=4096/)
      expect(said).toMatch(/transaction\.version.*FinalizedVersionLevel: 2/)
      await before.end('SIGTERM')

      const running = await start(dataIn(home))
      expect(await running.client.createTopics([{ name: 'orders', numPartitions: 1 }])).toMatchObject([
        { kind: 'created' },
      ])
      await running.stop()

      const after = await startApache(home, afterwards, AUTHORIZER)
      expect(await after.tool('topics', '--list')).toContain('orders')
      expect(await beyond(after)).toBe(said)
      await after.end('SIGTERM')
    }, 300_000)
  },
)

/** What this broker does not serve. */
async function beyond(broker: ApacheBroker): Promise<string> {
  const rules = await broker.tool('acls', '--list')
  const users = await broker.tool('configs', '--describe', '--entity-type', 'users')
  const features = await broker.tool('features', 'describe')
  // How far the log was when it was asked is no part of it.
  return rules + users + features.replaceAll(/Epoch: \d+/g, '')
}
