/**
 * Reads a log of transactions while the cleaner and retention rewrite it. The transactions overlap and span many small segments,
 * so their markers are far from their records.
 */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE, ISOLATION_LEVEL } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import { sleep } from '../../world/sleep.ts'
import type { Inspection, Target } from './inspection.ts'
import { createScratchLog } from './scratch-log.ts'

const FETCHES_MAX = 30
const READING_US = 1_000_000

export async function exerciseScratchLedger(at: Inspection): Promise<void> {
  const { dice } = at
  const settings = { 'internal.segment.bytes': dice.pick([300, 400]), 'min.cleanable.dirty.ratio': 0 }
  const target = await createScratchLog(at, `scratch-ledger-${dice.below(1000)}`, settings)
  if (target === undefined) return
  await writeTransactions(at, target)
  const rewriting = {
    'cleanup.policy': dice.mostly('compact', ['compact,delete', 'delete'], 6),
    'internal.segment.bytes': dice.mostly('100000', ['1000']),
    'delete.retention.ms': dice.pick(['0', '60000']),
    'retention.bytes': '400',
  }
  const configs = Object.entries(rewriting).map(([name, value]) => ({
    name,
    value,
    configOperation: CONFIG_OPERATION.set,
  }))
  const resources = [{ resourceType: CONFIG_RESOURCE.topic, resourceName: target.topic, configs }]
  await at.send(apis.incrementalAlterConfigs, () => ({ resources, validateOnly: false }))
  await readRepeatedly(at, target)
}

async function writeTransactions({ world, dice, connect }: Inspection, { topic }: Target): Promise<void> {
  const client = connect({ requestTimeoutMs: 1000, defaultApiTimeoutMs: 1500 })
  const limits = { transactionTimeoutMs: 2000, deliveryTimeoutMs: 1500, maxBlockMs: 900 }
  const producers = Array.from({ length: 5 + dice.below(4) }, (_, index) =>
    client.transactionalProducer({ ...limits, transactionalId: `${topic}-${index}` }),
  )
  const record = (bytes: number) => ({ topic, partition: 0, key: `key-${dice.below(4)}`, value: new Uint8Array(bytes) })
  await Promise.all(
    producers.map(async (producer) => {
      await producer.init()
      producer.begin()
      await producer.send(record(4))
    }),
  )
  for (const producer of producers) {
    await producer.send(record(dice.pick([4, 200])))
    await (dice.oneIn(4) ? producer.commit() : producer.abort())
  }
  // The markers follow the responses.
  await sleep(world, 30)
  client.close()
}

/** Reads near the start of the log, without a pause. */
async function readRepeatedly(at: Inspection, { topic, topicId, node }: Target): Promise<void> {
  const { dice, world } = at
  const untilUs = world.clock.monotonicUs() + READING_US
  for (let count = 0; count < FETCHES_MAX && world.clock.monotonicUs() < untilUs; count++) {
    const partitions = [{ partition: 0, fetchOffset: dice.below(4), partitionMaxBytes: 10_000 }]
    const request = {
      maxWaitMs: 0,
      minBytes: 0,
      isolationLevel: ISOLATION_LEVEL.read_committed,
      topics: [{ topic, topicId, partitions }],
    }
    const response = await at.send(apis.fetch, () => request, node)
    if (response?.responses[0]?.partitions[0]?.errorCode !== errorCode.NONE) return
  }
}
