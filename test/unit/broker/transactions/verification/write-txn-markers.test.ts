import { beforeEach, describe, expect, it } from 'vitest'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import type { WriteTxnMarkersRequest } from '../../../../../src/protocol/messages/27-write-txn-markers.ts'
import { PartitionFixture } from '../../handlers/partition-fixture.ts'

type Marker = WriteTxnMarkersRequest['markers'][number]

let broker: PartitionFixture

function open(producerEpoch: number, baseSequence = 0): void {
  broker.append({ producerId: 7, producerEpoch, baseSequence, isTransactional: true })
}

beforeEach(async () => {
  broker = await PartitionFixture.start()
  open(4)
})

const to = (name: string, ...partitionIndexes: number[]) => ({ topics: [{ name, partitionIndexes }] })

const marker = (fields: Partial<Marker> = {}): Marker => ({
  producerId: 7,
  producerEpoch: 4,
  transactionResult: true,
  coordinatorEpoch: 3,
  transactionVersion: 0,
  ...to('orders', 0),
  ...fields,
})

async function write(...markers: readonly Partial<Marker>[]): Promise<readonly number[]> {
  const response = await broker.ask(apis.writeTxnMarkers, 2, { markers: markers.map(marker) })
  return response.markers.flatMap(({ topics }) =>
    topics.flatMap(({ partitions }) => partitions.map((one) => one.errorCode)),
  )
}

async function described() {
  const { topics } = await broker.ask(apis.describeProducers, 0, to('orders', 0))
  return topics[0]!.partitions[0]!.activeProducers
}

describe('a marker', () => {
  it('ends the transaction, as DescribeProducers shows', async () => {
    expect(await described()).toMatchObject([{ producerEpoch: 4, coordinatorEpoch: -1, currentTxnStartOffset: 0 }])
    expect(await write({ producerEpoch: 5, transactionVersion: 2 })).toEqual([errorCode.NONE])
    expect(broker.orders.readableEnd('committed')).toBe(2)
    expect(await described()).toMatchObject([{ producerEpoch: 5, coordinatorEpoch: 3, currentTxnStartOffset: -1 }])
  })

  it.each([
    [3, 0, 'INVALID_PRODUCER_EPOCH'],
    [4, 1, 'NONE'],
    [4, -128, 'NONE'],
    [4, 2, 'INVALID_PRODUCER_EPOCH'],
    [4, 127, 'INVALID_PRODUCER_EPOCH'],
    [32_767, 2, 'NONE'],
  ] as const)(
    'of epoch %i and version %i for a transaction of epoch 4 gets %s',
    async (producerEpoch, transactionVersion, expected) => {
      expect(await write({ producerEpoch, transactionVersion })).toEqual([errorCode[expected]])
      expect(broker.orders.readableEnd('committed')).toBe(expected === 'NONE' ? 2 : 0)
    },
  )

  it('of version 2 may be repeated until the next transaction begins', async () => {
    const bumped = { producerEpoch: 5, transactionVersion: 2 }
    expect([await write(bumped), await write(bumped)]).toEqual([[0], [0]])
    open(5)
    expect(await write(bumped)).toEqual([errorCode.INVALID_PRODUCER_EPOCH])
  })

  it('of a replaced coordinator does not end the next transaction, even after a restart', async () => {
    await write({})
    open(4, 1)
    await broker.crash('kill')
    expect(await write({ coordinatorEpoch: 2 })).toEqual([errorCode.TRANSACTION_COORDINATOR_FENCED])
    expect(broker.orders.readableEnd('committed')).toBe(2)
  })

  it('restarts the expiry of its producer, which does not expire while the transaction is open', async () => {
    const { log } = broker.orders
    const { clock } = broker.machine.world
    await broker.pass(2000)
    log.expireProducers(clock.wallMs(), 1000)
    expect(await described()).toMatchObject([{ currentTxnStartOffset: 0 }])
    const beforeMs = clock.wallMs()
    await write({})
    expect((await described())[0]!.lastTimestamp).toBeGreaterThanOrEqual(beforeMs)
    log.expireProducers(clock.wallMs() + 1000, 1000)
    expect(await described()).toEqual([])
  })

  it('is still needed after the first records of its transaction were deleted', async () => {
    open(4, 1)
    const request = { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 1 }] }], timeoutMs: 1000 }
    await broker.ask(apis.deleteRecords, 2, request)
    await broker.crash('kill')
    expect([broker.orders.log.startOffset, broker.orders.readableEnd('committed')]).toEqual([1, 1])
    await write({ transactionResult: false })
    expect(broker.orders.readableEnd('committed')).toBe(3)
  })

  it('is not confirmed before the in-sync replicas have it', async () => {
    broker.commit(partitionRecord(topicIdOf(1), 1, [1, 2]))
    expect(await write(to('orders', 0, 1))).toEqual([errorCode.NONE, errorCode.REQUEST_TIMED_OUT])
  })

  it('is not appended below min.insync.replicas, or by a follower', async () => {
    broker.addFollower(2)
    broker.configure({ 'min.insync.replicas': '2' })
    expect(await write({})).toEqual([errorCode.NOT_ENOUGH_REPLICAS])
    broker.elect(-1)
    expect(await write({})).toEqual([errorCode.NOT_LEADER_OR_FOLLOWER])
    expect(broker.orders.log.endOffset).toBe(1)
  })
})

describe('bad input', () => {
  it.each([
    ['an unknown topic', to('', 0), 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['a negative partition', to('orders', -1), 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['a negative producer id', { producerId: -1 }, 'INVALID_REQUEST'],
    ['a negative epoch', { producerEpoch: -1 }, 'INVALID_REQUEST'],
    ['the smallest coordinator epoch', { coordinatorEpoch: -(2 ** 31) }, 'TRANSACTION_COORDINATOR_FENCED'],
    ['the topic of the coordinators', to('__transaction_state', 0), 'INVALID_TOPIC_EXCEPTION'],
  ] as const)('with %s is refused', async (_, fields, expected) => {
    broker.commit(topicRecord('__transaction_state', topicIdOf(3)), partitionRecord(topicIdOf(3), 0))
    expect(await write(fields)).toEqual([errorCode[expected]])
    expect(broker.orders.log.endOffset).toBe(1)
  })

  it('without markers or partitions gets an empty response', async () => {
    expect([await write(), await write(to('orders'))]).toEqual([[], []])
  })

  it('that repeats a partition appends one marker', async () => {
    expect(await write(to('orders', 0, 0, 0))).toEqual([errorCode.NONE])
    expect(broker.orders.log.endOffset).toBe(2)
  })
})
