/** A share group is reset or deleted while the session of a former member keeps its share partition loaded. */

import { expect, it } from 'vitest'
import { type Ack, requestsOf, textOf } from '../../../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { startShareCluster } from '../../../support/broker/share-group-cluster.ts'

const groupId = 'g'

/** The former member has accepted the offsets 0 to 2, and holds offset 3. */
async function start() {
  const group = await startShareCluster()
  const { cluster, topicId, ask, alter, heartbeat } = group
  const producer = cluster.client.producer()
  for (let count = 0; count < 6; count++) await cluster.run(producer.send({ topic: 'orders', value: 'x' }))
  await cluster.run(cluster.client.setGroupConfigs(groupId, { 'share.auto.offset.reset': 'earliest' }))
  const member = (id: string) => {
    const next = requestsOf(id, topicId)
    return {
      fetch: async (maxRecords = 500) => textOf(await ask(apis.shareFetch, next([], { groupId, maxRecords }))),
      ack: async (ack: Ack) => textOf(await ask(apis.shareAcknowledge, next([ack], { groupId }))),
    }
  }
  await alter(0)
  const former = member('former')
  await cluster.pass(1000)
  await former.fetch(0)
  await cluster.pass(100)
  expect([await former.fetch(4), await former.ack([0, 2, 'accept'])]).toEqual(['0-3#1', ''])
  const deleteGroup = () => ask(apis.deleteGroups, { groupsNames: [groupId] })
  const changes = {
    'set back': () => alter(0),
    'set ahead': () => alter(5),
    'deleted with the group, and set': () => deleteGroup().then(() => alter(1)),
    'deleted with the group': () => deleteGroup().then(() => heartbeat('new', 0)),
    deleted: () =>
      ask(apis.deleteShareGroupOffsets, { groupId, topics: [{ topicName: 'orders' }] }).then(() => heartbeat('new', 0)),
  }
  return { cluster, former, member, changes }
}

const cases = [
  ['set back', '0-5#1'],
  ['set ahead', '5-5#1'],
  ['deleted with the group, and set', '1-5#1'],
  ['deleted with the group', '0-5#1'],
  ['deleted', '0-5#1'],
] as const

it.each(cases)('the first fetch of a new member follows offsets that were %s', async (change, records) => {
  const { member, changes } = await start()
  await changes[change]()
  expect(await member('new').fetch()).toBe(records)
})

it.each(cases)('a former member cannot store its progress in offsets that were %s', async (change, records) => {
  const { former, member, changes } = await start()
  await changes[change]()
  expect(await former.ack([3, 3, 'accept'])).toBe('NOT_LEADER_OR_FOLLOWER')
  expect(await member('new').fetch()).toBe(records)
})

it('a former member that continues its session follows the new offsets after a second', async () => {
  const { cluster, former, changes } = await start()
  await changes['set back']()
  await cluster.pass(1100)
  expect(await former.fetch()).toBe('0-5#1')
})

it('a new session leaves the locks of a state that was not reset', async () => {
  const { former, member } = await start()
  expect([await member('new').fetch(), await former.ack([3, 3, 'accept'])]).toEqual(['4-5#1', ''])
})
