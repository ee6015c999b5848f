/** A simulated cluster with a topic `orders` of one partition, asked about the share group `g`. */

import { BrokerCluster, type BrokerClusterOptions } from '../../../src/properties/fixtures/broker-cluster.ts'
import { type Api, apis } from '../../../src/protocol/apis.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import type { Encodable, Message } from '../../../src/protocol/schema.ts'

export const STATE_TOPIC = '__share_group_state'
const groupId = 'g'

type Write = Encodable<typeof apis.writeShareGroupState.request>['topics'][number]['partitions'][number]

export async function startShareCluster(options: BrokerClusterOptions = {}) {
  const settings = {
    'offsets.topic.num.partitions': '1',
    'share.coordinator.state.topic.num.partitions': '1',
    ...options.settings,
  }
  const cluster = await BrokerCluster.start({ brokers: 1, ...options, settings })
  await cluster.create('orders', cluster.ids.length)
  const topicId = cluster.broker(1).image.topic('orders')!.id
  await cluster.ask(1, apis.findCoordinator, { keyType: 0, coordinatorKeys: [groupId] })
  await cluster.pass(1000)
  const leaderOf = (topic: string) => cluster.ids.find((id) => cluster.partition(id, topic)?.isLeader)!
  const at =
    (topic: string) =>
    <Q extends Message, R extends Message>(api: Api<Q, R>, body: Encodable<Q>) =>
      cluster.ask(leaderOf(topic), api, body)
  const ask = at('__consumer_offsets')
  const askState = at(STATE_TOPIC)
  const about = <T>(fields: T) => ({ groupId, topics: [{ topicId, partitions: [{ partition: 0, ...fields }] }] })
  return {
    cluster,
    topicId,
    leaderOf,
    ask,
    /** The epoch, with the partitions if they are sent; or the error. Then a second passes. */
    async heartbeat(memberId: string, memberEpoch: number) {
      const subscribedTopicNames = memberEpoch === 0 ? ['orders'] : null
      const response = await ask(apis.shareGroupHeartbeat, { groupId, memberId, memberEpoch, subscribedTopicNames })
      await cluster.pass(1000)
      if (response.errorCode !== 0) return errorName(response.errorCode)
      const partitions = response.assignment?.topicPartitions.flatMap((topic) => topic.partitions)
      return `${response.memberEpoch}${partitions === undefined ? '' : ` [${partitions}]`}`
    },
    async initialize(stateEpoch: number, startOffset: number) {
      const { results } = await askState(apis.initializeShareGroupState, about({ stateEpoch, startOffset }))
      return errorName(results[0]!.partitions[0]!.errorCode)
    },
    async read(leaderEpoch = 0) {
      const result = (await askState(apis.readShareGroupState, about({ leaderEpoch }))).results[0]!.partitions[0]!
      return result.errorCode === 0 ? result : errorName(result.errorCode)
    },
    async write(fields: Partial<Write>) {
      const all = {
        stateEpoch: 1,
        leaderEpoch: 0,
        startOffset: 0,
        deliveryCompleteCount: 0,
        stateBatches: [],
        ...fields,
      }
      return errorName((await askState(apis.writeShareGroupState, about(all))).results[0]!.partitions[0]!.errorCode)
    },
    async alter(startOffset: number) {
      const topics = [{ topicName: 'orders', partitions: [{ partitionIndex: 0, startOffset }] }]
      const { errorCode, responses } = await ask(apis.alterShareGroupOffsets, { groupId, topics })
      return errorName(errorCode || responses[0]!.partitions[0]!.errorCode)
    },
    async offsets() {
      const { groups } = await ask(apis.describeShareGroupOffsets, { groups: [{ groupId, topics: null }] })
      return groups[0]!.topics.flatMap(({ partitions }) => partitions)
    },
  }
}
