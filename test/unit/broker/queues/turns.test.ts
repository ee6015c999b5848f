/** The partitions of a share session take turns, although their states are confirmed at different times. */

import { expect, it } from 'vitest'
import { ByteBudget } from '../../../../src/broker/delayed/byte-budget.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { Queues } from '../../../../src/broker/queues/queues.ts'
import { queueRules } from '../../../../src/broker/queues/rules.ts'
import type { StateClient } from '../../../../src/broker/queues/stored-state.ts'
import { batchOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { decoded, partitionRecord } from '../../../../src/properties/fixtures/metadata-records.ts'
import { requestsOf } from '../../../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { BufferPool } from '../../../../src/world/buffer-pool.ts'
import { type Asked, askHandler } from '../../../support/broker/handlers/ask-handler.ts'
import { appendAsVerified } from '../../../support/broker/verified-append.ts'
import { PartitionFixture } from '../handlers/partition-fixture.ts'

/** Two partitions have a backlog, and both are loaded. `delaysMs` has the response time of each one's share coordinator. */
async function start(maxWaitMs: number) {
  const broker = await PartitionFixture.start()
  const { machine, image, settings, partitions } = broker
  const { world } = machine
  const { topicId } = broker.orders
  broker.commit(
    decoded({ type: 'FeatureLevelRecord', version: 0, name: 'share.version', featureLevel: 1 }),
    partitionRecord(topicId, 1),
  )
  await broker.pass()
  for (const index of [0, 1])
    for (let count = 0; count < 20; count++) appendAsVerified(partitions.get('orders', index)!, batchOf())
  const delaysMs = [1, 1]
  const state = { stateEpoch: 1, startOffset: 0, deliveryCompleteCount: 0, stateBatches: [] }
  const client: StateClient = {
    call: (_operation, { partition }, _fields, done) =>
      void world.clock.setTimer(delaysMs[partition]! * 1000, () => done(errorCode.NONE, state as never)),
  }
  const buffers = new BufferPool({ idleBytesMax: 0 })
  const parts = { image, settings, partitions, buffers, observer: new Observer(world.trace) }
  const queues = new Queues({ ...parts, clock: world.clock, rules: queueRules, client })
  const services = { ...parts, world, queues, fetchBytes: new ByteBudget(2 ** 20) }
  let answeredUs = 0
  const asked: Asked = {
    services,
    listener: 'broker',
    run: (begin) =>
      new Promise((resolve) =>
        begin((response) => {
          answeredUs = world.clock.monotonicUs()
          resolve(response)
        }),
      ),
  }
  const topics = [
    { topicId, partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, acknowledgementBatches: [] })) },
  ]
  const next = requestsOf('ann', topicId)

  /** The partition that each fetch has got, and how long it has taken. */
  async function fetch(count: number, pauseMs: number) {
    const results: { readonly partition: number | undefined; readonly ms: number }[] = []
    while (results.length < count) {
      await broker.pass(pauseMs)
      const startedUs = world.clock.monotonicUs()
      const response = askHandler(asked, apis.shareFetch, 2, next([], { topics, maxRecords: 1, maxWaitMs }))
      while (answeredUs < startedUs) await broker.pass(10)
      const { responses } = await response
      const served = responses[0]?.partitions.find(({ acquiredRecords }) => acquiredRecords.length > 0)
      results.push({ partition: served?.partitionIndex, ms: (answeredUs - startedUs) / 1000 })
    }
    return results
  }
  await fetch(2, 100)
  return { delaysMs, fetch }
}

it.each([0, 500, 5000])('a slow member that waits for %i ms gets each partition in turn', async (maxWaitMs) => {
  const { delaysMs, fetch } = await start(maxWaitMs)
  delaysMs[1] = 20
  expect((await fetch(4, 1500)).map(({ partition }) => partition)).toEqual([0, 1, 0, 1])
})

it('a share coordinator that does not respond delays the other partitions only once', async () => {
  const { delaysMs, fetch } = await start(5000)
  await fetch(1, 100)
  delaysMs[1] = 60_000
  const results = [...(await fetch(1, 1500)), ...(await fetch(5, 10))]
  expect(results.map(({ partition }) => partition)).toEqual([0, 0, 0, 0, 0, 0])
  expect(results.map(({ ms }) => Math.round(ms / 500))).toEqual([1, 0, 0, 0, 0, 0])
})
