import { describe, expect, test } from 'vitest'
import { correctRules } from '../../../../src/broker/rules.ts'
import type { Reply } from '../../../../src/broker/transactions/steps.ts'
import type { TransactionShard } from '../../../../src/broker/transactions/transaction-shard.ts'
import { Transactions, type TransactionsOptions } from '../../../../src/broker/transactions/transactions.ts'
import {
  decoded,
  partitionRecord,
  topicIdOf,
  topicRecord,
} from '../../../../src/properties/fixtures/metadata-records.ts'
import { TRANSACTIONS_TOPIC } from '../../../../src/protocol/constants.ts'
import { errorCode, errorName } from '../../../../src/protocol/errors.ts'
import type {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../../../src/protocol/messages/27-write-txn-markers.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { encodeTransactionRecord } from '../../../../src/protocol/transaction-records.ts'
import { InternalTopic } from '../../../support/broker/coordinator/internal-topic.ts'

const ID = 'payments'
const ordersId = topicIdOf(2)
const producer = { producerId: 70, producerEpoch: 0, protocol: 0 }
const orders = (...indexes: number[]) => new Map([['orders', new Set(indexes)]])

interface Sent extends WriteTxnMarkersRequest {
  readonly to: number
  respond(code: number): void
}

let broker: InternalTopic
let transactions: Transactions
/** The marker requests that have no response yet. */
let sent: Sent[]

/** Starts a coordinator. The two partitions of `orders` are led by brokers 3 and 4. */
async function start(replicas = [1]): Promise<void> {
  broker = await InternalTopic.start(
    { name: TRANSACTIONS_TOPIC, replicas },
    ({ machine, observer, settings, image, partitions }) => {
      sent = []
      const request = (
        to: number,
        _api: unknown,
        body: WriteTxnMarkersRequest,
        _ms: number,
        done: (response: WriteTxnMarkersResponse) => void,
      ) => {
        const respond = (code: number): void => {
          sent = sent.filter((each) => each.respond !== respond)
          const markers = body.markers.map(({ producerId, topics }) => ({
            producerId,
            topics: topics.map(({ name, partitionIndexes }) => ({
              name,
              partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: code })),
            })),
          }))
          done({ markers })
        }
        sent.push({ ...body, to, respond })
      }
      transactions = new Transactions({
        world: machine.world,
        observer,
        settings,
        image,
        partitions,
        rules: correctRules,
        hasFellowVoters: false,
        askController: () => undefined,
        producerIds: { next: (done) => done(undefined, 70) === undefined },
        channel: { request, close: () => undefined } as TransactionsOptions['channel'],
      })
    },
  )
  broker.commit(
    topicRecord('orders', ordersId),
    partitionRecord(ordersId, 0, [3, 4]),
    partitionRecord(ordersId, 1, [4, 3]),
  )
}

function shard(): TransactionShard {
  const found = transactions.shardOf(ID)
  if (typeof found === 'number') throw new Error(errorName(found))
  return found
}

const status = () => shard().states.get(ID)?.status

/** Sends a request and lets a moment pass. The returned list gets the name of the error when the response arrives. */
async function call(send: (replied: (reply: Reply) => void) => void, ms = 5): Promise<readonly string[]> {
  const replies: string[] = []
  send((reply) => replies.push(errorName(reply.errorCode)))
  await broker.pass(ms)
  return replies
}

const init = () => call((replied) => shard().initProducer(ID, { timeoutMs: 60_000, current: undefined }, replied))
const add = (partitions = orders(0, 1)) =>
  call((replied) => shard().addPartitions(ID, { ...producer, partitions }, replied))
const commit = () => call((replied) => shard().endTransaction(ID, { ...producer, isCommit: true }, replied))

async function respondAll(code: number = errorCode.NONE): Promise<void> {
  for (const { respond } of sent) respond(code)
  await broker.pass(5)
}

async function open(replicas = [1]): Promise<void> {
  await start(replicas)
  for (const step of [init, add]) {
    await step()
    if (replicas.length > 1) broker.replicate()
  }
}

