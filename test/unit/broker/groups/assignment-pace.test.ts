import { expect, it } from 'vitest'
import { beat, look, rejoin, says, startMixed, sync } from './mixed-broker.ts'

it('a large group collects changes for a second before it gets a new target, and its members are not disturbed meanwhile', async () => {
  const broker = await startMixed()
  for (let at = 0; at < 100; at++) await beat(broker, `m${at}`, 0)
  const { memberId, generationId } = await broker.join({ protocols: says() })
  expect(generationId).toBe(101)
  expect(await beat(broker, 'late', 0)).toBe('101 []')
  expect(await look(broker)).toBe('consumer Assigning')
  expect([await sync(broker, memberId, 101), await broker.heartbeat(memberId, 101)]).toEqual(['[]', 'NONE'])
  await broker.topic.pass(1000)
  expect(await broker.heartbeat(memberId, 101)).toBe('REBALANCE_IN_PROGRESS')
  expect(await rejoin(broker, memberId)).toBe('102')
  expect(await beat(broker, 'late', 101)).toBe('102')
})
