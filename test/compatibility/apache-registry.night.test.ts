/** The registry's election and fencing rest on the broker. Runs where SAMSA_APACHE_KAFKA names a script that runs Apache Kafka. */

import { expect, test } from 'vitest'
import { apacheKafka } from '../support/processes/commands.ts'
import { expectLateWriteToBeRejected } from '../support/registry/fencing.ts'
import { registration, startInstance } from '../support/registry/instance.ts'
import { startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const tests = inTests()

test('Apache Kafka elects a registry’s writer and rejects a replaced one', async ({ skip }) => {
  skip(apacheKafka === undefined, 'set SAMSA_APACHE_KAFKA to the script that runs Apache Kafka')
  const apache = await startApache(tests.folder(), tests.afterwards)
  const brokers = { bootstrap: [apache.address] }
  await expectLateWriteToBeRejected(brokers)
  const writer = await startInstance(brokers)
  const other = await startInstance(brokers)
  expect(await other.ask('POST', 'subjects/c/versions', registration('long'))).toEqual({ id: 3 })
  await writer.registry.close()
  expect(await other.ask('POST', 'subjects/d/versions', registration('bytes'))).toEqual({ id: 4 })
  await other.registry.close()
})
