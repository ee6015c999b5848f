/** Share states in a cluster with Apache's brokers. `test/compatibility/apache-share-states.slow.test.ts` has a real one. */

import { expect, it } from 'vitest'
import { requestsOf, textOf } from '../../../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { Scene } from '../../../../tools/twin/shares/scene.ts'
import { errorOf, Requester } from '../../../../tools/twin/states/requester.ts'
import { startShareCluster } from '../../../support/broker/share-group-cluster.ts'

/** The group `work` starts at offset 0 of six records, in epoch 1. The scene's requests have the client id. */
async function start(clientId: string) {
  const { cluster, ask } = await startShareCluster()
  const scene = new Scene(new Requester(cluster.clientWorld, { host: 'node-1', port: 9092 }, clientId), 'work')
  await cluster.run(scene.prepare())
  await cluster.run(scene.produce(2, 2, 2))
  await cluster.run(scene.startAt(0))
  return {
    cluster,
    scene,
    ask,
    initialize: async (stateEpoch: number, startOffset: number) =>
      errorOf(await cluster.run(scene.ask(apis.initializeShareGroupState, scene.about({ stateEpoch, startOffset })))),
    fetch: async (member: string) => textOf(await ask(apis.shareFetch, requestsOf(member, scene.topicId)())),
  }
}

const APACHE = 'Persister-client-2'

it('a deleted group, and deleted offsets, each lead to a DeleteShareGroupState', async () => {
  const { cluster, scene, ask } = await start('test')
  const deletions = () =>
    cluster.events.filter(
      ({ event }) => event.type === 'ShareStateDecided' && 'operation' in event && event.operation === 'delete',
    )
  await ask(apis.deleteShareGroupOffsets, { groupId: 'work', topics: [{ topicName: 'work' }] })
  expect(deletions()).toHaveLength(1)
  await cluster.run(scene.startAt(0))
  await ask(apis.deleteGroups, { groupsNames: ['work'] })
  expect(deletions()).toHaveLength(2)
})

it.each([
  ['node-2', 'NONE'],
  [APACHE, 'INVALID_REQUEST'],
])('after a DeleteShareGroupState of %s, reading a state that was in use gives %s', async (clientId, error) => {
  const { cluster, scene, ask } = await start(clientId)
  await cluster.run(scene.ensure(apis.deleteShareGroupState, scene.about({})))
  expect(errorOf(await ask(apis.readShareGroupState, scene.about({ leaderEpoch: 0 })))).toBe(error)
})

it('an Apache broker creates a group that samsa has deleted in a higher epoch, and the state survives a restart', async () => {
  const { cluster, ask, initialize, fetch } = await start(APACHE)
  await ask(apis.deleteGroups, { groupsNames: ['work'] })
  expect(await initialize(1, 2)).toBe('NONE')
  cluster.end(1, 'kill')
  await cluster.restart(1)
  await cluster.pass(1000)
  expect(await fetch('a')).toBe('2-5#1')
})

it.each([0, 4])('a leader notices that an Apache broker has set offset %i within the epoch', async (offset) => {
  const { scene, ask, initialize, fetch } = await start(APACHE)
  const next = requestsOf('a', scene.topicId)
  expect(textOf(await ask(apis.shareFetch, next([], { maxRecords: 2 })))).toBe('0-1#1')
  await ask(apis.shareAcknowledge, next([[0, 1, 'accept']]))
  expect(await initialize(1, offset)).toBe('NONE')
  expect(await fetch('b')).toBe(`${offset}-5#1`)
})