describe('a decision', () => {
  test('is neither acknowledged nor sent to partitions before it is committed', async () => {
    await open([1, 2])
    const replies = await commit()
    expect([replies, sent, status()]).toEqual([[], [], 'Ongoing'])
    broker.replicate()
    await broker.pass(5)
    expect([replies, sent.map(({ to }) => to), status()]).toEqual([['NONE'], [3, 4], 'PrepareCommit'])
  })

  test('takes effect if it is committed after its request has timed out', async () => {
    await open([1, 2])
    const replies = await commit()
    await broker.pass(16_000)
    expect([replies, await commit()]).toEqual([['COORDINATOR_NOT_AVAILABLE'], ['CONCURRENT_TRANSACTIONS']])
    broker.replicate()
    await broker.pass(5)
    expect(sent).toHaveLength(2)
  })

  test('is completed by the next coordinator, once the records that it loaded are committed', async () => {
    await open([1, 2])
    await commit()
    await broker.restart()
    await broker.pass()
    expect([transactions.shardOf(ID), sent]).toEqual([errorCode.COORDINATOR_LOAD_IN_PROGRESS, []])
    broker.replicate()
    await broker.pass(5)
    expect(sent[0]?.markers).toMatchObject([{ producerId: 70, transactionResult: true }])
    await respondAll()
    broker.replicate()
    expect(status()).toBe('CompleteCommit')
  })

  test('is not appended while too few replicas are in sync', async () => {
    await open([1, 2])
    broker.commit(
      decoded({
        type: 'ConfigRecord',
        version: 0,
        resourceType: 2,
        resourceName: TRANSACTIONS_TOPIC,
        name: 'min.insync.replicas',
        value: '2',
      }),
      decoded({ type: 'PartitionChangeRecord', version: 2, topicId: topicIdOf(1), partitionId: 0, isr: [1] }),
    )
    const { endOffset } = broker.partition().log
    expect([await commit(), broker.partition().log.endOffset]).toEqual([['COORDINATOR_NOT_AVAILABLE'], endOffset])
  })
})

describe('markers', () => {
  test('are retried until every partition has one', async () => {
    await open()
    await commit()
    sent[0]!.respond(errorCode.NONE)
    await respondAll(errorCode.NOT_ENOUGH_REPLICAS)
    await broker.pass(100)
    expect([sent.map(({ to }) => to), status()]).toEqual([[4], 'PrepareCommit'])
    await respondAll()
    expect(status()).toBe('CompleteCommit')
  })

  test('follow a new leader without waiting for the old one', async () => {
    await open()
    await commit()
    sent[1]!.respond(errorCode.NONE)
    broker.commit(decoded({ type: 'PartitionChangeRecord', version: 2, topicId: ordersId, partitionId: 0, leader: 4 }))
    await broker.pass(5)
    expect(sent[1]).toMatchObject({ to: 4, markers: [{ topics: [{ partitionIndexes: [0] }] }] })
    sent[1]!.respond(errorCode.NONE)
    await broker.pass(5)
    expect(status()).toBe('CompleteCommit')
  })

  test('are not needed for a deleted topic', async () => {
    await open()
    await commit()
    broker.commit(decoded({ type: 'RemoveTopicRecord', version: 0, topicId: ordersId }))
    await broker.pass(5)
    expect(status()).toBe('CompleteCommit')
  })
})

describe('the next transaction', () => {
  test('begins as soon as the previous one is complete', async () => {
    await open()
    await commit()
    const replies = [await add(orders(0)), await add(orders(1))]
    await respondAll()
    expect([replies.flat(), shard().states.get(ID)?.partitions]).toEqual([['NONE', 'NONE'], orders(0, 1)])
  })

  test('is refused if the markers take longer', async () => {
    await open()
    await commit()
    const replies = await add()
    await broker.pass(50)
    expect(replies).toEqual(['CONCURRENT_TRANSACTIONS'])
  })
})

test('a transaction is aborted after its timeout, which fences the producer, and the id is deleted after a week', async () => {
  await open()
  await broker.pass(59_000)
  expect(status()).toBe('Ongoing')
  await broker.pass(12_000)
  expect(sent[0]?.markers).toMatchObject([{ producerEpoch: 1, transactionResult: false }])
  await respondAll()
  expect(await commit()).toEqual(['PRODUCER_FENCED'])
  await broker.pass(604_000_000)
  expect(status()).toBe('CompleteAbort')
  await broker.pass(4_500_000)
  await broker.restart()
  await broker.pass()
  expect(await commit()).toEqual(['INVALID_PRODUCER_ID_MAPPING'])
})

test('a transaction cannot grow beyond the size of a record, and can still commit', async () => {
  await open()
  const indexes = new Set(Array.from({ length: 270_000 }, (_, index) => index))
  expect([await add(new Map([['orders', indexes]])), await commit()]).toEqual([['UNKNOWN_SERVER_ERROR'], ['NONE']])
})

test('a partition with an impossible state is not served, and nothing in it is deleted', async () => {
  await open()
  const fields = {
    transactionTimeoutMs: 1,
    transactionPartitions: null,
    transactionLastUpdateTimestampMs: 0,
    transactionStartTimestampMs: 0,
  }
  const record = encodeTransactionRecord({
    transactionalId: ID,
    value: { version: 0, ...producer, ...fields, transactionStatus: 99 },
  })
  broker
    .partition()
    .asLeader.append(
      encodeBatch({ baseOffset: 0, records: [{ ...record, timestamp: 0 }] }, broker.machine.world.codecs.crc32c),
    )
  await broker.restart()
  await broker.pass()
  expect([transactions.shardOf(ID), broker.partition().log.endOffset]).toEqual([errorCode.NOT_COORDINATOR, 3])
  expect(broker.lines.at(-1)).toMatch(
    /the transactions that are stored in it are not served.*status 99.*Nothing was deleted/,
  )
})
