/** What OffsetFetch returns while a follower of `__consumer_offsets` lags. */

import { beforeEach, expect, it } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { TOPIC } from '../../../support/broker/coordinator/internal-topic.ts'
import { GroupBroker } from '../../../support/broker/groups/group-broker.ts'

let broker: GroupBroker

beforeEach(async () => {
  broker = await GroupBroker.start([1, 2])
  commit(5)
  broker.topic.replicate()
})

/** Commits without waiting for the response. */
function commit(committedOffset: number): void {
  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }]
  void broker.begin(apis.offsetCommit, { groupId: 'g', memberId: '', topics }, 7)
}

async function fetch(requireStable = false): Promise<string> {
  const { errorCode, topics } = await broker.ask(apis.offsetFetch, { groupId: 'g', topics: null, requireStable }, 7)
  return errorCode === 0 ? String(topics[0]?.partitions[0]?.committedOffset) : errorName(errorCode)
}

it('returns the last replicated offset without waiting', async () => {
  commit(6)
  commit(7)
  expect(await fetch()).toBe('5')
  broker.topic.replicate()
  commit(8)
  expect(await fetch()).toBe('7')
})

it('returns an offset until its deletion is replicated', async () => {
  void broker.begin(apis.deleteGroups, { groupsNames: ['g'] })
  expect(await fetch()).toBe('5')
  broker.topic.replicate()
  expect(await fetch()).toBe('undefined')
})

it('waits for commits in progress with requireStable', async () => {
  commit(6)
  expect(await fetch(true)).toBe('NOT_COORDINATOR')
  broker.topic.replicate()
  expect(await fetch(true)).toBe('6')
})

it('waits after a failover until the loaded offsets are replicated, because they may have been acknowledged', async () => {
  commit(6)
  await broker.topic.restart()
  await broker.topic.pass()
  expect(await fetch()).toBe('NOT_COORDINATOR')
  broker.topic.replicate()
  expect(await fetch()).toBe('6')
})
