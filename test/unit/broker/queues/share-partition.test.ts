/** ShareFetch and ShareAcknowledge on a real log. The test plays the share coordinator. */

import { beforeEach, describe, expect, it } from 'vitest'
import { ByteBudget } from '../../../../src/broker/delayed/byte-budget.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { Queues } from '../../../../src/broker/queues/queues.ts'
import { queueRules } from '../../../../src/broker/queues/rules.ts'
import type { StateClient } from '../../../../src/broker/queues/stored-state.ts'
import { decoded } from '../../../../src/properties/fixtures/metadata-records.ts'
import { type Ack, requestsOf, textOf } from '../../../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../../../src/protocol/errors.ts'
import type { ShareFetchRequest } from '../../../../src/protocol/messages/78-share-fetch.ts'
import { BufferPool } from '../../../../src/world/buffer-pool.ts'
import { type Asked, askHandler } from '../../../support/broker/handlers/ask-handler.ts'
import { PartitionFixture } from '../handlers/partition-fixture.ts'

let broker: PartitionFixture
let asked: Asked
let coordinator: {
  startOffset: number
  stateBatches: object[]
  error: ErrorCode
  delayMs: number
  readMs: number
  writes: object[]
}
let failingChecks: number
let ann: Member
let bob: Member

type Member = ReturnType<typeof member>

beforeEach(async () => {
  broker = await PartitionFixture.start({}, { settings: { 'group.share.max.share.sessions': '3' } })
  broker.commit(decoded({ type: 'FeatureLevelRecord', version: 0, name: 'share.version', featureLevel: 1 }))
  coordinator = { startOffset: 0, stateBatches: [], error: errorCode.NONE, delayMs: 1, readMs: 1, writes: [] }
  failingChecks = 0
  const { machine, image, settings, partitions } = broker
  const { world } = machine
  let progress = {}
  const client: StateClient = {
    call(operation, _key, fields, done) {
      if (operation === 'summarize' && failingChecks-- > 0)
        return void world.clock.setTimer(0, () => done(errorCode.COORDINATOR_NOT_AVAILABLE, undefined))
      const ofRead = { error: errorCode.NONE, delayMs: operation === 'read' ? coordinator.readMs : 1 }
      const { error, delayMs } = operation === 'write' ? coordinator : ofRead
      if (operation === 'write') coordinator.writes.push(fields)
      if ('stateBatches' in fields && error === errorCode.NONE) progress = fields
      const stored = { ...coordinator, ...(operation === 'summarize' && progress) }
      const result = error === errorCode.NONE ? { stateEpoch: 7, deliveryCompleteCount: 0, ...stored } : undefined
      world.clock.setTimer(delayMs * 1000, () => done(error, result as never))
    },
  }
  const parts = {
    image,
    settings,
    partitions,
    observer: new Observer(world.trace),
    buffers: new BufferPool({ idleBytesMax: 0 }),
  }
  const queues = new Queues({ ...parts, clock: world.clock, rules: queueRules, client })
  const services = { ...parts, world, queues, fetchBytes: new ByteBudget(2 ** 20) }
  asked = { services, listener: 'broker', run: (start) => new Promise(start) }
  ann = member('ann')
  bob = member('bob')
})

/** A fetch has the state confirmed if that was last done over a second ago. */
async function fetchAfterConfirmations(count: number): Promise<void> {
  await ann.fetch()
  for (let round = 0; round < count; round++) {
    await broker.pass(1100)
    await ann.fetch()
  }
}

function member(id: string) {
  const next = requestsOf(id, broker.orders.topicId)
  const startFetch = (fields: Partial<ShareFetchRequest> = {}, ...acks: Ack[]) =>
    askHandler(asked, apis.shareFetch, 2, next(acks, fields)).then(textOf)
  const startAck = (acks: Ack[], fields = {}) =>
    askHandler(asked, apis.shareAcknowledge, 2, next(acks, fields)).then(textOf)
  const finish = (response: Promise<string>) => broker.pass(100).then(() => response)
  return {
    startFetch,
    startAck,
    fetch: (...given: Parameters<typeof startFetch>) => finish(startFetch(...given)),
    ack: (...acks: Ack[]) => finish(startAck(acks)),
    renew: (...acks: Ack[]) => finish(startAck(acks, { isRenewAck: true })),
    close: (...acks: Ack[]) => finish(startAck(acks, { shareSessionEpoch: -1 })),
  }
}

const append = (...sizes: number[]) => broker.append(...sizes.map((size) => ({ values: Array(size).fill('x') })))
const configure = (name: string, value: string) =>
  broker.commit(decoded({ type: 'ConfigRecord', version: 0, resourceType: 32, resourceName: 'work', name, value }))

