/** Well-formed requests with extreme values. `npm run test:long extreme-values` sends a million of them. */

import { describe, expect, it } from 'vitest'
import { BrokerCluster } from '../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import { decodeRequestBody } from '../../../src/protocol/headers.ts'
import { ZERO_UUID } from '../../../src/protocol/uuid.ts'
import { EPISODE_REQUESTS, runEpisode } from '../../../tools/soak/extremes/episode.ts'
import { Tally } from '../../../tools/soak/extremes/tally.ts'
import { amount } from '../../support/amount.ts'

const LONG_MAX = '9223372036854775807'
const CONTROLLER_PORT = 9093

describe('generated requests with extreme values', () => {
  const seeds = Array.from({ length: amount(15, 1) }, (_, index) => index + 1)

  it.each(seeds)('crash no node, before or after a restart: seed %i', { timeout: 120_000 }, async (seed) => {
    const tally = new Tally()
    expect(await runEpisode(seed, tally)).toBeUndefined()
    expect(tally.requests).toBe(EPISODE_REQUESTS)
    expect(tally.restarts).toBeGreaterThan(0)
    const stateful = ['Produce', 'OffsetCommit', 'ConsumerGroupHeartbeat', 'IncrementalAlterConfigs']
    expect(stateful.filter((name) => tally.apis.get(`broker ${name}`)!.succeededWithExtremes === 0)).toEqual([])
  })
})

describe('a broker', () => {
  it('deletes a topic whose files are to be kept for Long.MAX_VALUE ms', async () => {
    const cluster = await BrokerCluster.start({ brokers: 1, settings: { 'log.cleaner.backoff.ms': LONG_MAX } })
    await cluster.create('orders', 1, { 'file.delete.delay.ms': LONG_MAX })
    await cluster.ask(1, apis.deleteTopics, { topics: [{ name: 'orders', topicId: ZERO_UUID }], timeoutMs: 1000 })
    await cluster.pass(1000)
    expect(cluster.partition(1)).toBeUndefined()
  })

  it('responds with a shortened message if the error quotes a string of the greatest length', async () => {
    const cluster = await BrokerCluster.start({ brokers: 1 })
    const topic = {
      name: `x${'😀'.repeat(8191)}`,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }
    const configs = [{ name: topic.name, value: '1' }]
    const { topics } = await cluster.ask(1, apis.createTopics, { topics: [{ ...topic, name: 'orders', configs }] })
    expect(topics).toMatchObject([{ errorCode: errorCode.INVALID_CONFIG, errorMessage: expect.stringMatching(/😀…$/) }])
  })

  it('reads an offset of Long.MAX_VALUE as the largest safe integer', () => {
    const topic = [0, 0, 0, 1, 0, 1, 0x74]
    const partition = [0, 0, 0, 1, 0, 0, 0, 0, 0x7f, ...Array<number>(7).fill(0xff)]
    const { topics } = decodeRequestBody(apis.deleteRecords, 0, Uint8Array.of(...topic, ...partition, 0, 0, 0, 0), 0)
    expect(topics[0]!.partitions[0]!.offset).toBe(Number.MAX_SAFE_INTEGER)
  })
})

describe('a voter', () => {
  it('refuses the largest epoch, after which no election would be possible', async () => {
    const cluster = await BrokerCluster.start()
    const partitions = [{ partitionIndex: 0, leaderId: 2, leaderEpoch: 2 ** 31 - 1 }]
    const request = { topics: [{ topicName: '__cluster_metadata', partitions }] }
    const response = await cluster.ask(1, apis.beginQuorumEpoch, request, CONTROLLER_PORT)
    expect(response.errorCode).toBe(errorCode.INVALID_REQUEST)
    await cluster.create('orders', 3)
  })
})
