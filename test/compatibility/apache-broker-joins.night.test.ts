/**
 * A broker of Apache Kafka joins a cluster whose controllers are ours: it registers, is unfenced, is in Metadata, serves a
 * topic that was placed on it, and is let go when it stops. Skipped where kcat is not installed, or SAMSA_APACHE_KAFKA names
 * no script that runs Apache's tools (`SCRIPT storage format ARGUMENTS`, `SCRIPT run CLASS ARGUMENTS`).
 */

import { describe, expect, it } from 'vitest'
import { apacheKafka, ended, isInstalled, output } from '../support/processes/commands.ts'
import { apacheBrokersInTests, whenListed } from './apache-member.ts'
import { nodesInTests } from './samsa-nodes.ts'

const start = nodesInTests()
const startApache = apacheBrokersInTests()
const ID = 10

describe.skipIf(apacheKafka === undefined || !isInstalled('kcat'))(
  'with Apache Kafka and kcat (set SAMSA_APACHE_KAFKA to the script that runs Apache’s)',
  () => {
    it('Apache’s broker registers, is unfenced, serves a topic, and is allowed to shut down', async () => {
      const { addresses, voters } = await start()
      const { process: broker, port, said } = await startApache(ID, voters)
      const inMetadata = `broker ${ID} at 127.0.0.1:${port}`
      await whenListed(addresses[0]!, (listed) => listed.includes(inMetadata), said)
      for (const address of addresses) expect(await output('kcat', ['-b', address, '-L'])).toContain(inMetadata)

      const create = ['--create', '--topic', 'orders', '--replica-assignment', String(ID)]
      await output(apacheKafka!, ['topics', '--bootstrap-server', addresses[1]!, ...create])
      await whenListed(addresses[0]!, (listed) => listed.includes(`partition 0, leader ${ID},`), said)
      const sent = Array.from({ length: 100 }, (_, index) => `record ${index}`)
      await output('kcat', ['-b', addresses[0]!, '-P', '-t', 'orders'], { input: `${sent.join('\n')}\n` })
      const consumed = await output('kcat', ['-b', addresses[2]!, '-C', '-t', 'orders', '-e', '-q'])
      expect(consumed.trimEnd().split('\n')).toEqual(sent)

      await ended(broker, 'SIGTERM')
      expect(said()).toContain('The controller has asked us to exit controlled shutdown')
      expect(said()).not.toMatch(/ (ERROR|FATAL) /)
      await whenListed(addresses[0]!, (listed) => !listed.includes(inMetadata), said)
      expect(await output('kcat', ['-b', addresses[0]!, '-L', '-t', 'orders'])).toContain('partition 0, leader -1')
    })
  },
)
