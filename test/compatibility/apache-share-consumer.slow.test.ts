/** Java's KafkaShareConsumer and Kafka's tools for share groups at samsa's broker. Needs SAMSA_APACHE_KAFKA. */

import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, start, afterwards } = inTests()
const program = fileURLToPath(new URL('programs/ShareConsume.java', import.meta.url))
const tools = fileURLToPath(new URL('programs/ShareTools.java', import.meta.url))

/** What the tools print, without addresses, member ids, padding and stack traces. */
async function toolsAt(address: string): Promise<string> {
  const printed = await output(apacheKafka!, ['run', tools, address], { timeoutMs: 240_000 })
  return printed
    .replaceAll(address, 'ADDRESS')
    .replace(/\S+(?= +\/127)/g, 'MEMBER')
    .replace(/^\t.*\n/gm, '')
    .replace(/ +/g, ' ')
}

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it('share consumers get each record once at their defaults, and can reject, release and renew', async () => {
      const running = await start(folder())
      const printed = await output(apacheKafka!, ['run', program, running.address])
      expect(printed).toContain('bulk 20000 20000')
      expect(printed).toContain(
        'jobs ACCEPT#1 REJECT#1 RELEASE#1 RELEASE#2 RELEASE#3 RELEASE#4 RELEASE#5 RENEW#1 RENEW#1',
      )
      await running.stop()
    }, 300_000)

    it('the console share consumer and the share groups tool print the same as at Apache’s broker', async () => {
      const settings = {
        'offsets.topic.num.partitions': '1',
        'share.coordinator.state.topic.num.partitions': '1',
        'group.share.min.heartbeat.interval.ms': '200',
        'group.share.heartbeat.interval.ms': '200',
      }
      const [samsa, apache] = await Promise.all([
        start(folder(), settings),
        startApache(folder(), afterwards, settings),
      ])
      const [ours, theirs] = await Promise.all([toolsAt(samsa.address), toolsAt(apache.address)])
      // samsa has its own error messages.
      const expected = theirs
        .replaceAll('The group is not empty.', 'the group has members')
        .replaceAll(
          'This server does not host this topic-partition.',
          'the broker does not know this topic or partition',
        )
      expect(ours).toBe(expected)
      expect(ours).toContain('Delivery:2\tjob-3')
      expect(ours).toContain("Deletion of requested share groups ('work') was successful")
      await samsa.stop()
    }, 600_000)
  },
)
