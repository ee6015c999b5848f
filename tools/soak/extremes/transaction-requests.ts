/** Plausible requests of transactional producers, in both protocols, and of coordinators and administrators. */

import { apis } from '../../../src/protocol/apis.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import type { Body } from './encode.ts'
import { from, offsetTopics } from './group-requests.ts'
import { recordBatch } from './record-batches.ts'
import { maker, type RequestMaker, type Scenario, type Transactor } from './scenario.ts'

const TRANSACTION_KEY = 1

function identityOf({ transactionalId, producerId, producerEpoch }: Transactor) {
  return { transactionalId, producerId, producerEpoch }
}

function toCoordinator(scenario: Scenario, transactor: Transactor, body: Body) {
  const to = scenario.coordinatorOf(transactor.transactionalId, '__transaction_state')
  return { to, body: { ...identityOf(transactor), ...body } }
}

function learnEpoch(
  transactor: Transactor,
  response: { readonly producerId: number; readonly producerEpoch: number },
): void {
  if (response.producerId < 0) return
  transactor.producerId = response.producerId
  transactor.producerEpoch = response.producerEpoch
  transactor.sequences.clear()
}

export const transactionRequests: readonly RequestMaker[] = [
  maker(apis.findCoordinator, 1, (scenario) => {
    const { transactionalId: key } = scenario.transactor()
    return { body: { key, keyType: TRANSACTION_KEY, coordinatorKeys: [key] } }
  }),
  maker(apis.initProducerId, 3, (scenario) => {
    const { dice } = scenario
    const transactor = scenario.transactor()
    const unknown = dice.onceIn(3) ? {} : { producerId: -1, producerEpoch: -1 }
    return {
      ...toCoordinator(scenario, transactor, { transactionTimeoutMs: dice.oneOf([20, 2000, 900_000]), ...unknown }),
      learn: (response) => learnEpoch(transactor, response),
    }
  }),
  maker(apis.addPartitionsToTxn, 4, (scenario) => {
    const transactor = scenario.transactor()
    const partition = scenario.partition()
    transactor.added = partition
    const topics = [{ name: partition.name, partitions: [partition.index] }]
    return toCoordinator(scenario, transactor, {
      transactions: [{ ...identityOf(transactor), verifyOnly: scenario.dice.onceIn(4), topics }],
      v3AndBelowTransactionalId: transactor.transactionalId,
      v3AndBelowProducerId: transactor.producerId,
      v3AndBelowProducerEpoch: transactor.producerEpoch,
      v3AndBelowTopics: topics,
    })
  }),
  maker(apis.produce, 8, (scenario, { values }) => {
    const transactor = scenario.transactor()
    const { name, topicId, index, leader } = transactor.added ?? scenario.partition()
    const key = `${topicId}-${index}`
    const count = 1 + scenario.dice.below(3)
    const baseSequence = transactor.sequences.get(key) ?? 0
    const batch = { ...identityOf(transactor), count, baseSequence, timestamp: scenario.wallMs, isTransactional: true }
    const topicData = [{ name, topicId, partitionData: [{ index, records: recordBatch(values, batch) }] }]
    return {
      to: leader,
      body: { transactionalId: transactor.transactionalId, acks: -1, timeoutMs: 1000, topicData },
      learn({ responses }) {
        const isAccepted = responses[0]?.partitionResponses[0]?.errorCode === errorCode.NONE
        if (isAccepted) transactor.sequences.set(key, baseSequence + count)
      },
    }
  }),
  maker(apis.addOffsetsToTxn, 2, (scenario) =>
    toCoordinator(scenario, scenario.transactor(), { groupId: scenario.member().groupId }),
  ),
  maker(apis.txnOffsetCommit, 4, (scenario) => {
    const outsider = scenario.dice.onceIn(2)
      ? { memberId: '', generationIdOrMemberEpoch: -1, groupInstanceId: null }
      : {}
    const body = { ...identityOf(scenario.transactor()), ...outsider, topics: offsetTopics(scenario) }
    return from(scenario, scenario.member(), body)
  }),
  maker(apis.endTxn, 4, (scenario) => {
    const transactor = scenario.transactor()
    return {
      ...toCoordinator(scenario, transactor, { committed: !scenario.dice.onceIn(3) }),
      learn: (response) => learnEpoch(transactor, response),
    }
  }),
  maker(apis.writeTxnMarkers, 1, (scenario) => {
    const { dice } = scenario
    const transactor = scenario.transactor()
    const { name, index, leader } = dice.onceIn(2) ? scenario.partition() : (transactor.added ?? scenario.partition())
    const topics = [
      { name, partitionIndexes: [index] },
      ...(dice.onceIn(3) ? [{ name: '__consumer_offsets', partitionIndexes: [0, 1] }] : []),
    ]
    const marker = {
      transactionResult: dice.onceIn(2),
      coordinatorEpoch: dice.below(3),
      transactionVersion: dice.below(3),
    }
    return { to: leader, body: { markers: [{ ...identityOf(transactor), ...marker, topics }] } }
  }),
  maker(apis.describeTransactions, 1, (scenario) => {
    const transactor = scenario.transactor()
    return toCoordinator(scenario, transactor, { transactionalIds: [transactor.transactionalId] })
  }),
  maker(apis.listTransactions, 1, (scenario) => {
    const filters = {
      stateFilters: ['Ongoing', 'Empty'],
      producerIdFilters: [scenario.transactor().producerId],
      durationFilter: 10,
      transactionalIdPattern: 'pay.*',
    }
    return { body: scenario.dice.onceIn(2) ? {} : filters }
  }),
]
