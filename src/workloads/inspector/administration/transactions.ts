/** Opens a transaction on a scratch topic, and aborts it as `kafka-transactions.sh` does with one that hangs (KIP-664). */

import { apis } from '../../../protocol/apis.ts'
import { ISOLATION_LEVEL } from '../../../protocol/constants.ts'
import type { Inspection } from '../inspection.ts'
import { createScratchLog } from '../scratch-log.ts'

export async function abortTransaction(at: Inspection): Promise<void> {
  const target = await createScratchLog(at, `scratch-hanging-${at.dice.below(1000)}`, {})
  if (target === undefined) return
  const { topic, topicId, node } = target
  const client = at.connect({ requestTimeoutMs: 1000, defaultApiTimeoutMs: 1500 })
  const limits = { transactionTimeoutMs: 2000, deliveryTimeoutMs: 1500, maxBlockMs: 900 }
  const producer = client.transactionalProducer({ ...limits, transactionalId: topic })
  await producer.init()
  producer.begin()
  await producer.send({ topic, partition: 0, key: 'key-0', value: new Uint8Array(4) })
  client.close()
  const topics = [{ name: topic, partitionIndexes: [0] }]
  const describe = () => at.send(apis.describeProducers, () => ({ topics }), node)
  const open = (await describe())?.topics[0]?.partitions[0]?.activeProducers[0]
  if (open === undefined || open.currentTxnStartOffset < 0) return
  const { producerId, producerEpoch, coordinatorEpoch } = open
  const markers = [{ producerId, producerEpoch, coordinatorEpoch, transactionResult: false, topics }]
  await at.send(apis.writeTxnMarkers, () => ({ markers }), node)
  await describe()
  const read = [{ topic, topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }]
  const request = { maxWaitMs: 0, minBytes: 0, isolationLevel: ISOLATION_LEVEL.read_committed, topics: read }
  await at.send(apis.fetch, () => request, node)
}
