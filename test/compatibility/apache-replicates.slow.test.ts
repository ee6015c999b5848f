/**
 * Replicas of one partition on brokers of both kinds: Apache's copies from ours and leads after it, and ours copies from
 * Apache's. Skipped where kcat is not installed, or SAMSA_APACHE_KAFKA names no script that runs Apache's tools.
 */

import { describe, expect, it } from 'vitest'
import { apacheKafka, isInstalled, output } from '../support/processes/commands.ts'
import { apacheBrokersInTests, whenListed } from './apache-member.ts'
import { nodesInTests } from './samsa-nodes.ts'

const start = nodesInTests()
const startApache = apacheBrokersInTests()
const APACHE = 10

const numbers = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => `${from + index}`)

describe.skipIf(apacheKafka === undefined || !isInstalled('kcat'))(
  'with Apache Kafka and kcat (set SAMSA_APACHE_KAFKA to the script that runs Apache’s)',
  () => {
    it('a partition is copied from a broker of either kind to one of the other, and led by each in turn', async () => {
      const { addresses, voters, stop } = await start()
      const { port, said } = await startApache(APACHE, voters)
      const seenAt = addresses[2]!
      await whenListed(seenAt, (listed) => listed.includes(`broker ${APACHE} at 127.0.0.1:${port}`), said)
      const create = ['--create', '--topic', 'orders', '--replica-assignment', `1:${APACHE}:2`]
      await output(apacheKafka!, ['topics', '--bootstrap-server', seenAt, ...create])
      const produce = async (from: number, to: number): Promise<void> => {
        const send = ['-b', seenAt, '-P', '-t', 'orders', '-X', 'acks=all', '-X', 'enable.idempotence=true']
        await output('kcat', send, { input: `${numbers(from, to).join('\n')}\n` })
      }
      await produce(0, 1000)
      await whenListed(seenAt, (listed) => listed.includes(`leader 1, replicas: 1,${APACHE},2, isrs: `), said)

      await stop(1)
      await whenListed(seenAt, (listed) => listed.includes(`partition 0, leader ${APACHE},`), said)
      await produce(1000, 2000)
      const consumed = await output('kcat', ['-b', seenAt, '-C', '-t', 'orders', '-e', '-q'])
      expect(consumed.trimEnd().split('\n')).toEqual(numbers(0, 2000))
      expect(said()).not.toMatch(/ (ERROR|FATAL) /)

      await output(apacheKafka!, ['topics', '--bootstrap-server', seenAt, '--describe', '--topic', 'orders']).then(
        (described) => expect(described).toMatch(new RegExp(`Isr: (${APACHE},2|2,${APACHE})`)),
      )
    })
  },
)
