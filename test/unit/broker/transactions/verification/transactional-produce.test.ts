import { beforeEach, describe, expect, it } from 'vitest'
import { handleProduce } from '../../../../../src/broker/handlers/00-produce.ts'
import type { RequestContext } from '../../../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../../../src/broker/handlers/services.ts'
import { batchOf, type Sent } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { partitionRecord, topicIdOf } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { BATCH_FIELD } from '../../../../../src/protocol/record-batch.ts'
import { PartitionFixture } from '../../handlers/partition-fixture.ts'
import { ScriptedCoordinator } from './scripted-coordinator.ts'

let broker: PartitionFixture
let coordinator: ScriptedCoordinator

async function start(settings: Readonly<Record<string, string>> = {}): Promise<void> {
  broker = await PartitionFixture.start({}, { settings })
  coordinator = new ScriptedCoordinator(broker)
}

beforeEach(() => start())

const batch = (baseSequence: number, sent: Sent = {}): Uint8Array =>
  batchOf({ producerId: 7, producerEpoch: 1, baseSequence, isTransactional: true, ...sent })

/** A request with one batch for each of the first partitions of `orders`. */
function requestOf(batches: readonly Uint8Array[]) {
  const partitionData = batches.map((records, index) => ({ index, records }))
  return { transactionalId: 'shop', acks: -1, timeoutMs: 1000, topicData: [{ name: 'orders', partitionData }] }
}

async function produceAll(version: number, ...batches: readonly Uint8Array[]): Promise<readonly number[]> {
  const { responses } = await broker.ask(apis.produce, version, requestOf(batches))
  return responses[0]!.partitionResponses.map((result) => result.errorCode)
}

const produce = async (version: number, records: Uint8Array) => (await produceAll(version, records))[0]

function abort(producerEpoch: number, transactionVersion: number): void {
  const marker = { producerId: 7, producerEpoch, coordinatorEpoch: 3, isCommitted: false, transactionVersion }
  expect(broker.orders.asLeader.appendMarker(marker).kind).toBe('appended')
}

