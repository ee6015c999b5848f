/** Java's KafkaShareConsumer at samsa's broker. Runs where SAMSA_APACHE_KAFKA names a script that runs Apache's programs. */

import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { inTests } from './real-broker.ts'

const { folder, start } = inTests()
const program = fileURLToPath(new URL('programs/ShareConsume.java', import.meta.url))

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
  },
)
