/**
 * The topic that holds the schemas: one partition, because the registry depends on the order of all records, and compacted,
 * because schemas must not expire.
 */

import type { Client } from '../../../client/client.ts'
import type { Failure, Outcome } from '../../../client/outcomes.ts'

/** As many replicas as the cluster has room for, up to three. */
const REPLICAS = [3, 2, 1]

/** Creates the topic if it is missing; fails if an existing one is unsuitable. */
export async function prepareTopic(client: Client, topic: string): Promise<Outcome<undefined>> {
  const described = await client.describeTopics([topic])
  if (described.kind === 'failed') {
    return described.error === 'UNKNOWN_TOPIC_OR_PARTITION' ? createTopic(client, topic) : described
  }
  const partitions = described.value[0]?.partitions.length
  if (partitions !== 1) return unusable(topic, `it has ${partitions} partitions, and schemas need one, for their order`)
  const configs = await client.describeTopicConfigs([topic])
  if (configs.kind === 'failed') return configs
  const policy = configs.value[0]?.configs.get('cleanup.policy')
  if (policy === 'compact') return { kind: 'ok', value: undefined }
  return unusable(topic, `its cleanup.policy is ${policy}, which deletes schemas; set it to compact`)
}

async function createTopic(client: Client, name: string): Promise<Outcome<undefined>> {
  for (const replicationFactor of REPLICAS) {
    const configs = {
      'cleanup.policy': 'compact',
      // A lost record would free its id for another schema.
      'min.insync.replicas': replicationFactor === 3 ? '2' : '1',
      'unclean.leader.election.enable': 'false',
    }
    const [outcome] = await client.createTopics([{ name, numPartitions: 1, replicationFactor, configs }])
    if (outcome?.kind === 'created' || outcome?.error === 'TOPIC_ALREADY_EXISTS') break
    if (outcome?.error !== 'INVALID_REPLICATION_FACTOR' || replicationFactor === 1) return outcome!
  }
  return { kind: 'ok', value: undefined }
}

function unusable(topic: string, reason: string): Failure {
  const message = `the topic ${topic} cannot hold schemas: ${reason}`
  return { kind: 'failed', certainty: 'definite', error: 'INVALID_CONFIG', message }
}
