/**
 * Requests that change the metadata. They take effect only on scratch topics, and on a broker setting without consequences.
 * Any other request is invalid or has `validateOnly` set.
 */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE, METADATA_TOPIC } from '../../protocol/constants.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import {
  type Inspect,
  type Inspection,
  invalidNames,
  scratchNames,
  unknownBroker,
  unknownTopic,
  unknownTopicId,
} from './inspection.ts'

type Config = readonly [name: string, value: string | null]

const validConfigs: readonly Config[] = [
  ['retention.ms', '1000'],
  ['cleanup.policy', 'compact'],
  ['cleanup.policy', 'delete'],
  ['max.message.bytes', '500'],
  ['internal.segment.bytes', '300'],
  ['message.timestamp.before.max.ms', '30000'],
  // These two contradict each other.
  ['min.compaction.lag.ms', '2000'],
  ['max.compaction.lag.ms', '1000'],
]

const invalidConfigs: readonly Config[] = [
  ['no.such.setting', '1'],
  ['retention.ms', 'soon'],
  ['retention.ms', '-2'],
  ['retention.ms', null],
  ['cleanup.policy', 'shred'],
  ['min.cleanable.dirty.ratio', '1.5'],
]

const harmlessBrokerConfig: Config = ['compression.lz4.level', '5']
const otherBrokerConfigs: readonly Config[] = [
  ['log.retention.ms', '5000'],
  ['log.retention.ms', 'soon'],
  ['min.insync.replicas', '2'],
  ['num.partitions', '3'],
  ['no.such.setting', '1'],
]

export const changes: Readonly<Record<string, Inspect>> = {
  CreateTopics: (at) => {
    const validateOnly = at.dice.oneIn(4)
    const topics = at.dice.several(2, () => newTopic(at, validateOnly))
    return at.send(apis.createTopics, () => ({ topics, validateOnly, timeoutMs: timeoutMs(at) }))
  },
  CreatePartitions: (at) => {
    const validateOnly = at.dice.oneIn(3)
    const topics = at.dice.several(2, () => newPartitions(at, validateOnly))
    return at.send(apis.createPartitions, () => ({ topics, validateOnly, timeoutMs: timeoutMs(at) }))
  },
  DeleteTopics: deleteTopics,
  IncrementalAlterConfigs: (at) => {
    const { node, validateOnly, resources } = alterations(at, 'incrementally')
    const operation = () =>
      at.dice.mostly(
        CONFIG_OPERATION.set,
        [CONFIG_OPERATION.delete, CONFIG_OPERATION.delete, CONFIG_OPERATION.append, CONFIG_OPERATION.subtract, 9],
        2,
      )
    const changed = resources.map((one) => ({
      ...one,
      configs: one.configs.map((config) => ({ ...config, configOperation: operation() })),
    }))
    return at.send(apis.incrementalAlterConfigs, () => ({ resources: changed, validateOnly }), node)
  },
  AlterConfigs: (at) => {
    const { node, ...request } = alterations(at, 'entirely')
    return at.send(apis.alterConfigs, () => request, node)
  },
  ElectLeaders: (at) =>
    at.send(apis.electLeaders, (version) => ({
      electionType: version < 1 ? 0 : at.dice.pick([0, 1, 7]),
      topicPartitions: [{ topic: at.topicName(), partitions: [99] }],
      timeoutMs: timeoutMs(at),
    })),
  AlterPartitionReassignments: (at) => {
    const { topic, index, node } = at.target()
    const partitions = [{ partitionIndex: index, replicas: at.dice.pick([[], [unknownBroker], [node, node]]) }]
    return at.send(apis.alterPartitionReassignments, () => ({
      topics: [{ name: topic, partitions }],
      timeoutMs: timeoutMs(at),
    }))
  },
  UpdateFeatures: (at) =>
    at.send(apis.updateFeatures, (version) => {
      const validateOnly = version >= 1 && at.dice.oneIn(2)
      const update = {
        feature: at.dice.pick(['eligible.leader.replicas.version', 'group.version', 'no.such.feature']),
        maxVersionLevel: at.dice.pick(validateOnly ? [0, 1] : [-1, 999]),
        upgradeType: version < 1 ? 1 : at.dice.below(4),
      }
      return { featureUpdates: [update], validateOnly }
    }),
  UnregisterBroker: (at) => at.send(apis.unregisterBroker, () => ({ brokerId: unknownBroker })),
}

/** Asks a broker about a new topic, as a producer does before its first write. */
export function createAutomatically(at: Inspection): Promise<unknown> {
  const topics = [{ name: `scratch-automatic-${at.dice.below(1000)}` }]
  return at.send(apis.metadata, () => ({ topics, allowAutoTopicCreation: true }))
}

function timeoutMs({ dice }: Inspection): number {
  return dice.mostly(1000, [0], 16)
}

