/**
 * Writes records with extreme values straight into the logs, as Apache Kafka or a later version might have. The broker meets
 * them in recovery, retention and compaction, and when a coordinator loads its partition.
 */

import { partitionOfId } from '../../../src/broker/coordinator/partition-of-id.ts'
import { isInternalTopic } from '../../../src/protocol/constants.ts'
import { groupRecords } from '../../../src/protocol/group-records/table.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import type { Message } from '../../../src/protocol/schema.ts'
import { transactionLogKey, transactionLogValue } from '../../../src/protocol/transaction-records.ts'
import { simCodecs } from '../../../src/sim/devices/sim-codecs.ts'
import { type Body, encode } from './encode.ts'
import { ExtremeValues } from './extreme-values.ts'
import { embedded } from './group-requests.ts'
import { recordBatch } from './record-batches.ts'
import type { Member, Scenario } from './scenario.ts'

const OFFSETS = '__consumer_offsets'
const TRANSACTIONS = '__transaction_state'

interface Schemas {
  readonly key: Message
  readonly value: Message
}

/** Appends a batch with a timestamp and a producer id that Apache Kafka accepts from clients. Returns the number of records. */
export function storeBatch(scenario: Scenario): number {
  const { cluster, dice } = scenario
  const { name, index, leader } = scenario.partition()
  const partition = cluster.broker(leader).partitions.led(name, index)
  if (isInternalTopic(name) || typeof partition === 'number' || partition.asLeader.appendProblem(1) !== undefined)
    return 0
  const large = [2n ** 53n - 1n, 2n ** 53n, 2n ** 53n + 1n, 2n ** 62n, 2n ** 63n - 1n]
  const timestamp = dice.oneOf([...large, -(2n ** 63n), -2n, scenario.wallMs])
  const producer = { producerId: dice.oneOf([...large, 5]), producerEpoch: dice.oneOf([0, 32_767]), baseSequence: 0 }
  const batch = recordBatch(new ExtremeValues(dice, 0), { count: 1, timestamp, ...producer })
  return partition.asLeader.append(batch).kind === 'appended' ? 1 : 0
}

/** Appends group records to `__consumer_offsets`, and returns their number. */
export function storeGroupRecords(scenario: Scenario): number {
  const member = scenario.member()
  return store(scenario, OFFSETS, member.groupId, () => {
    const schemas = scenario.dice.oneOf<Schemas>(Object.values(groupRecords))
    return record(
      scenario,
      schemas,
      (values) => plausibleFields(scenario, member, values),
      scenario.dice.oneOf([0, 10, 30]),
    )
  })
}

/**
 * Appends states of a transactional id to `__transaction_state`, and returns their number. Some epochs are nearly exhausted.
 * Invalid records are rare, because the partition then refuses to load for the rest of the episode.
 */
export function storeTransactionRecords(scenario: Scenario): number {
  const { dice, wallMs, cluster } = scenario
  const { transactionalId, producerId, producerEpoch } = scenario.transactor()
  const { name: topic, index } = scenario.partition()
  const mayBeInvalid = dice.onceIn(8)
  if (mayBeInvalid) cluster.expectError(/^__transaction_state-\d+ cannot be loaded/)
  const time = (): number => dice.oneOf([wallMs, wallMs, -1, 0, Number.MAX_SAFE_INTEGER])
  const fields = (): Body => ({
    transactionalId,
    producerId: dice.onceIn(8) ? Number.MAX_SAFE_INTEGER : Math.max(0, producerId),
    producerEpoch: dice.oneOf([Math.max(0, producerEpoch), 32_765, 32_766, 32_767]),
    transactionTimeoutMs: dice.oneOf([2000, 1, 2 ** 31 - 1]),
    clientTransactionVersion: dice.below(3),
    transactionStatus: dice.below(mayBeInvalid ? 8 : 6),
    transactionLastUpdateTimestampMs: time(),
    transactionStartTimestampMs: time(),
    transactionPartitions: dice.onceIn(6)
      ? null
      : [{ topic, partitionIds: [dice.oneOf([index, index, -1, 2 ** 31 - 1])] }],
  })
  const schemas = { key: transactionLogKey, value: transactionLogValue }
  return store(scenario, TRANSACTIONS, transactionalId, () => record(scenario, schemas, fields, mayBeInvalid ? 10 : 0))
}

function store(
  scenario: Scenario,
  topic: typeof OFFSETS | typeof TRANSACTIONS,
  id: string,
  makeRecord: () => ReturnType<typeof record>,
): number {
  const { cluster, dice, image } = scenario
  const index = partitionOfId(id, image.topic(topic)?.partitions.length ?? 1)
  const partition = cluster.broker(scenario.coordinatorOf(id, topic)).partitions.led(topic, index)
  if (typeof partition === 'number' || partition.asLeader.appendProblem(1) !== undefined) return 0
  const records = Array.from({ length: 1 + dice.below(8) }, makeRecord)
  return partition.asLeader.append(encodeBatch({ baseOffset: 0, records }, simCodecs.crc32c)).kind === 'appended'
    ? records.length
    : 0
}

function record(scenario: Scenario, schemas: Schemas, fieldsOf: (values: ExtremeValues) => Body, percent: number) {
  const { dice } = scenario
  const { min, max } = schemas.value.versions
  const version = min + dice.below(max - min + 1)
  const values = new ExtremeValues(dice, percent)
  const body = fieldsOf(values)
  const keyValues = new ExtremeValues(dice, 3)
  const key = encode({ schema: schemas.key, version: 0, body }, keyValues, (writer) =>
    writer.int16(schemas.key.apiKey!),
  )
  const value = encode({ schema: schemas.value, version, body }, values, (writer) => writer.int16(version))
  return { timestamp: scenario.wallMs, key, value: dice.onceIn(8) ? null : value }
}

/** Values for the fields of all record types. */
function plausibleFields(
  scenario: Scenario,
  { groupId, memberId, instanceId, epoch }: Member,
  values: ExtremeValues,
): Body {
  const { name: topic, topicId, index: partition, offset } = scenario.partition()
  const now = scenario.wallMs
  const partitions = [{ topicId, partitions: [partition] }]
  const classicMember = {
    memberId,
    groupInstanceId: instanceId,
    rebalanceTimeout: 300,
    sessionTimeout: 6000,
    subscription: embedded(values, 'subscription', topic),
    assignment: embedded(values, 'assignment', topic),
  }
  const supportedProtocols = [{ name: 'range', metadata: classicMember.subscription }]
  return {
    group: groupId,
    groupId,
    memberId,
    instanceId,
    topic,
    topicId,
    partition,
    offset,
    commitTimestamp: now,
    expireTimestamp: now,
    currentStateTimestamp: now,
    timestamp: now,
    protocolType: 'consumer',
    protocol: 'range',
    generation: epoch,
    leader: memberId,
    members: [classicMember],
    epoch,
    assignmentEpoch: epoch,
    memberEpoch: epoch,
    previousMemberEpoch: epoch - 1,
    state: scenario.dice.below(3),
    subscribedTopicNames: [topic],
    regularExpression: 'or.*',
    rebalanceTimeoutMs: 300,
    topics: [],
    topicPartitions: partitions,
    assignedPartitions: partitions,
    partitionsPendingRevocation: [],
    classicMemberMetadata: scenario.dice.onceIn(3) ? { sessionTimeoutMs: 6000, supportedProtocols } : null,
  }
}
