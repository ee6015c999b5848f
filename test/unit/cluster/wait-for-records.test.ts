import { describe, expect, test } from 'vitest'
import { startCluster } from '../../../src/cluster/start-cluster.ts'
import { equalsDeeply } from '../../../src/cluster/topics/compare-topic.ts'

describe('waitForRecords', () => {
  test('waits for the topic and for its records', async () => {
    await using cluster = await startCluster()
    const waiting = cluster.waitForRecords('late', [{ key: 'a', value: { total: 3 } }])
    await cluster.createTopics(['late'])
    await cluster.produce('late', [{ key: 'a', value: '{"total":3}' }])
    await waiting
  })

  test('fails with the records that the topic has', async () => {
    await using cluster = await startCluster({ topics: ['orders'] })
    await cluster.produce('orders', [{ key: 'a' }])
    await expect(cluster.waitForRecords('orders', [{ key: 'b' }], { withinMs: 50 })).rejects.toThrow(
      "the topic orders did not get these 1 records within 50 ms; it has 1: [ { key: 'a' } ]",
    )
    await expect(cluster.waitForRecords('nowhere', [], { withinMs: 0 })).rejects.toThrow('there is no such topic')
    await expect(cluster.waitForRecords('order', [], { withinMs: 0 })).rejects.toThrow(
      'There is no topic order; did you mean orders? The topics are: orders.',
    )
    await expect(cluster.records('order')).rejects.toThrow('; did you mean orders?')
    await expect(cluster.leaderOf('order', 0)).rejects.toThrow('; did you mean orders?')
  })
})

test.each([
  [Buffer.from('a'), new Uint8Array([97]), true],
  [{ a: [1, { b: null }] }, { a: [1, { b: null }] }, true],
  [{ a: 1, b: 2 }, { a: 1 }, false],
  [[1], { 0: 1 }, false],
  ['7', 7, false],
  [{ a: 'x-1' }, { a: expect.stringMatching(/^x/) }, true],
  [{ a: 'y' }, { a: expect.stringMatching(/^x/) }, false],
  [null, {}, false],
])('%j and %j are the same: %s', (actual, expected, isSame) => {
  expect(equalsDeeply(actual, expected)).toBe(isSame)
})