function topicConfigs({ dice }: Inspection): { readonly name: string; readonly value: string | null }[] {
  return dice
    .several(2, () => dice.mostly(dice.pick(validConfigs), invalidConfigs, 8))
    .map(([name, value]) => ({ name, value }))
}

/** Replicas for one partition. Valid lists are as long as those of other topics, so that faults are equally covered. */
function replicasOf(at: Inspection): readonly number[] {
  const { dice, cluster } = at
  const ids = cluster.brokers.map(({ nodeId }) => nodeId)
  const first = dice.below(ids.length)
  const factor = cluster.topics[0]?.partitions[0]?.replicaNodes.length ?? ids.length
  const valid = [...ids.slice(first), ...ids.slice(0, first)].slice(0, factor)
  return dice.mostly(valid, [[], [unknownBroker], [ids[0]!, ids[0]!]], 6)
}

function newTopic(at: Inspection, validateOnly: boolean) {
  const { dice } = at
  const others = [
    ...invalidNames,
    'x'.repeat(250),
    METADATA_TOPIC,
    ...(validateOnly ? [at.topicName(), at.topicName()] : []),
  ]
  const topic = {
    name: dice.mostly(dice.pick(scratchNames), others, 6),
    configs: dice.oneIn(3) ? [] : topicConfigs(at),
  }
  if (!dice.oneIn(3)) {
    const numPartitions = dice.mostly(1, [-1, 2, 0, -2, 10_001], 3)
    return { ...topic, numPartitions, replicationFactor: dice.mostly(-1, [0, -2, 99], 6) }
  }
  const indexes = dice.mostly(
    [0],
    [
      [1, 0],
      [1, 0],
      [0, 0],
      [0, 2],
    ],
    2,
  )
  const assignments = indexes.map((partitionIndex, position) => ({
    partitionIndex,
    brokerIds: replicasOf(at).slice(position > 0 && dice.oneIn(6) ? 1 : 0),
  }))
  return { ...topic, assignments, numPartitions: dice.mostly(-1, [1], 10), replicationFactor: dice.mostly(-1, [1], 10) }
}

function newPartitions(at: Inspection, validateOnly: boolean) {
  const { dice } = at
  const name = validateOnly ? at.topicName() : scratchName(at)
  const now = at.cluster.topics.find((topic) => topic.name === name)?.partitions.length ?? 1
  const added = dice.mostly(1, [0, -1, 2, 20_000], 3)
  const listed = dice.mostly(Math.min(Math.max(added, 0), 2), [3], 6)
  const assignments = Array.from({ length: listed }, () => ({ brokerIds: replicasOf(at).slice(dice.oneIn(6) ? 1 : 0) }))
  return { name, count: now + added, assignments: dice.oneIn(2) ? null : assignments }
}

/** Usually one that exists. */
function scratchName(at: Inspection): string {
  const existing = at.scratchTopics.map(({ name }) => name ?? '')
  return at.dice.pick(existing.length === 0 || at.dice.oneIn(6) ? [...scratchNames, unknownTopic] : existing)
}

function deleteTopics(at: Inspection): Promise<unknown> {
  const { dice } = at
  const entry = () => {
    const name = scratchName(at)
    const topicId = at.scratchTopics.find((topic) => topic.name === name)?.topicId ?? unknownTopicId
    const malformed = [
      { name, topicId },
      { name: null, topicId: ZERO_UUID },
    ]
    return dice.mostly(dice.oneIn(2) ? { name, topicId: ZERO_UUID } : { name: null, topicId }, malformed, 8)
  }
  return at.send(apis.deleteTopics, (version) => ({
    topics: version >= 6 ? dice.several(2, entry) : [],
    topicNames: version >= 6 ? [] : dice.several(2, () => scratchName(at)),
    timeoutMs: timeoutMs(at),
  }))
}

/** AlterConfigs removes the settings that it does not list, so it never takes effect on brokers. */
function alterations(at: Inspection, how: 'incrementally' | 'entirely') {
  const { dice } = at
  const node = at.broker()
  const validateOnly = dice.oneIn(3)
  const resource = () => {
    const isOfTopic = !dice.oneIn(3) || (how === 'entirely' && !validateOnly)
    if (isOfTopic) {
      const resourceName = validateOnly ? at.topicName() : scratchName(at)
      return { resourceType: dice.mostly(CONFIG_RESOURCE.topic, [8, 3], 16), resourceName, configs: topicConfigs(at) }
    }
    const [name, value] = validateOnly ? dice.pick(otherBrokerConfigs) : harmlessBrokerConfig
    const resourceName = dice.pick(['', '', String(node), String(node), String(unknownBroker)])
    return { resourceType: CONFIG_RESOURCE.broker, resourceName, configs: [{ name, value }] }
  }
  return { node, validateOnly, resources: dice.several(2, resource) }
}
