import { expect, it } from 'vitest'
import { RECORDING, SHARE_SETTINGS, scenarioNames, transcriptOf } from '../../../tools/twin/shares/scenarios.ts'
import { Requester } from '../../../tools/twin/states/requester.ts'
import { apacheKafka } from '../../support/processes/commands.ts'
import { startApache } from '../apache-broker.ts'
import { inTests } from '../real-broker.ts'

const { folder, world, afterwards } = inTests()

it.skipIf(apacheKafka === undefined)(
  'the share groups of Apache Kafka respond as recorded (SAMSA_APACHE_KAFKA)',
  async () => {
    const { port } = await startApache(folder(), afterwards, SHARE_SETTINGS)
    const broker = new Requester(world(folder()), { host: '127.0.0.1', port })
    const paragraphs: string[] = []
    for (const name of scenarioNames)
      paragraphs.push([`# ${name}`, ...(await transcriptOf(broker, name)), ''].join('\n'))
    await expect(paragraphs.join('\n')).toMatchFileSnapshot(RECORDING)
  },
)
