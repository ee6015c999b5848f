import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { BrokerCluster } from '../../../src/properties/fixtures/broker-cluster.ts'
import { expectedFor } from '../../../tools/twin/shares/differences.ts'
import { RECORDING, SHARE_SETTINGS, scenarioNames, transcriptOf } from '../../../tools/twin/shares/scenarios.ts'
import { Requester } from '../../../tools/twin/states/requester.ts'

const recorded = readFileSync(RECORDING, 'utf8').split(/\r?\n/)

it.each(scenarioNames)('share groups respond like those of Apache Kafka: %s', async (name) => {
  const cluster = await BrokerCluster.start({ brokers: 1, settings: SHARE_SETTINGS })
  const broker = new Requester(cluster.clientWorld, { host: 'node-1', port: 9092 })
  const start = recorded.indexOf(`# ${name}`) + 1
  const expected = recorded.slice(start, recorded.indexOf('', start)).map(expectedFor)
  expect(await cluster.run(transcriptOf(broker, name))).toEqual(expected)
})
