/** Changes the leader of one of the workload's partitions, the cluster's metadata.version, and the registrations of controllers. */

import { apis } from '../../../protocol/apis.ts'
import { METADATA_TOPIC } from '../../../protocol/constants.ts'
import { type Inspection, unknownBroker } from '../inspection.ts'

const timeoutMs = 1000
/** The level of metadata.version from which controllers can be unregistered. */
const UNREGISTRATION_LEVEL = 33

/** Makes another replica the preferred one, and elects it. No records move. */
export async function moveLeader(at: Inspection): Promise<void> {
  const { topic, index, replicas } = at.target(at.workloadTopics)
  if (replicas.length === 0) return
  const partitions = [{ partitionIndex: index, replicas: [...replicas.slice(1), replicas[0]!] }]
  const request = { topics: [{ name: topic, partitions }], timeoutMs, allowReplicationFactorChange: false }
  // Only the newest version can refuse the replicas of a move in progress as a target.
  const { max } = apis.alterPartitionReassignments.versions
  await at.send(apis.alterPartitionReassignments, () => request, at.broker(), { min: max, max })
  await at.send(apis.electLeaders, () => ({ topicPartitions: [{ topic, partitions: [index] }], timeoutMs }))
  await at.send(apis.listPartitionReassignments, () => ({ topics: null }))
}

/** A controller that is running registers again. */
export async function unregisterController(at: Inspection): Promise<void> {
  const { dice } = at
  const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel: dice.mostly(UNREGISTRATION_LEVEL, [30], 6) }]
  // A request for the present level succeeds too.
  for (let count = 1 + dice.below(2); count > 0; count--)
    await at.send(apis.updateFeatures, () => ({ featureUpdates, timeoutMs }))
  const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }]
  const quorum = (await at.send(apis.describeQuorum, () => ({ topics })))?.topics[0]?.partitions[0]
  if (quorum === undefined) return
  const others = quorum.currentVoters.map(({ replicaId }) => replicaId).filter((id) => id !== quorum.leaderId)
  const refused = [quorum.leaderId, unknownBroker]
  const controllerId = dice.pick(others.length === 0 || dice.oneIn(4) ? refused : others)
  await at.send(apis.unregisterController, () => ({ controllerId }))
}
