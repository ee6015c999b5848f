import '../../../../src/testing/matchers/vitest.ts'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Cluster } from '../../../../src/cluster/cluster.ts'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'

let cluster: Cluster

beforeAll(async () => {
  cluster = await startCluster({ topics: { orders: {}, spread: { partitions: 2 }, empty: {} } })
  await cluster.produce('orders', [
    { key: 'o-1', value: '{"total":3}', headers: { trace: 'a' } },
    { key: 'o-2', value: null },
  ])
  await cluster.produce('spread', [
    { partition: 0, key: 'a', value: '1' },
    { partition: 1, key: 'b', value: '2' },
  ])
})
afterAll(() => cluster.close())

/** What the assertion says when it fails. */
async function complaint(assertion: () => unknown): Promise<string> {
  try {
    await assertion()
  } catch (error) {
    return (error as Error).message
  }
  return 'nothing'
}

describe('toHaveRecords', () => {
  test('compares the given fields as text, as bytes, as JSON, or by a matcher', async () => {
    await expect(cluster).toHaveRecords('orders', [{ key: 'o-1' }, { key: 'o-2' }])
    await expect(cluster).toHaveRecords('orders', [
      { value: { total: 3 }, headers: { trace: 'a' }, offset: 0 },
      { value: null, partition: 0, headers: {} },
    ])
    await expect(cluster).toHaveRecords('orders', [
      { key: expect.stringMatching(/^o-\d$/) },
      { key: new Uint8Array([0x6f, 0x2d, 0x32]), timestampMs: expect.any(Number) as number },
    ])
    await expect(cluster).toHaveRecords('empty', [])
  })

  test.each([
    ['another key', [{ key: 'o-1' }, { key: 'o-3' }]],
    ['another order', [{ key: 'o-2' }, { key: 'o-1' }]],
    ['one too few', [{ key: 'o-1' }]],
    ['one too many', [{ key: 'o-1' }, { key: 'o-2' }, {}]],
    ['null for text', [{ key: 'o-1' }, { value: '' }]],
    ['other JSON', [{ value: { total: 4 } }, {}]],
    ['other headers', [{ headers: {} }, {}]],
  ])('detects %s', async (_, expected) => {
    await expect(cluster).not.toHaveRecords('orders', expected)
    const said = await complaint(() => expect(cluster).toHaveRecords('orders', expected))
    expect(said).toContain(`the topic orders was expected to have these ${expected.length} records; it has 2`)
  })

  test('matches records of several partitions in any order, each only once', async () => {
    await expect(cluster).toHaveRecords('spread', [{ key: 'b' }, { key: 'a' }])
    // The first expectation fits both; it must not take the only one that fits the second.
    await expect(cluster).toHaveRecords('spread', [{}, { key: 'a' }])
    await expect(cluster).not.toHaveRecords('spread', [{ key: 'a' }, { key: 'a' }])
  })

  test('waits if it is asked to, and no longer than it must', async () => {
    const before = performance.now()
    const late = expect(cluster).toHaveRecords('empty', [{ value: 'late' }], { withinMs: 20_000 })
    await cluster.produce('empty', [{ value: 'late' }])
    await late
    expect(performance.now() - before).toBeLessThan(10_000)
  })

  test('checks again if the topic does not exist at first', async () => {
    // Topics are looked up in this process, long before a broker has created one.
    const later = expect(cluster).toHaveTopic('later', { withinMs: 20_000 })
    await cluster.createTopics(['later'])
    await later
  })
})

describe('the other matchers', () => {
  test('toHaveTopic looks for a topic, and for its partitions', async () => {
    await expect(cluster).toHaveTopic('spread')
    await expect(cluster).toHaveTopic('spread', { partitions: 2 })
    await expect(cluster).not.toHaveTopic('spread', { partitions: 3 })
    await expect(cluster).not.toHaveTopic('nowhere')
    expect(await complaint(() => expect(cluster).toHaveTopic('nowhere'))).toBe(
      'the cluster was expected to have a topic nowhere; there are: empty, later, orders, spread',
    )
  })

  test('toHaveLeader looks for a running leader', async () => {
    await using other = await startCluster({ topics: ['orders'] })
    await expect(other).toHaveLeader('orders', 0)
    await expect(other).toHaveLeader('orders', 0, { broker: 1 })
    await expect(other).not.toHaveLeader('orders', 0, { broker: 2 })
    await expect(other).not.toHaveLeader('orders', 1)
    expect(await complaint(() => expect(other).toHaveLeader('orders', 1))).toContain('there is none')
  })

  test('toHold checks the result of a simulated run', async () => {
    const violation = { kind: 'safety', invariant: 'S1 acknowledged records survive', message: 'one is gone' }
    expect({ violations: [] }).toHold()
    expect({ violations: [violation] }).not.toHold()
    expect(await complaint(() => expect({ violations: [violation] }).toHold())).toContain('one is gone')
  })

  test('explain what they expect if they get another kind of value', async () => {
    expect(await complaint(() => expect({}).toHaveTopic('orders'))).toContain('that startCluster() has started')
    expect(await complaint(() => expect({}).toHold())).toContain('the result of simulate()')
  })
})

describe('toHaveCommitted', () => {
  test('compares the committed offsets of a group, partition by partition', async () => {
    const member = cluster.client().groupConsumer({ groupId: 'counters', topics: ['spread'] })
    await expect(cluster).toHaveCommitted('counters', 'spread', [null, null])
    while ((await member.poll(1000)).kind !== 'assigned');
    await member.commit([{ topic: 'spread', partition: 1, offset: 1 }])
    await expect(cluster).toHaveCommitted('counters', 'spread', [null, 1])
    await expect(cluster).not.toHaveCommitted('counters', 'spread', [0, 1])
    expect(await cluster.groups()).toMatchObject([{ name: 'counters', state: 'Stable', members: ['samsa-client'] }])
    const said = await complaint(() => expect(cluster).toHaveCommitted('counters', 'spread', [1, 1]))
    expect(said).toContain('was expected to have [1, 1] committed in spread; it has [none, 1]')
    expect(said).toContain('The group counters is Stable and has 1 member: samsa-client (spread-0, spread-1).')
    expect(await complaint(() => expect(cluster).toHaveCommitted('counter', 'spraed', [1, 1]))).toMatch(
      /no topic spraed; did you mean spread\?.*\nThere is no group counter; did you mean counters\?/,
    )
    await member.leave()
  })
})
