/** The broker's log says why a group rebalances and why a member was removed. */

import { expect, it } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { type GroupBroker, joining, SESSION_MS } from '../../../support/broker/groups/group-broker.ts'
import { aloneWithAll, beat, says, startMixed } from '../../../support/broker/groups/mixed-broker.ts'

/** The lines since the last call, with `M` for generated member ids. */
function linesOf({ topic }: GroupBroker): readonly string[] {
  return topic.lines
    .splice(0)
    .filter((line) => line.includes('group g: '))
    .map((line) =>
      line
        .replace(/^info group g: /, '')
        .replaceAll(/client-[0-9a-f-]{36}/g, 'M')
        .replaceAll(' (client id client, host 127.0.0.1)', ''),
    )
}

it('a classic group logs its rebalances, and a session that expires', async () => {
  const broker = await startMixed()
  await aloneWithAll(broker, { reason: 'starting' })
  expect(broker.topic.lines.join()).toContain('(client id client, host 127.0.0.1)')
  await broker.topic.pass(SESSION_MS + 1)
  expect(linesOf(broker)).toEqual([
    'rebalancing after generation 0, because member M joined (the client says: starting)',
    'generation 1 is stable with 1 member (protocol range, leader M)',
    'removed member M: it sent no heartbeat within its session timeout of 10000 ms',
    'rebalancing after generation 1, because the session of member M expired',
    'generation 2 is empty',
  ])
})

it('a classic group logs members that do not rejoin, do not sync, or leave', async () => {
  const broker = await startMixed()
  const slow = { rebalanceTimeoutMs: 4000, protocols: says() }
  await aloneWithAll(broker, slow)
  linesOf(broker)
  await broker.join(slow)
  await broker.topic.pass(4001)
  const { memberId } = await broker.join(slow)
  await broker.ask(apis.leaveGroup, { groupId: 'g', members: [{ memberId, reason: 'closing' }] })
  expect(linesOf(broker).filter((line) => line.startsWith('removed'))).toEqual([
    'removed member M: it did not rejoin within the rebalance timeout of 4000 ms (max.poll.interval.ms)',
    'removed member M: it did not send SyncGroup within the rebalance timeout of 4000 ms',
    'removed member M: it left the group (the client says: closing)',
  ])
})

it('a consumer group logs each new epoch and each removed member', async () => {
  const broker = await startMixed()
  await beat(broker, 'm', 0, { rebalanceTimeoutMs: 1000 })
  await beat(broker, 'n', 0)
  await beat(broker, 'm', 2)
  await broker.topic.pass(1001)
  await beat(broker, 'n', 3, { subscribedTopicNames: ['b'] })
  await beat(broker, 'n', -1)
  expect(linesOf(broker)).toEqual([
    'rebalancing to epoch 2, because member m joined',
    'rebalancing to epoch 3, because member n joined',
    'removed member m: it did not revoke partitions within its rebalance timeout of 1000 ms (max.poll.interval.ms)',
    'rebalancing to epoch 4, because member m was removed',
    'rebalancing to epoch 5, because member n changed its subscription',
    'removed member n: it left the group',
    'epoch 6 is empty',
  ])
})

it('a group that does not fit in a batch names the setting to raise', async () => {
  const broker = await startMixed()
  await aloneWithAll(broker, joining({ protocols: [{ name: 'range', metadata: new Uint8Array(1_100_000) }] }))
  expect(broker.topic.lines.join()).toMatch(/warn group g: .* raise max.message.bytes of the topic __consumer_offsets/)
})
