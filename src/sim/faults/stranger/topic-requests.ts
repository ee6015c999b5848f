/** Requests about topics and partitions that the active controller must refuse. Source: Kafka's `ReplicationControlManager`. */

import { apis } from '../../../protocol/apis.ts'
import { ELECTION_TYPE, METADATA_TOPIC } from '../../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { adminRequest, partitionRequest } from './admin-request.ts'
import { type LedPartition, UNKNOWN_ID, UNKNOWN_NODE, UNKNOWN_PARTITION } from './invalid-request.ts'

const { INVALID_CONFIG, INVALID_PARTITIONS, INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR } = errorCode
const { INVALID_REQUEST, INVALID_TOPIC_EXCEPTION, REQUEST_TIMED_OUT, UNKNOWN_TOPIC_OR_PARTITION } = errorCode

const UNKNOWN_TOPIC = 'stranger'
const timeoutMs = 1000
const newTopic = { name: UNKNOWN_TOPIC, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }

function creation(expected: ErrorCode, ...flaws: readonly object[]) {
  const topics = flaws.map((flaw) => ({ ...newTopic, ...flaw }))
  return adminRequest(apis.createTopics, expected, { topics, timeoutMs, validateOnly: true })
}

/** Each entry is the index of a partition and its replicas. */
function manualCreation(
  expected: ErrorCode,
  lists: (leader: number, others: readonly number[]) => readonly (readonly number[])[],
  flaw = {},
) {
  return partitionRequest(apis.createTopics, expected, ({ leader, replicas }) => {
    const assignments = lists(
      leader,
      replicas.filter((id) => id !== leader),
    ).map(([partitionIndex = 0, ...brokerIds]) => ({ partitionIndex, brokerIds }))
    const topic = { ...newTopic, numPartitions: -1, replicationFactor: -1, assignments, ...flaw }
    return { topics: [topic], timeoutMs, validateOnly: true }
  })
}

function growth(expected: ErrorCode, ...flaws: readonly object[]) {
  return partitionRequest(apis.createPartitions, expected, ({ topic: name }) => {
    const topics = flaws.map((flaw) => ({ name, count: 5000, assignments: null, ...flaw }))
    return { topics, timeoutMs, validateOnly: true }
  })
}

function deletion(expected: ErrorCode, ...entries: readonly object[]) {
  const topics = entries.map((entry) => ({ name: null, topicId: ZERO_UUID, ...entry }))
  return adminRequest(apis.deleteTopics, expected, { topics, topicNames: [], timeoutMs }, [
    errorCode.TOPIC_DELETION_DISABLED,
  ])
}

function election(expected: ErrorCode, flaw: object) {
  return partitionRequest(apis.electLeaders, expected, ({ topic }) => {
    return {
      electionType: ELECTION_TYPE.preferred,
      topicPartitions: [{ topic, partitions: [UNKNOWN_PARTITION] }],
      timeoutMs,
      ...flaw,
    }
  })
}

function move(expected: ErrorCode, flaw: (partition: LedPartition) => object, request = {}) {
  return partitionRequest(apis.alterPartitionReassignments, expected, (partition) => {
    const partitions = [{ partitionIndex: partition.index, replicas: [], ...flaw(partition) }]
    return { topics: [{ name: partition.topic, partitions }], timeoutMs, ...request }
  })
}

const configs = (...pairs: readonly (readonly [string, string | null])[]) => ({
  configs: pairs.map(([name, value]) => ({ name, value })),
})

