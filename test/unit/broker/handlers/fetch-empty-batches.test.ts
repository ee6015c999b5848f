/** Fetches from a log in which compaction has left batches without records. */

import { describe, expect, it } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { batchBaseOffset, batchBytes, batchRecordCount } from '../../../../src/protocol/record-batch.ts'
import { appendKeyed, clean } from '../../../support/broker/cleaner-fixture.ts'
import { PartitionFixture } from './partition-fixture.ts'

/** A compacted log in which each of `producers` idempotent producers keeps an empty batch, followed by two records. */
async function compacted(producers: number, segmentBytes: number, pieceBytes: number): Promise<PartitionFixture> {
  const broker = await PartitionFixture.start(
    { 'cleanup.policy': 'compact', 'internal.segment.bytes': String(segmentBytes), 'index.interval.bytes': '100' },
    { settings: { 'internal.fetch.piece.bytes': String(pieceBytes) } },
  )
  const { log } = broker.orders
  for (let producerId = 0; producerId < producers; producerId++) {
    appendKeyed(log, ['key=old'], { producerId, producerEpoch: 0, baseSequence: 0 })
  }
  appendKeyed(log, [`key=${'x'.repeat(segmentBytes)}`, 'other=last'])
  await clean(broker.machine, log)
  broker.append({})
  return broker
}

/** The batches in the response, as `offset:records`. */
async function fetch(broker: PartitionFixture, fetchOffset: number, partitionMaxBytes: number): Promise<string[]> {
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }] }]
  const { responses } = await broker.ask(apis.fetch, 11, { maxWaitMs: 0, minBytes: 1, topics })
  return describeBatches(responses[0]!.partitions[0]!.records!)
}

function describeBatches(bytes: Uint8Array): string[] {
  const batches: string[] = []
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
    batches.push(`${batchBaseOffset(bytes, at)}:${batchRecordCount(bytes, at)}`)
  }
  return batches
}

describe('a consumer that fetches at an empty batch', () => {
  it.each([
    ['fill a segment each', 14, 1_000_000, 1_000_000],
    ['share a segment', 10_000, 1_000_000, 1_000_000],
    ['exceed the size limit of the fetch', 10_000, 1_000_000, 100],
    ['are enough to be streamed from disk', 10_000, 400, 1000],
  ])('receives the next record if the empty batches %s', async (_case, segmentBytes, pieceBytes, maxBytes) => {
    const broker = await compacted(30, segmentBytes, pieceBytes)
    for (const offset of [0, 13, 29]) expect(await fetch(broker, offset, maxBytes)).toEqual(['30:1'])
  })

  it('receives empty batches if no record follows below the end, so that its position can reach the end', async () => {
    const { machine, orders } = await compacted(3, 14, 1_000_000)
    const read = { offset: 0, upTo: 3, maxBytes: 1000, atLeastOne: true, skipsEmptyBatches: true }
    const batches = new Promise<Uint8Array>((resolve) =>
      orders.log.read(read, (_error, bytes) => {
        machine.world.promises.mark()
        resolve(bytes)
      }),
    )
    expect(describeBatches(await machine.run(batches))).toEqual(['2:0'])
  })
})

describe('a follower', () => {
  it('receives the empty batches, which hold the state of their producers', async () => {
    const broker = await compacted(3, 10_000, 1_000_000)
    broker.addFollower(2)
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }]
    const { responses } = await broker.ask(apis.fetch, 11, { replicaId: 2, maxWaitMs: 0, minBytes: 1, topics })
    expect(describeBatches(responses[0]!.partitions[0]!.records!)).toEqual(['0:0', '1:0', '2:0'])
  })
})
