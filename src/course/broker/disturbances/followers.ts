/**
 * The two requests that a follower sends. Broker 3 sends them to broker 2, and the response would change its log. Broker 1 has
 * the same log as broker 3 meanwhile, so that either can be elected.
 */

import { inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { correlationIdOf, decodeResponse, encodeResponse } from '../../../protocol/headers.ts'
import { unlessMalformed } from '../../../protocol/protocol-error.ts'
import { elect } from '../checks/elections.ts'
import { expectEqualLogs, followersCopy, writeCommitted, writeToLeader } from '../checks/replicas.ts'
import type { Partition } from '../client/partition.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { Crossing } from '../cluster/relay.ts'
import type { Subject } from './subject.ts'

export const BYSTANDER = 1
export const LEADER = 2
export const FOLLOWER = 3

interface Setting {
  readonly cluster: Cluster
  readonly partition: Partition
  /** It has the same leader. */
  readonly sibling: Partition
  /** The bystander leads it. */
  readonly foreign: Partition
}

export interface FollowerScene extends Setting {
  readonly isFetch: boolean
  /** Makes the follower need the exchange. Before it, all logs are equal and committed. */
  provoke(): Promise<void>
  /** Whether this is a response that `provoke` has caused. */
  isProvoked(crossing: Crossing): boolean
  /** The response with an error for the partition, and with `filler` in the entry's other numbers. */
  refusal(response: Buffer, errorCode: number, filler: number): Uint8Array[]
}

export const followers: readonly Subject<FollowerScene>[] = [
  {
    name: inBoth('the Fetch that a follower sends', '팔로워가 보내는 Fetch'),
    stage: 5,
    traits: ['stores', 'led'],
    prepare: async (cluster) => copying(await settingIn(cluster)),
  },
  {
    name: inBoth('the OffsetForLeaderEpoch that a follower sends', '팔로워가 보내는 OffsetForLeaderEpoch'),
    stage: 6,
    traits: ['stores', 'led'],
    prepare: async (cluster) => truncating(await settingIn(cluster)),
  },
]

async function settingIn(cluster: Cluster): Promise<Setting> {
  const [partition, sibling, foreign] = await cluster.create('payments', [LEADER, LEADER, BYSTANDER])
  await writeCommitted(cluster, partition, 2)
  return { cluster, partition, sibling, foreign }
}

function copying(setting: Setting): FollowerScene {
  const { cluster, partition } = setting
  const decode = (response: Buffer) => {
    const { body } = decodeResponse(apis.fetch, 9, response, 4)
    const entries = body.responses.flatMap(({ partitions }) => partitions)
    return { body, entry: entries.find(({ partitionIndex }) => partitionIndex === partition.index) }
  }
  let offset: number | undefined
  return {
    ...setting,
    isFetch: true,
    async provoke() {
      offset = partition.end
      cluster.hold(BYSTANDER, LEADER)
      await writeToLeader(cluster, partition, 2)
    },
    isProvoked: ({ exchange, asked, response }) =>
      exchange.api === apis.fetch &&
      asked.get(partition)?.fetchOffset === offset &&
      Boolean((unlessMalformed(() => decode(response))?.entry?.records as Uint8Array | undefined)?.length),
    refusal(response, errorCode, filler) {
      const { body, entry } = decode(response)
      Object.assign(entry!, { errorCode, highWatermark: filler, lastStableOffset: filler, records: new Uint8Array() })
      return encodeResponse(apis.fetch, 9, correlationIdOf(response, 4), body)
    },
  }
}

function truncating(setting: Setting): FollowerScene {
  const { cluster, partition } = setting
  const api = apis.offsetForLeaderEpoch
  const decode = (response: Buffer) => {
    const { body } = decodeResponse(api, 2, response, 4)
    const entries = body.topics.flatMap(({ partitions }) => partitions)
    return { body, entry: entries.find((each) => each.partition === partition.index) }
  }
  let epoch: number | undefined
  return {
    ...setting,
    isFetch: false,
    async provoke() {
      epoch = partition.epoch + 2
      cluster.hold(LEADER, BYSTANDER)
      await elect(cluster, partition, { leader: BYSTANDER })
      await writeToLeader(cluster, partition)
      await expectEqualLogs(cluster, partition, followersCopy, [FOLLOWER])
      await elect(cluster, partition, { leader: LEADER, informed: [LEADER] })
      // A follower that fetches without truncating gets no error, and keeps its wrong record.
      for (const count of [1, 2]) await writeToLeader(cluster, partition, count)
      cluster.story.push(inBoth('Broker 3 gets the line.', '브로커 3이 줄을 받음.'))
      await cluster.publish([FOLLOWER])
    },
    isProvoked: ({ exchange, asked, response }) =>
      exchange.api === api &&
      asked.get(partition)?.currentLeaderEpoch === epoch &&
      unlessMalformed(() => decode(response))?.entry !== undefined,
    refusal(response, errorCode, filler) {
      const { body, entry } = decode(response)
      Object.assign(entry!, { errorCode, leaderEpoch: filler, endOffset: filler })
      return encodeResponse(api, 2, correlationIdOf(response, 4), body)
    },
  }
}
