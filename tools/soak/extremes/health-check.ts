/** Checks that a cluster still serves ordinary clients. */

import { type Api, apis } from '../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../src/protocol/constants.ts'
import { decodeResponse } from '../../../src/protocol/headers.ts'
import type { Body } from './encode.ts'
import { ExtremeValues } from './extreme-values.ts'
import { FrameClient } from './frame-client.ts'
import { recordBatch } from './record-batches.ts'
import { frameOf } from './request-generator.ts'
import type { Scenario } from './scenario.ts'
import { hasError } from './tally.ts'
import { addressOf, type ListenerKind } from './test-cluster.ts'

const ATTEMPTS = 60
const DELETE = 1

/** Creates the topics for groups and transactions, so that requests reach a coordinator from the start. */
export async function createInternalTopics(scenario: Scenario): Promise<void> {
  for (const keyType of [0, 1]) {
    await expectSuccess(scenario, [1], 'broker', [apis.findCoordinator, { keyType, coordinatorKeys: ['any'] }])
  }
}

/** A request may have limited the connections to a broker, so that the following requests would reach no handler. */
export async function liftConnectionLimits(scenario: Scenario): Promise<void> {
  const { cluster, image } = scenario
  for (const resourceName of ['', ...cluster.ids.map(String)]) {
    const names = [...image.settings(CONFIG_RESOURCE.broker, resourceName).keys()]
    const configs = names
      .filter((name) => name.includes('max.connection'))
      .map((name) => ({ name, configOperation: DELETE }))
    if (configs.length === 0) continue
    const resources = [{ resourceType: CONFIG_RESOURCE.broker, resourceName, configs }]
    await expectSuccess(scenario, cluster.ids, 'controller', [apis.incrementalAlterConfigs, { resources }])
  }
}

/** A request may have set a quota for all users, which mutes a connection for as long as its bytes take at that rate. */
export async function liftQuotas(scenario: Scenario): Promise<void> {
  const entries = Array.from(scenario.image.quotas.values(), ({ entity, values }) => ({
    entity,
    ops: Array.from(values.keys(), (key) => ({ key, remove: true })),
  }))
  if (entries.length === 0) return
  await expectSuccess(scenario, scenario.cluster.ids, 'controller', [apis.alterClientQuotas, { entries }])
}

/** Removes the broker configs that requests have set, then uses a new topic on each node. @throws if that fails. */
export async function expectService(scenario: Scenario): Promise<void> {
  const { cluster, dice } = scenario
  const resources = ['', ...cluster.ids.map(String)].map((resourceName) => {
    const configs = resourceName === '' ? [{ name: 'min.insync.replicas', value: '1' }] : []
    return { resourceType: CONFIG_RESOURCE.broker, resourceName, configs }
  })
  await expectSuccess(scenario, cluster.ids, 'controller', [apis.alterConfigs, { resources }])
  for (const id of cluster.ids) {
    const name = `health-${id}`
    const assignments = [{ partitionIndex: 0, brokerIds: [id] }]
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments }
    const batch = { count: 1, timestamp: scenario.wallMs, producerId: -1, producerEpoch: -1, baseSequence: -1 }
    const partitionData = [{ index: 0, records: recordBatch(new ExtremeValues(dice, 0), batch) }]
    const requests: [Api, Body][] = [
      [apis.createTopics, { topics: [topic], timeoutMs: 30_000 }],
      [apis.produce, { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }] }],
      [apis.fetch, { topics: [{ topic: name, partitions: [{ partitionMaxBytes: 1000 }] }] }],
      [apis.listGroups, {}],
    ]
    for (const request of requests) await expectSuccess(scenario, [id], 'broker', request)
  }
}

async function expectSuccess(
  { cluster, dice }: Scenario,
  nodes: readonly number[],
  listener: ListenerKind,
  [api, body]: readonly [Api, Body],
): Promise<void> {
  const client = new FrameClient(cluster.clientWorld.network)
  // Later versions name topics by id.
  const version = Math.min(api.versions.max, 12)
  let response: unknown
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    response = undefined
    const frame = frameOf(api, version, body, new ExtremeValues(dice, 0))
    client.send(addressOf(nodes[attempt % nodes.length]!, listener), frame, (received) => {
      response = received === undefined ? 'closed' : decodeResponse(api, version, received).body
    })
    await cluster.runUntil(`${api.name} is answered`, 100_000, () => response !== undefined)
    if (response !== 'closed' && !hasError(response)) return
    await cluster.pass(50 * attempt)
  }
  throw new Error(`an ordinary ${api.name} request to node ${nodes} keeps failing: ${JSON.stringify(response)}`)
}
