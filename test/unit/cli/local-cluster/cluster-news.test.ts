import { expect, it } from 'vitest'
import { brokerNews, partitionNews } from '../../../../src/cli/local-cluster/cluster-news.ts'
import type { ClusterView, ShownBroker } from '../../../../src/cli/local-cluster/cluster-view.ts'

const broker = (id: number, state: ShownBroker['state'], failure?: string): ShownBroker => ({
  id,
  endpoint: `127.0.0.1:${9091 + id}`,
  state,
  failure,
})

/** One partition on both brokers. */
const view = (second: ShownBroker, controller: number | undefined, leader: number, inSync: number[]): ClusterView => ({
  brokers: [broker(1, 'running'), second],
  picture: {
    controller,
    partitions: [
      {
        topic: 'orders',
        partition: 0,
        leader,
        replicas: [1, 2].map((id) => ({ broker: id, isInSync: inSync.includes(id), behind: 0 })),
      },
    ],
  },
})

it('what changes in a cluster is reported once, by broker', () => {
  const before = view(broker(2, 'running'), 2, 2, [1, 2])
  const after = view(broker(2, 'down', 'it ended with SIGKILL'), undefined, 1, [1])
  expect(brokerNews(before, after)).toEqual([
    'broker 2 is down: it ended with SIGKILL',
    'there is no active controller',
  ])
  expect(partitionNews(before, after)).toEqual([
    'broker 1 leads 1 partition, 1 of 1 replica in sync',
    'broker 2 leads 0 partitions, 0 of 1 replica in sync',
  ])
  expect([...brokerNews(after, after), ...partitionNews(after, after)]).toEqual([])
})

it('partitions without a leader are counted', () => {
  const led = view(broker(2, 'running'), 1, 1, [1])
  const leaderless = view(broker(2, 'running'), 1, -1, [1])
  expect(partitionNews(led, leaderless)).toContain('1 partition without a leader')
  expect(partitionNews(leaderless, led)).toContain('every partition has a leader')
})
