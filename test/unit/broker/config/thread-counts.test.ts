import { expect, test } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../../../src/protocol/constants.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'

test.each([
  ['a broker', '1'],
  ['the cluster', ''],
])('a change or a deletion may at most halve or double the threads of %s', async (_, resourceName) => {
  const cluster = await BrokerCluster.start({ brokers: 1 })
  const isAccepted = async (value: string | null): Promise<boolean> => {
    const configOperation = value === null ? CONFIG_OPERATION.delete : CONFIG_OPERATION.set
    const configs = [{ name: 'num.io.threads', configOperation, value }]
    const resources = [{ resourceType: CONFIG_RESOURCE.broker, resourceName, configs }]
    const { responses } = await cluster.ask(1, apis.incrementalAlterConfigs, { resources, validateOnly: false })
    return responses[0]!.errorCode === errorCode.NONE
  }
  const accepted: boolean[] = []
  for (const value of ['17', '3', '16', '32', null, '16', null]) accepted.push(await isAccepted(value))
  expect(accepted).toEqual([false, false, true, true, false, true, true])
})