describe('a fetch', () => {
  it('rounds its limit up to a batch, unless the limit is strict', async () => {
    append(5, 5, 5, 5, 5)
    expect(await ann.fetch({ maxRecords: 6 })).toBe('0-9#1')
    expect(await bob.fetch({ maxRecords: 2, shareAcquireMode: 1 })).toBe('10-11#1')
    expect(await ann.fetch({ batchSize: 4 })).toBe('12-19#1 20-24#1')
    expect(asked.services.fetchBytes!.taken).toBe(0)
  })

  it('waits for its turn, and is woken by an append or a release', async () => {
    const fetches = [ann, bob].map((each) => each.startFetch({ maxWaitMs: 5000 }))
    await broker.pass()
    append(2)
    await broker.pass()
    await ann.ack([0, 1, 'accept', 'release'])
    expect(await Promise.all(fetches)).toEqual(['0-1#1', '1-1#2'])
  })

  it('that is refused at the limit on sessions ends when its client disconnects', async () => {
    for (const other of [ann, bob, member('third')]) await other.fetch()
    asked = { ...asked, whenGone: (abandon) => abandon() }
    expect(await member('fourth').fetch({ maxWaitMs: 5000 })).toBe('SHARE_SESSION_LIMIT_REACHED')
  })

  it('has its state checked again if the share coordinator was unreachable', async () => {
    await ann.fetch()
    failingChecks = 2
    const fetched = bob.startFetch({ maxWaitMs: 5000 })
    await append(2)
    await broker.pass(100)
    expect(await Promise.race([fetched, 'still waiting'])).toBe('0-1#1')
  })

  it('is woken if the state that it has waited for is dropped', async () => {
    append(2)
    await ann.fetch()
    await broker.pass(1100)
    Object.assign(coordinator, { stateEpoch: 8, readMs: 400 })
    const fetched = bob.startFetch({ maxWaitMs: 0 })
    await broker.pass(100)
    expect(await Promise.race([fetched, 'still waiting'])).toBe('')
  })

  it('waits for memory', async () => {
    append(1)
    const taken = asked.services.fetchBytes!.tryTake(Infinity)!
    const fetch = ann.startFetch()
    await broker.pass()
    asked.services.fetchBytes!.give(taken)
    await broker.pass()
    expect(await fetch).toBe('0-0#1')
  })

  it('gets only released records at the limit on records in flight', async () => {
    configure('share.partition.max.record.locks', '100')
    append(100, 10)
    expect(await ann.fetch()).toBe('0-99#1')
    expect(await ann.fetch({}, [1, 99, 'accept'])).toBe('')
    expect(await ann.fetch({}, [0, 0, 'release'])).toBe('0-0#2')
    expect(await ann.fetch({}, [0, 0, 'reject'])).toBe('100-109#1')
  })

  it('isolates records that keep failing, and gives them up at the limit', async () => {
    append(4)
    const seen: string[] = []
    for (let got = await ann.fetch(); got !== ''; got = await ann.fetch()) {
      seen.push(got)
      await broker.pass(30_000)
    }
    expect(seen.join(' ')).toBe('0-3#1 0-3#2 0-3#3 0-1#4 0-0#5 1-1#5 2-3#4 2-2#5 3-3#5')
  })

  it('with read_committed gets neither open nor aborted transactions', async () => {
    configure('share.isolation.level', 'read_committed')
    const timestamp = broker.machine.world.clock.wallMs()
    for (const producerId of [1, 2])
      broker.append({ producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true, timestamp })
    expect(await ann.fetch()).toBe('')
    for (const producerId of [1, 2])
      broker.orders.asLeader.appendMarker({
        producerId,
        producerEpoch: 0,
        coordinatorEpoch: 0,
        isCommitted: producerId === 1,
        transactionVersion: 1,
      })
    await broker.pass()
    expect(await ann.fetch()).toBe('0-0#1 2-3#1')
  })

  it('follows the log start, and deleted records can still be acknowledged', async () => {
    append(5, 5)
    await ann.fetch({ maxRecords: 1 })
    broker.orders.log.moveStart(7)
    expect([await bob.fetch(), await ann.ack([0, 4, 'release']), await bob.fetch()]).toEqual(['7-9#1', '', ''])
  })

  it('stores the start offset after the log start has passed it, so that deleted records are no lag', async () => {
    append(5)
    broker.orders.log.moveStart(5)
    await fetchAfterConfirmations(2)
    expect(coordinator.writes).toMatchObject([{ startOffset: 5, deliveryCompleteCount: 0, stateBatches: [] }])
  })

  it('stores its progress again if the write has failed', async () => {
    append(5)
    broker.orders.log.moveStart(5)
    coordinator.error = errorCode.COORDINATOR_NOT_AVAILABLE
    await fetchAfterConfirmations(1)
    coordinator.error = errorCode.NONE
    await fetchAfterConfirmations(2)
    expect(coordinator.writes).toMatchObject([{ startOffset: 5 }, { startOffset: 5 }])
  })

  it.each([
    ['earliest', 0],
    ['by_duration:PT1H', 1],
    ['by_duration:PT0.5S', 2],
    ['latest', 2],
  ])('of a new group with %s stores the start offset %i', async (reset, startOffset) => {
    coordinator.startOffset = -1
    configure('share.auto.offset.reset', reset)
    broker.append({}, { timestamp: broker.machine.world.clock.wallMs() - 60_000 })
    await ann.fetch()
    expect(coordinator.writes).toMatchObject([{ startOffset, stateEpoch: 7 }])
  })

  it('continues from the stored state', async () => {
    append(8)
    coordinator.startOffset = 1
    coordinator.stateBatches = [2, 0, 4].map((deliveryState, index) => ({
      firstOffset: 3 + index,
      lastOffset: 3 + index,
      deliveryState,
      deliveryCount: 1,
    }))
    expect(await ann.fetch()).toBe('1-2#1 4-4#2 6-7#1')
  })
})

