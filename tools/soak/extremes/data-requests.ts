/** Plausible requests that write and read partitions. */

import { apis } from '../../../src/protocol/apis.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import { metadataFetch } from './controller-requests.ts'
import { recordBatch } from './record-batches.ts'
import { maker, type RequestMaker, type Scenario } from './scenario.ts'

export const dataRequests: readonly RequestMaker[] = [
  maker(apis.produce, 16, (scenario, { values }) => {
    const { dice, wallMs: timestamp } = scenario
    const { name, topicId, index, leader } = scenario.partition()
    const { producerId, producerEpoch, sequences } = dice.oneOf(scenario.producers.slice(-3))
    const key = `${topicId}-${index}`
    const count = 1 + dice.below(3)
    const baseSequence = producerId < 0 ? -1 : (sequences.get(key) ?? 0)
    const records = recordBatch(values, { count, timestamp, producerId, producerEpoch, baseSequence })
    const topicData = [{ name, topicId, partitionData: [{ index, records }] }]
    return {
      to: leader,
      body: { transactionalId: null, acks: dice.oneOf([1, -1]), timeoutMs: 1000, topicData },
      learn({ responses }) {
        if (responses[0]?.partitionResponses[0]?.errorCode === errorCode.NONE) sequences.set(key, baseSequence + count)
      },
    }
  }),
  maker(apis.initProducerId, 1, ({ producers, dice }) => {
    const { producerId, producerEpoch } = dice.oneOf(producers)
    return {
      body: { transactionalId: null, transactionTimeoutMs: 1000, producerId, producerEpoch },
      learn: (response) => producers.push({ ...response, sequences: new Map() }),
    }
  }),
  maker(apis.fetch, 6, (scenario, { listener }) => {
    if (listener === 'controller') return metadataFetch(scenario)
    const { dice, fetchSession: session } = scenario
    const { name: topic, topicId, index, leader, epoch, offset } = scenario.partition()
    const position = { partition: index, currentLeaderEpoch: epoch, fetchOffset: offset, partitionMaxBytes: 2000 }
    const replicaId = dice.onceIn(5) ? scenario.brokerId() : -1
    const replicaEpoch = scenario.image.broker(replicaId)?.brokerEpoch ?? -1
    const isIncremental = session.node === leader && session.id !== 0 && dice.onceIn(2)
    const body = {
      replicaId,
      replicaState: { replicaId, replicaEpoch },
      isolationLevel: dice.below(2),
      rackId: 'rack',
      maxWaitMs: dice.oneOf([0, 5, 500]),
      minBytes: 1,
      maxBytes: 10_000,
      sessionId: isIncremental ? session.id : 0,
      sessionEpoch: isIncremental ? ++session.epoch : dice.oneOf([-1, -1, 0]),
      topics: [{ topic, topicId, partitions: [{ ...position, lastFetchedEpoch: dice.oneOf([-1, epoch]) }] }],
      forgottenTopicsData: dice.onceIn(5) ? [{ topic, topicId, partitions: [0] }] : [],
    }
    return {
      to: leader,
      body,
      learn({ sessionId: id }) {
        if (id !== session.id) Object.assign(session, { node: leader, id, epoch: 0 })
      },
    }
  }),
  maker(apis.shareFetch, 4, shareRequest),
  maker(apis.shareAcknowledge, 2, shareRequest),
  maker(apis.listOffsets, 3, (scenario) => {
    const { name, index, leader, epoch } = scenario.partition()
    const timestamp = scenario.dice.oneOf([-1, -2, -3, -4, -5, -6, 0, scenario.wallMs - 1000])
    const topics = [{ name, partitions: [{ partitionIndex: index, currentLeaderEpoch: epoch, timestamp }] }]
    return { to: leader, body: { replicaId: -1, isolationLevel: scenario.dice.below(2), topics, timeoutMs: 1000 } }
  }),
  maker(apis.deleteRecords, 2, (scenario) => {
    const { name, index, leader, offset } = scenario.partition()
    return { to: leader, body: { topics: [{ name, partitions: [{ partitionIndex: index, offset }] }], timeoutMs: 500 } }
  }),
  maker(apis.offsetForLeaderEpoch, 1, (scenario) => {
    const { name, index, leader, epoch } = scenario.partition()
    const partitions = [{ partition: index, currentLeaderEpoch: epoch, leaderEpoch: scenario.dice.below(epoch + 1) }]
    return { to: leader, body: { replicaId: -1, topics: [{ topic: name, partitions }] } }
  }),
  maker(apis.describeProducers, 1, (scenario) => {
    const { name, index, leader } = scenario.partition()
    return { to: leader, body: { topics: [{ name, partitionIndexes: [index] }] } }
  }),
  maker(apis.metadata, 2, (scenario) => {
    const topics = [{ name: scenario.topicName() }, scenario.partition()]
    return {
      body: { topics: scenario.dice.onceIn(4) ? null : topics, allowAutoTopicCreation: scenario.dice.onceIn(4) },
    }
  }),
  maker(apis.describeTopicPartitions, 1, (scenario) => {
    const { name, index } = scenario.partition()
    const cursor = scenario.dice.onceIn(2) ? null : { topicName: name, partitionIndex: index }
    return { body: { topics: [{ name }], responsePartitionLimit: 2, cursor } }
  }),
  maker(apis.apiVersions, 1, () => ({ body: { clientSoftwareName: 'extremes', clientSoftwareVersion: '1.0' } })),
]

function shareRequest(scenario: Scenario) {
  const { dice, shareEpochs } = scenario
  const { topicId, index, leader, offset } = scenario.partition()
  const shareSessionEpoch = shareEpochs.get(leader) ?? 0
  const batch = { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [dice.below(4)] }
  const acknowledgementBatches = shareSessionEpoch > 0 && dice.onceIn(2) ? [batch] : []
  const body = {
    groupId: 'share',
    memberId: 'member',
    shareSessionEpoch,
    forgottenTopicsData: [],
    maxWaitMs: 5,
    minBytes: 1,
    maxBytes: 10_000,
    maxRecords: 5,
    batchSize: 2,
    shareAcquireMode: dice.below(2),
    topics: dice.onceIn(4) ? [] : [{ topicId, partitions: [{ partitionIndex: index, acknowledgementBatches }] }],
  }
  const learn = (response: { readonly errorCode: number }) =>
    shareEpochs.set(leader, response.errorCode === errorCode.NONE ? shareSessionEpoch + 1 : 0)
  return { to: leader, body, learn }
}
