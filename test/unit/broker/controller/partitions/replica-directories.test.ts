import { beforeEach, expect, test } from 'vitest'
import { assignDirectories } from '../../../../../src/broker/controller/partitions/replica-directories.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { assigned, ControllerFixture, uuidOf } from '../controller-fixture.ts'

const REGISTERED = uuidOf(1001)
const LOST = uuidOf(5000)
let cluster: ControllerFixture

beforeEach(async () => {
  cluster = await ControllerFixture.start()
  await cluster.join(1, 2, 3)
  await cluster.create(assigned('t', [1, 2], [1, 3], [2, 3]))
  await cluster.heartbeat(3, { wantFence: true })
})

function assign(
  id: typeof LOST,
  indexes: readonly number[],
  { topicId = cluster.partition('t').topicId, epochsAgo = 0 } = {},
) {
  const brokerEpoch = cluster.controller.state.broker(1)!.brokerEpoch - epochsAgo
  const topics = [{ topicId, partitions: indexes.map((partitionIndex) => ({ partitionIndex })) }]
  return cluster.ask((done) =>
    assignDirectories(cluster.controller, { brokerId: 1, brokerEpoch, directories: [{ id, topics }] }, done),
  )
}

const answer = (...codes: number[]) => [{ topics: [{ partitions: codes.map((code) => ({ errorCode: code })) }] }]

test('a replica in a lost directory gives up its partition, and leads again from a registered one', async () => {
  await assign(LOST, [0, 1])
  expect(cluster.partition('t', 0)).toMatchObject({ leader: 2, isr: [2] })
  expect(cluster.partition('t', 1)).toMatchObject({ leader: -1, directories: [LOST, uuidOf(1003)] })
  await assign(REGISTERED, [1])
  expect(cluster.partition('t', 1)).toMatchObject({ leader: 1, directories: [REGISTERED, uuidOf(1003)] })
})

test('each partition gets its own answer', async () => {
  const { NONE, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID } = errorCode
  expect(await assign(REGISTERED, [0, 2, 3])).toMatchObject(
    answer(NONE, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION),
  )
  expect(await assign(REGISTERED, [0], { topicId: uuidOf(777) })).toMatchObject(answer(UNKNOWN_TOPIC_ID))
})

test('a request with an earlier broker epoch changes nothing', async () => {
  expect(await assign(LOST, [0], { epochsAgo: 1 })).toMatchObject({ errorCode: errorCode.STALE_BROKER_EPOCH })
  expect(cluster.partition('t').leader).toBe(1)
})