describe('acquired records', () => {
  beforeEach(async () => {
    append(4)
    await ann.fetch()
    await bob.fetch()
  })

  it('go to another member when their lock expires, unless it was renewed', async () => {
    await broker.pass(20_000)
    expect(await ann.renew([1, 2, 'renew'])).toBe('')
    await broker.pass(20_000)
    expect(await bob.fetch()).toBe('0-0#2 3-3#2')
    expect([await ann.ack([1, 3, 'accept']), await ann.ack([1, 2, 'accept'])]).toEqual(['INVALID_RECORD_STATE', ''])
    expect(coordinator.writes.at(-1)).toMatchObject({ startOffset: 0, deliveryCompleteCount: 2 })
    configure('share.renew.acknowledge.enable', 'false')
    expect(await bob.renew([0, 0, 'renew'])).toBe('INVALID_RECORD_STATE')
  })

  it('are released with their session, and the last session unloads the partition', async () => {
    await ann.close([0, 1, 'accept', 'gap'])
    expect([await bob.fetch(), await ann.fetch()]).toEqual(['2-3#2', 'SHARE_SESSION_NOT_FOUND'])
    await bob.close()
    expect(asked.services.queues!.all()).toEqual([])
  })

  it.each([
    ['NONE', '', ''],
    ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', '0-3#2'],
  ] as const)('outlast their lock until a slow write ends with %s', async (error, response, delivered) => {
    Object.assign(coordinator, { error: errorCode[error], delayMs: 40_000 })
    const ack = ann.startAck([[0, 3, 'accept']])
    await broker.pass(35_000)
    expect([await bob.fetch(), await Promise.race([ack, 'pending'])]).toEqual(['', 'pending'])
    await broker.pass(6000)
    expect([await ack, await bob.fetch()]).toEqual([response, delivered])
  })

  it('are dropped when a write is fenced, and the altered state is loaded', async () => {
    coordinator.error = errorCode.FENCED_STATE_EPOCH
    expect(await ann.ack([0, 3, 'accept'])).toBe('NOT_LEADER_OR_FOLLOWER')
    Object.assign(coordinator, { error: errorCode.NONE, startOffset: 2 })
    expect(await bob.fetch()).toBe('2-3#1')
  })

  it('are acknowledged in several writes if they have many ranges', async () => {
    append(12_000)
    expect(await bob.fetch()).toBe('4-12003#1')
    const types = Array.from({ length: 12_000 }, (_, index) => (index % 2 === 0 ? 'accept' : 'gap'))
    expect(await bob.ack([4, 12_003, ...types])).toBe('')
    expect(coordinator.writes).toMatchObject([{ stateBatches: { length: 10_000 } }, { stateBatches: { length: 2000 } }])
  })

  it('are dropped with the leadership, and pending requests fail', async () => {
    const pending = [ann.startAck([[0, 3, 'accept']]), bob.startFetch({ maxWaitMs: 5000 })]
    broker.elect(-1)
    expect(await Promise.all(pending)).toEqual(['NOT_LEADER_OR_FOLLOWER', 'NOT_LEADER_OR_FOLLOWER'])
  })

  it('stay as they are after invalid requests', async () => {
    const malformed: Ack[] = [
      [1, 0, 'accept'],
      [0, 0],
      [0, 2, 'accept', 'gap'],
      [0, 0, 'renew'],
      [0, 2 ** 50, 'accept'],
    ]
    for (const ack of malformed) expect(await ann.ack(ack)).toBe('INVALID_REQUEST')
    expect(await ann.ack([0, 1, 'accept'], [1, 2, 'reject'])).toBe('INVALID_RECORD_STATE')
    expect(await ann.fetch({ shareSessionEpoch: 99 })).toBe('INVALID_SHARE_SESSION_EPOCH')
    expect(await ann.fetch({ shareSessionEpoch: 0 }, [0, 0, 'accept'])).toBe('INVALID_REQUEST')
    for (const fields of [{ groupId: null }, { memberId: '' }, { isRenewAck: true }, { shareAcquireMode: 2 }])
      expect(await bob.fetch(fields)).toBe('INVALID_REQUEST')
    expect([await member('third').fetch(), await member('fourth').fetch()]).toEqual(['', 'SHARE_SESSION_LIMIT_REACHED'])
    expect(coordinator.writes).toEqual([])
    expect(await ann.ack([0, 3, 'accept'])).toBe('')
  })
})