describe('the first batch of a transaction', () => {
  it.each([
    [11, true],
    [12, false],
  ])('waits for the coordinator at version %i, and later batches do not', async (version, verifyOnly) => {
    expect([await produce(version, batch(0)), await produce(version, batch(1))]).toEqual([0, 0])
    const topics = [{ name: 'orders', partitions: [0] }]
    expect(coordinator.requests).toEqual([
      [{ transactionalId: 'shop', producerId: 7, producerEpoch: 1, verifyOnly, topics }],
    ])
    expect([broker.orders.readableEnd('committed'), broker.orders.highWatermark]).toEqual([0, 2])
  })

  it.each([
    [10, 'TRANSACTION_ABORTABLE', 'INVALID_TXN_STATE'],
    [11, 'TRANSACTION_ABORTABLE', 'TRANSACTION_ABORTABLE'],
    [11, 'CONCURRENT_TRANSACTIONS', 'NOT_ENOUGH_REPLICAS'],
    [12, 'PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'],
    [12, 'INVALID_PRODUCER_ID_MAPPING', 'INVALID_PRODUCER_ID_MAPPING'],
    [12, 'OPERATION_NOT_ATTEMPTED', 'NOT_ENOUGH_REPLICAS'],
    [12, 'NOT_COORDINATOR', 'NOT_ENOUGH_REPLICAS'],
    [12, 'COORDINATOR_LOAD_IN_PROGRESS', 'NOT_ENOUGH_REPLICAS'],
    [12, 'COORDINATOR_NOT_AVAILABLE', 'NOT_ENOUGH_REPLICAS'],
  ] as const)('is not appended at version %i after %s, and gets %s', async (version, given, expected) => {
    coordinator.results = [errorCode[given]]
    expect(await produce(version, batch(0))).toBe(errorCode[expected])
    expect(broker.orders.log.endOffset).toBe(0)
  })

  it('can be retried if the coordinator is unknown or does not respond', async () => {
    coordinator.brokerId = -1
    expect(await produce(12, batch(0))).toBe(errorCode.NOT_ENOUGH_REPLICAS)
    coordinator.brokerId = 2
    coordinator.results = ['no response']
    expect(await produce(12, batch(0))).toBe(errorCode.NOT_ENOUGH_REPLICAS)
    expect(await produce(12, batch(0))).toBe(errorCode.NONE)
  })

  it('is not verified by a coordinator whose successor has written a marker', async () => {
    abort(1, 0)
    coordinator.epoch = 2
    expect(await produce(11, batch(0))).toBe(errorCode.NOT_ENOUGH_REPLICAS)
    expect(coordinator.requests).toEqual([])
    coordinator.epoch = 3
    expect(await produce(11, batch(0))).toBe(errorCode.NONE)
  })

  it('is added once the previous transaction has completed, whose marker has the same epoch', async () => {
    coordinator.results = [errorCode.CONCURRENT_TRANSACTIONS]
    coordinator.meanwhile = () => abort(1, 2)
    expect(await produce(12, batch(0))).toBe(errorCode.NONE)
    expect(coordinator.requests).toHaveLength(2)
  })

  it('gets CONCURRENT_TRANSACTIONS after add.partitions.to.txn.retry.backoff.max.ms', async () => {
    await start({ 'add.partitions.to.txn.retry.backoff.ms': '30', 'add.partitions.to.txn.retry.backoff.max.ms': '50' })
    coordinator.results = Array.from({ length: 10 }, () => errorCode.CONCURRENT_TRANSACTIONS)
    expect(await produce(12, batch(0))).toBe(errorCode.CONCURRENT_TRANSACTIONS)
    expect(coordinator.requests).toHaveLength(3)
  })

  it.each([
    [11, 1, 0, 'INVALID_TXN_STATE'],
    [12, 1, 0, 'INVALID_TXN_STATE'],
    [12, 2, 2, 'INVALID_PRODUCER_EPOCH'],
    [11, 0, 0, 'NONE'],
  ] as const)(
    'gets, at version %i, if a marker of epoch %i and transaction version %i overtakes the confirmation: %s',
    async (version, markerEpoch, transactionVersion, expected) => {
      coordinator.meanwhile = () => abort(markerEpoch, transactionVersion)
      expect(await produce(version, batch(0))).toBe(errorCode[expected])
      expect(broker.orders.log.endOffset).toBe(expected === 'NONE' ? 2 : 1)
    },
  )

  it('is not overtaken by the second after its verification has failed', async () => {
    coordinator.results = [errorCode.COORDINATOR_LOAD_IN_PROGRESS]
    expect(await produce(11, batch(5))).toBe(errorCode.NOT_ENOUGH_REPLICAS)
    expect(await produce(11, batch(6))).toBe(errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
    expect([await produce(11, batch(5)), await produce(11, batch(6))]).toEqual([0, 0])
  })

  it('is accepted after a late batch of the previous transaction was refused', async () => {
    await produce(11, batch(0))
    abort(1, 0)
    coordinator.results = [errorCode.TRANSACTION_ABORTABLE]
    expect(await produce(11, batch(0))).toBe(errorCode.TRANSACTION_ABORTABLE)
    expect(await produce(11, batch(1))).toBe(errorCode.NONE)
  })

  it('must have sequence number 0 from version 12', async () => {
    expect(await produce(12, batch(1))).toBe(errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
    expect(await produce(12, batch(0))).toBe(errorCode.NONE)
  })

  it('is refused if the broker has lost the leadership meanwhile', async () => {
    coordinator.meanwhile = () => broker.elect(-1)
    expect(await produce(9, batch(0))).toBe(errorCode.NOT_LEADER_OR_FOLLOWER)
  })

  it('is added, but not verified, if verification is disabled', async () => {
    await start({ 'transaction.partition.verification.enable': 'false' })
    expect(await produce(11, batch(0))).toBe(errorCode.NONE)
    expect(coordinator.requests).toHaveLength(0)
    expect(await produce(12, batch(0, { producerId: 8 }))).toBe(errorCode.NONE)
    expect(coordinator.requests).toHaveLength(1)
  })
})

describe('a request that waits for the coordinator', () => {
  /** Starts a request, and returns the calls that its connection receives. */
  function begin(whenGone: NonNullable<RequestContext['whenGone']>): readonly string[] {
    const { machine, image, partitions } = broker
    const calls: string[] = []
    const note = (what: string) => () => void calls.push(`${what} at ${broker.orders.log.endOffset}`)
    const pipeline = { pausePipeline: note('paused'), resumePipeline: note('resumed') }
    const context = { apiVersion: 12, listener: 'PLAINTEXT', pipeline, whenGone } as RequestContext
    const services = {
      world: machine.world,
      image,
      partitions,
      settings: broker.settings,
      ...broker.services,
    } as Services
    handleProduce.handle(services, context, requestOf([batch(0)]) as never, note('responded'))
    return calls
  }

  it('holds back the later requests of its connection until it has appended', async () => {
    const calls = begin(() => undefined)
    await broker.pass()
    expect(calls).toEqual(['paused at 0', 'responded at 1', 'resumed at 1'])
  })

  it('appends nothing after its connection has closed', async () => {
    begin((abandon) => abandon())
    await broker.pass()
    expect(broker.orders.log.endOffset).toBe(0)
  })
})

describe('bad input', () => {
  it('with a fenced epoch is refused without a request to the coordinator', async () => {
    abort(2, 2)
    expect(await produce(12, batch(0))).toBe(errorCode.INVALID_PRODUCER_EPOCH)
    expect(coordinator.requests).toEqual([])
  })

  it('with two producers fails the whole request', async () => {
    broker.commit(partitionRecord(topicIdOf(1), 1))
    const refused = errorCode.INVALID_PRODUCER_ID_MAPPING
    expect(await produceAll(12, batch(0), batch(0, { producerEpoch: 2 }))).toEqual([refused, refused])
  })

  it('for one partition does not fail another', async () => {
    expect(await produceAll(12, batch(0), batch(0))).toEqual([0, errorCode.UNKNOWN_TOPIC_OR_PARTITION])
  })

  it('cannot put a batch that is not transactional into an open transaction', async () => {
    await produce(12, batch(0))
    expect(await produce(12, batch(1, { isTransactional: false }))).toBe(errorCode.INVALID_TXN_STATE)
  })

  it.each([
    ['the smallest producer id', BATCH_FIELD.producerId, 0x80],
    ['a producer id beyond 2^53', BATCH_FIELD.producerId, 0x7f],
    ['a negative epoch', BATCH_FIELD.producerEpoch, 0xff],
    ['a negative sequence number', BATCH_FIELD.baseSequence, 0xff],
  ])('with %s reaches neither the coordinator nor the log', async (_, at, byte) => {
    const records = batch(0)
    records[at] = byte
    const crc = broker.machine.world.codecs.crc32c(records, BATCH_FIELD.attributes, records.length)
    new DataView(records.buffer, records.byteOffset).setUint32(BATCH_FIELD.crc, crc)
    expect(await produce(12, records)).toBe(errorCode.INVALID_RECORD)
    expect([coordinator.requests.length, broker.orders.log.endOffset]).toEqual([0, 0])
  })
})

it('accepts the largest producer id, epoch and sequence number', async () => {
  const extreme = { producerId: Number.MAX_SAFE_INTEGER, producerEpoch: 32_766 }
  expect([await produce(11, batch(2 ** 31 - 1, extreme)), await produce(11, batch(0, extreme))]).toEqual([0, 0])
})
