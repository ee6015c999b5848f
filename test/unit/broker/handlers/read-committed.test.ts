/** What consumers that want committed transactions only receive from Fetch and ListOffsets. */

import { beforeEach, describe, expect, it } from 'vitest'
import { markerOf, type Sent } from '../../../../src/properties/fixtures/log-fixture.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { batchBaseOffset, batchBytes } from '../../../../src/protocol/record-batch.ts'
import { PartitionFixture } from './partition-fixture.ts'

const UNCOMMITTED = 0
const COMMITTED = 1

let broker: PartitionFixture

const inTransaction = (producerId: number, baseSequence = 0): Sent => ({
  producerId,
  producerEpoch: 0,
  baseSequence,
  isTransactional: true,
})

function end(type: 'ABORT' | 'COMMIT', producerId: number): void {
  expect(broker.orders.asLeader.append(markerOf(type, producerId)).kind).toBe('appended')
  broker.partitions.completeWaiting()
}

beforeEach(async () => {
  broker = await PartitionFixture.start()
  // 0: aborted, 1: committed, 2: committed alone, 3 and 4: markers, 5: open, 6: behind it.
  broker.append(inTransaction(7), inTransaction(8), {})
  end('ABORT', 7)
  end('COMMIT', 8)
  broker.append(inTransaction(9), {})
})

async function fetch(isolationLevel: number, fetchOffset = 0) {
  const partition = { partition: 0, fetchOffset, partitionMaxBytes: 1_000_000 }
  const { responses } = await broker.ask(apis.fetch, 12, {
    maxWaitMs: 0,
    minBytes: 1,
    isolationLevel,
    topics: [{ topic: 'orders', partitions: [partition] }],
  })
  const { records, lastStableOffset, highWatermark, abortedTransactions } = responses[0]!.partitions[0]!
  const offsets: number[] = []
  for (let at = 0; at < records!.length; at += batchBytes(records!, at)) offsets.push(batchBaseOffset(records!, at))
  return { offsets, lastStableOffset, highWatermark, abortedTransactions }
}

async function latest(isolationLevel: number): Promise<number> {
  const asked = { partitionIndex: 0, timestamp: -1 }
  const request = { replicaId: -1, isolationLevel, topics: [{ name: 'orders', partitions: [asked] }] }
  const { topics } = await broker.ask(apis.listOffsets, 7, request)
  return topics[0]!.partitions[0]!.offset
}

describe('a consumer of committed records', () => {
  it('reads up to the first open transaction, and learns which were aborted', async () => {
    expect(await fetch(COMMITTED)).toEqual({
      offsets: [0, 1, 2, 3, 4],
      lastStableOffset: 5,
      highWatermark: 7,
      abortedTransactions: [{ producerId: 7, firstOffset: 0 }],
    })
    expect(await latest(COMMITTED)).toBe(5)
  })

  it('is not sent aborted transactions that have no records in the fetched range', async () => {
    expect((await fetch(COMMITTED, 4)).abortedTransactions).toEqual([])
  })

  it('reads on once the transaction has ended', async () => {
    end('COMMIT', 9)
    expect(await fetch(COMMITTED, 5)).toMatchObject({ offsets: [5, 6, 7], lastStableOffset: 8 })
    expect(await latest(COMMITTED)).toBe(8)
  })

  it('that waits is answered when the transaction ends, not when later records arrive', async () => {
    const asked = { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 5, partitionMaxBytes: 1_000_000 }] }
    const request = { maxWaitMs: 10_000, minBytes: 1, isolationLevel: COMMITTED, topics: [asked] }
    const { clock } = broker.machine.world
    const beganUs = clock.monotonicUs()
    let isAnswered = false
    const answer = broker.ask(apis.fetch, 12, request).then((response) => {
      isAnswered = true
      return response
    })
    broker.append({})
    expect(isAnswered).toBe(false)
    end('COMMIT', 9)
    expect((await answer).responses[0]!.partitions[0]!.lastStableOffset).toBe(9)
    expect(clock.monotonicUs() - beganUs).toBeLessThan(1_000_000)
  })
})

it('a consumer of all records reads open and aborted transactions too', async () => {
  expect(await fetch(UNCOMMITTED)).toMatchObject({ offsets: [0, 1, 2, 3, 4, 5, 6], abortedTransactions: null })
  expect(await latest(UNCOMMITTED)).toBe(7)
})
