import { expect, it } from 'vitest'
import { decoded } from '../../../../src/properties/fixtures/metadata-records.ts'
import { beat, look, rejoin, says, startMixed, sync } from '../../../support/broker/groups/mixed-broker.ts'

it('a large group collects changes for a second before it gets a new target, and its members are not disturbed meanwhile', async () => {
  const broker = await startMixed()
  for (let at = 0; at < 100; at++) await beat(broker, `m${at}`, 0)
  const { memberId, generationId } = await broker.join({ protocols: says() })
  expect(generationId).toBe(102)
  expect(await beat(broker, 'late', 0)).toBe('102 []')
  expect(await look(broker)).toBe('consumer Assigning')
  expect([await sync(broker, memberId, 102), await broker.heartbeat(memberId, 102)]).toEqual(['[]', 'NONE'])
  await broker.topic.pass(1000)
  expect(await broker.heartbeat(memberId, 102)).toBe('NONE')
  expect(await beat(broker, 'late', 102)).toBe('103')
  expect(await broker.heartbeat(memberId, 102)).toBe('REBALANCE_IN_PROGRESS')
  expect(await rejoin(broker, memberId)).toBe('103')
})

it('the assignment interval outlasts a restart, and ends when the group is empty', async () => {
  const broker = await startMixed()
  const setting = { resourceType: 32, resourceName: 'g', name: 'consumer.assignment.interval.ms', value: '15000' }
  broker.topic.commit(decoded({ type: 'ConfigRecord', version: 0, ...setting }))
  await beat(broker, 'm', 0)
  await broker.topic.pass(8000)
  await broker.topic.restart()
  expect(await beat(broker, 'n', 0)).toBe('2 []')
  await broker.topic.pass(8000)
  expect(await beat(broker, 'n', 2)).toBe('3')
  for (const id of ['m', 'n']) await beat(broker, id, -1)
  expect(await beat(broker, 'o', 0)).toBe('6 [0,1]')
})
