/** A share group that works through six records in three rounds, each of which may be at another broker on the same directory. */

import { type Ack, requestsOf, textOf } from '../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../src/protocol/apis.ts'
import type { World } from '../../src/world/world.ts'
import { Scene } from '../../tools/twin/shares/scene.ts'
import { Requester } from '../../tools/twin/states/requester.ts'

const groupId = 'work'
const ACKS: readonly (readonly Ack[])[] = [
  [[0, 5, 'release', 'accept', 'reject', 'release', 'release', 'release']],
  [
    [0, 0, 'accept'],
    [3, 3, 'release'],
    [4, 4, 'accept'],
    [5, 5, 'release'],
  ],
  [],
]

/** A new member joins, fetches and acknowledges. Returns the members, the lag, the lock duration and the records that it found. */
export async function shareRound(world: World, port: number, round: 0 | 1 | 2): Promise<string> {
  const scene = new Scene(new Requester(world, { host: '127.0.0.1', port }), groupId)
  if (round === 0) {
    await scene.prepare()
    await scene.set('share.record.lock.duration.ms', '50000')
    await scene.produce(6)
    await scene.startAt(0)
  }
  const memberId = `m${round}`
  await scene.ensure(apis.shareGroupHeartbeat, { groupId, memberId, memberEpoch: 0, subscribedTopicNames: [groupId] })
  const { groups } = await scene.ensure(apis.shareGroupDescribe, {
    groupIds: [groupId],
    includeAuthorizedOperations: false,
  })
  const offsets = await scene.broker.until(
    () => scene.ask(apis.describeShareGroupOffsets, { groups: [{ groupId, topics: null }] }),
    (response) => (response.groups[0]?.topics[0]?.partitions[0]?.lag ?? -1) >= 0,
  )
  const { topicId, partitions } = offsets.groups[0]!.topics[0]!
  const next = requestsOf(memberId, topicId)
  const fetched = await scene.ask(apis.shareFetch, next([], { maxWaitMs: 30_000 }))
  for (const ack of ACKS[round]!) await scene.ensure(apis.shareAcknowledge, next([ack]))
  scene.broker.close()
  const members = groups[0]!.members.map((member) => member.memberId).sort()
  return `${members}; lag ${partitions[0]!.lag}; ${fetched.acquisitionLockTimeoutMs} ms; ${textOf(fetched)}`
}