export const topicRequests = {
  'topic-without-name': creation(INVALID_TOPIC_EXCEPTION, { name: '' }),
  'topic-named-dot': creation(INVALID_TOPIC_EXCEPTION, { name: '.' }),
  'topic-named-dots': creation(INVALID_TOPIC_EXCEPTION, { name: '..' }),
  'topic-with-long-name': creation(INVALID_TOPIC_EXCEPTION, { name: 'x'.repeat(250) }),
  // The name is checked first, so this error shows that it is valid.
  'topic-with-longest-name': creation(INVALID_PARTITIONS, { name: 'x'.repeat(249), numPartitions: 0 }),
  'topic-with-slash': creation(INVALID_TOPIC_EXCEPTION, { name: 'a/b' }),
  'topic-of-metadata': creation(INVALID_REQUEST, { name: METADATA_TOPIC }),
  'topic-twice': creation(INVALID_REQUEST, {}, {}),
  'topic-with-negative-partitions': creation(INVALID_PARTITIONS, { numPartitions: -2 }),
  'topic-with-too-many-partitions': creation(errorCode.POLICY_VIOLATION, { numPartitions: 10_001 }),
  'topic-without-replicas': creation(INVALID_REPLICATION_FACTOR, { replicationFactor: 0 }),
  'topic-with-negative-replicas': creation(INVALID_REPLICATION_FACTOR, { replicationFactor: -2 }),
  'topic-with-too-many-replicas': creation(INVALID_REPLICATION_FACTOR, { replicationFactor: 99 }),
  'topic-with-null-config': creation(INVALID_CONFIG, configs(['retention.ms', null], ['retention.ms', '1'])),
  'topic-with-unknown-config': creation(INVALID_CONFIG, configs(['no.such.setting', '1'])),
  'topic-with-conflicting-configs': creation(
    INVALID_CONFIG,
    configs(['min.compaction.lag.ms', '2'], ['max.compaction.lag.ms', '1']),
  ),
  'assignment-with-count': manualCreation(INVALID_REQUEST, (id) => [[0, id]], { numPartitions: 1 }),
  'assignment-with-factor': manualCreation(INVALID_REQUEST, (id) => [[0, id]], { replicationFactor: 1 }),
  'assignment-without-replicas': manualCreation(INVALID_REPLICA_ASSIGNMENT, () => [[0]]),
  'assignment-with-unknown-broker': manualCreation(INVALID_REPLICA_ASSIGNMENT, (id) => [[0, id, UNKNOWN_NODE]]),
  'assignment-with-repeated-broker': manualCreation(INVALID_REPLICA_ASSIGNMENT, (id) => [[0, id, id]]),
  'assignment-with-repeated-partition': manualCreation(INVALID_REPLICA_ASSIGNMENT, (id) => Array(2).fill([0, id])),
  'assignment-with-unequal-lengths': manualCreation(INVALID_REPLICA_ASSIGNMENT, (id, [other = UNKNOWN_NODE]) => [
    [0, id],
    [1, id, other],
  ]),
  'assignment-with-gap': manualCreation(INVALID_REPLICA_ASSIGNMENT, (id) => [[1, id]]),
  'partitions-of-unknown-topic': growth(UNKNOWN_TOPIC_OR_PARTITION, { name: UNKNOWN_TOPIC }),
  'partitions-twice': growth(INVALID_REQUEST, {}, {}),
  'fewer-partitions': growth(INVALID_PARTITIONS, { count: 0 }),
  'one-partition': growth(INVALID_PARTITIONS, { count: 1 }),
  'too-many-partitions': growth(errorCode.POLICY_VIOLATION, { count: 20_000 }),
  'partitions-without-assignments': growth(INVALID_REPLICA_ASSIGNMENT, { assignments: [] }),
  'deletion-of-unknown-name': deletion(UNKNOWN_TOPIC_OR_PARTITION, { name: UNKNOWN_TOPIC }),
  'deletion-of-unknown-id': deletion(errorCode.UNKNOWN_TOPIC_ID, { topicId: UNKNOWN_ID }),
  'deletion-by-name-and-id': deletion(INVALID_REQUEST, { name: UNKNOWN_TOPIC, topicId: UNKNOWN_ID }),
  'deletion-of-nothing': deletion(INVALID_REQUEST, {}),
  'deletion-of-name-twice': deletion(INVALID_REQUEST, { name: UNKNOWN_TOPIC }, { name: UNKNOWN_TOPIC }),
  'deletion-of-id-twice': deletion(INVALID_REQUEST, { topicId: UNKNOWN_ID }, { topicId: UNKNOWN_ID }),
  'election-of-unknown-partition': election(UNKNOWN_TOPIC_OR_PARTITION, {}),
  'election-of-unknown-topic': election(UNKNOWN_TOPIC_OR_PARTITION, {
    topicPartitions: [{ topic: UNKNOWN_TOPIC, partitions: [0] }],
  }),
  'election-of-unknown-type': election(INVALID_REQUEST, { electionType: 2, topicPartitions: [] }),
  'election-past-its-deadline': election(REQUEST_TIMED_OUT, { electionType: 2, timeoutMs: -1 }),
  'move-of-unknown-partition': move(UNKNOWN_TOPIC_OR_PARTITION, () => ({ partitionIndex: UNKNOWN_PARTITION })),
  'move-to-nobody': move(INVALID_REPLICA_ASSIGNMENT, () => ({})),
  'move-to-unknown-broker': move(INVALID_REPLICA_ASSIGNMENT, ({ leader }) => ({ replicas: [leader, UNKNOWN_NODE] })),
  'move-past-its-deadline': move(REQUEST_TIMED_OUT, () => ({}), { timeoutMs: -1 }),
}
