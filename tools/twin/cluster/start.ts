/** Starts the cluster of `nodes.ts`, of either implementation. */

import { REGISTERED_FEATURES } from '../../../src/broker/metadata/features.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../../../src/protocol/constants.ts'
import { uuidFromBytes } from '../../../src/protocol/uuid.ts'
import { TwinConnection } from '../../../test/support/protocol/connection.ts'
import { Arm } from '../arm.ts'
import { CLUSTER_ID, portWithPlaceAbove, type RunningBroker } from '../broker.ts'
import { codesOf } from '../error-codes.ts'
import { BROKER_IDS, CONTROLLER_ID, DOWN_BROKER_ID, portOf, settingsOf } from './nodes.ts'

type StartNode = (port: number, settings: Readonly<Record<string, string>>) => Promise<RunningBroker>

/** Returns broker 1, whose `stop` stops all nodes. */
export async function startTwinCluster(startNode: StartNode): Promise<RunningBroker> {
  const port = await portWithPlaceAbove()
  const starts = [CONTROLLER_ID, ...BROKER_IDS].map((id) => startNode(portOf(port, id), settingsOf(port, id)))
  const stop = async (): Promise<void> => {
    const stopNode = (start: Promise<RunningBroker>) =>
      start.then(
        (node) => node.stop(),
        () => undefined,
      )
    // The brokers would wait for a controller that has stopped.
    await Promise.all(starts.slice(1).map(stopNode))
    await stopNode(starts[0]!)
  }
  try {
    const [, first] = await Promise.all(starts)
    const cluster = { ...first!, isInCluster: true, stop } as const
    await prepare(cluster)
    return cluster
  } catch (error) {
    await stop()
    throw error
  }
}

/** Registers the broker that is down, and makes broker 1 the coordinator of all groups and transactions. */
async function prepare(cluster: RunningBroker): Promise<void> {
  const connection = new TwinConnection(cluster.port)
  const arm = new Arm(cluster, connection, { prefix: '', baseMs: 0 })
  const id = uuidFromBytes(new Uint8Array(16).fill(DOWN_BROKER_ID))
  const listener = { name: 'PLAINTEXT', host: '127.0.0.1', port: portOf(cluster.port, DOWN_BROKER_ID) }
  const registration = {
    brokerId: DOWN_BROKER_ID,
    clusterId: CLUSTER_ID,
    incarnationId: id,
    logDirs: [id],
    rack: null,
    listeners: [{ ...listener, securityProtocol: 0 }],
    features: REGISTERED_FEATURES,
  }
  const topics = [OFFSETS_TOPIC, TRANSACTIONS_TOPIC].map((name) => ({
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }],
    configs: [{ name: 'cleanup.policy', value: 'compact' }],
  }))
  const answer = [
    await arm.ask(apis.brokerRegistration, 4, registration, CONTROLLER_ID),
    await arm.send({ api: 'createTopics', version: 4, body: { topics, timeoutMs: 30_000 } }),
  ]
  arm.close()
  connection.close()
  if (codesOf({ answer }).join() !== '0')
    throw new Error(`${cluster.name} refused its setup: ${JSON.stringify(answer)}`)
}
