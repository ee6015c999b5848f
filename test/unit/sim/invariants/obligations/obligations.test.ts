import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { ObligedBroker } from './obliged-broker.ts'

describe('L6: a group', () => {
  const settings = { 'offsets.commit.timeout.ms': '500', 'group.initial.rebalance.delay.ms': '0' }
  const request = { groupId: 'billing', rebalanceTimeoutMs: 1000 }
  const generation = (generationId: number, ...members: readonly string[]) => ({
    ...{ errorCode: 0, generationId },
    members: members.map((memberId) => ({ memberId, groupInstanceId: null })),
  })

  test('gets on without members that do not', () => {
    const broker = new ObligedBroker(settings)
    broker.asked(apis.joinGroup, request)(generation(1, 'a', 'b'))
    const reply = broker.asked(apis.syncGroup, {})
    broker.pass(2400)
    reply({})
    expect(broker.broken).toEqual([])
    broker.asked(apis.syncGroup, {})
    broker.pass(3000)
    expect(broker.broken[0]).toMatch(
      /^L6 groups get stable: reader has waited 2800 ms for its SyncGroup response, but the rebalance timeout is 1000 ms/,
    )
  })

  test('may have its members wait while its coordinator is held up, or as long as none has said what it takes', () => {
    const broker = new ObligedBroker(settings)
    broker.asked(apis.syncGroup, {})
    broker.pass(9000)
    expect(broker.broken).toEqual([])
    broker.asked(apis.joinGroup, request)(generation(1))
    broker.quietSinceMs = 8000
    broker.pass(1000)
    expect(broker.broken).toEqual([])
  })

  test('may have its members wait for the slowest, whose own request is not answered either', () => {
    const broker = new ObligedBroker(settings)
    broker.asked(apis.joinGroup, request)(generation(1, 'a'))
    broker.asked(apis.joinGroup, { ...request, rebalanceTimeoutMs: 6000 })
    broker.pass(6000)
    expect(broker.broken).toEqual([])
    broker.pass(4000)
    expect(broker.broken[0]).toContain(
      'L6 groups get stable: reader has waited 7600 ms for its JoinGroup response, but the rebalance timeout is 6000 ms',
    )
  })

  test.each([
    [100, 0],
    [request.rebalanceTimeoutMs + 500, 1],
  ])('takes the assignment of its leader after %i ms: %i complaints', (afterMs, complaints) => {
    const broker = new ObligedBroker(settings)
    broker.asked(apis.joinGroup, request)(generation(1, 'a'))
    broker.pass(afterMs)
    broker.asked(apis.syncGroup, { ...request, generationId: 1 })({ errorCode: 0 })
    expect(broker.broken).toEqual(Array(complaints).fill(expect.stringContaining('sent no assignment within')))
  })

  test('does not begin one generation after the other with the same members', () => {
    const broker = new ObligedBroker(settings)
    const begin = (generationId: number, ...members: readonly string[]) =>
      broker.asked(apis.joinGroup, request)(generation(generationId, ...members))
    for (let id = 1; id < 40; id++) begin(id, 'a', id % 10 === 0 ? 'c' : 'b')
    begin(49, 'a')
    for (let times = 0; times < 40; times++) begin(50, 'a', 'b')
    expect(broker.broken).toEqual([])
    for (let id = 51; id < 71; id++) begin(id, 'a', 'b')
    expect(broker.broken).toEqual([])
    begin(71, 'a', 'b')
    expect(broker.broken).toEqual([
      'L6 groups get stable: the group billing has started 21 generations in a row with the same members: a, b',
    ])
  })
})
