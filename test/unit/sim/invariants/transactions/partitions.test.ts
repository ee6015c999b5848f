/** The invariants about the records and markers of transactions in partitions, and the late requests that the model excuses. */

import { describe, expect, test } from 'vitest'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { joined } from '../../../../../src/protocol/bytes.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { batch } from '../judge.ts'
import { producerId, STATE, TransactionScene } from './transaction-scene.ts'

const version2 = { transactionVersion: 2 }

describe('atomicity', () => {
  const name = 'S12 transactions are atomic'
  const opened = () => new TransactionScene(name).opened()
  const topics = [{ name: 'orders', partitionIndexes: [0] }]
  const clientMarker = { producerId, producerEpoch: 0, transactionResult: false, coordinatorEpoch: 0, topics }

  test('a marker may be repeated', () => {
    const scene = opened().finish('commit').mark('COMMIT').begin('second').finish('abort')
    expect(scene.violation).toBeUndefined()
    expect(scene.cluster.checked.size).toBe(1)
  })

  test('a marker needs a committed decision of its kind', () => {
    expect(opened().store('PrepareAbort').mark('COMMIT').violation).toBe(
      'orders-0 has a commit marker of producer 7 in epoch 0 at offset 1, but its coordinator had not committed that decision: billing was PrepareAbort for producer 7 in epoch 0 with orders-0',
    )
    expect(opened().store('PrepareCommit', 0, { isCommitted: false }).mark('COMMIT').violation).toContain(
      'billing was Ongoing',
    )
  })

  test('a marker that is never committed, or that an operator has sent, is not checked', () => {
    expect(opened().mark('COMMIT', 0, { isCommitted: false }).violation).toBeUndefined()
    const scene = opened()
    scene.cluster.request(1, apis.writeTxnMarkers, { markers: [clientMarker] })
    expect(scene.mark('ABORT').violation).toBeUndefined()
  })

  test("an operator's marker excuses nothing in another partition", () => {
    const scene = opened()
    scene.cluster.request(1, apis.writeTxnMarkers, { markers: [clientMarker] })
    expect(scene.mark('ABORT', 0, { index: 1 }).violation).toContain('had not committed that decision')
  })

  test("an operator's marker excuses nothing in later transactions of the producer", () => {
    const scene = opened()
    scene.cluster.request(1, apis.writeTxnMarkers, { markers: [clientMarker] })
    expect(scene.mark('ABORT', 1).violation).toBeUndefined()
    expect(scene.mark('ABORT', 2).violation).toContain('had not committed that decision')
  })

  test("a marker that a power loss has taken excuses the producer's next one, and no later one", () => {
    const scene = opened().finish('commit').losePower('orders-0', 1).mark('ABORT')
    expect([scene.violation, scene.cluster.excuses]).toEqual([undefined, ['transaction states that logs contradict']])
    expect(scene.mark('ABORT').violation).toContain('had not committed that decision')
  })

  test('a power loss excuses only the producers and transactional ids that have lost something', () => {
    const other = opened()
      .append('orders-0', batch({ at: 0 }))
      .losePower('orders-0', 1)
    expect(other.mark('ABORT').violation).toContain('had not committed that decision')
    expect(opened().losePower(STATE, 1).mark('ABORT').violation).toBeUndefined()
  })

  test('a corrupt partition excuses no marker in another one', () => {
    const scene = opened()
    scene.cluster.model.apply({ type: 'FileCorrupted', node: 1, path: 'orders-1/0.log', position: 0 })
    expect(scene.mark('ABORT', 0, { index: 1 }).violation).toBeUndefined()
    expect(scene.mark('ABORT').violation).toContain('had not committed that decision')
  })

  test('a client that repeats a decided marker does not exempt its producer', () => {
    const scene = opened().finish('abort')
    scene.cluster.request(1, apis.writeTxnMarkers, { markers: [clientMarker] })
    expect(scene.mark('COMMIT').violation).toContain('had not committed that decision')
  })

  test('a transaction is complete only after every partition has committed its marker', () => {
    const decided = () =>
      opened()
        .store('PrepareCommit', 0, { partitions: [0, 1] })
        .mark('COMMIT')
    expect(decided().mark('COMMIT', 0, { index: 1 }).store('CompleteCommit').violation).toBeUndefined()
    const scene = decided().mark('COMMIT', 0, { index: 1, isCommitted: false }).store('CompleteCommit')
    expect(scene.violation).toContain('orders-1 has not committed its marker')
  })

  test('a coordinator sends only the markers of a committed decision, with its transaction version', () => {
    const send = (fields: object) => {
      const scene = opened().store('PrepareCommit', 1, version2)
      const topics = [{ name: 'orders', partitionIndexes: [0] }]
      const marker = { producerId, producerEpoch: 1, transactionResult: true, topics, ...version2, ...fields }
      scene.cluster.request(1, apis.writeTxnMarkers, { markers: [marker] }, { client: 1 })
      return scene.violation
    }
    expect(send({})).toBeUndefined()
    for (const wrong of [{ transactionResult: false }, { producerEpoch: 0 }, { transactionVersion: 0 }]) {
      expect(send(wrong)).toContain('to orders-0, but billing has no such committed decision')
    }
  })

  test.each([
    ['an unverified batch of the old protocol has forged a higher epoch there', 'false', 9, 11, true],
    ['not if it has the epoch of the producer', 'false', 0, 11, false],
    ['not if it should have been verified', 'true', 9, 11, false],
    ['not in the new protocol', 'false', 9, 12, false],
  ])('a partition needs no marker if %s', (_, isVerifying, epoch, version, isExcused) => {
    const settings = { 'transaction.partition.verification.enable': isVerifying }
    const scene = new TransactionScene(name, { settings }).opened().produce('forged', epoch, version).append()
    expect(scene.store('PrepareCommit').store('CompleteCommit').violation).toEqual(
      isExcused ? undefined : expect.stringContaining('orders-0 has not committed its marker'),
    )
  })

  test('a forged epoch excuses no wrong marker, and no missing one of a later epoch', () => {
    const settings = { 'transaction.partition.verification.enable': 'false' }
    const forged = () => new TransactionScene(name, { settings }).opened().produce('forged', 9, 11).append()
    expect(forged().mark('COMMIT', 9).violation).toContain('had not committed that decision')
    const later = forged().store('Ongoing', 10).store('PrepareCommit', 10).store('CompleteCommit', 10)
    expect(later.violation).toContain('orders-0 has not committed its marker')
  })

  test('a deleted topic needs no marker', () => {
    const scene = opened().store('PrepareCommit')
    scene.cluster.commitMetadata({
      type: 'RemoveTopicRecord',
      version: 0,
      topicId: scene.cluster.model.logOf('orders', 0)!.topicId,
    })
    expect(scene.store('CompleteCommit').violation).toBeUndefined()
  })

  test('a topic that is created again needs the markers of the transactions that have not met the former one', () => {
    const recreate = (scene: TransactionScene) => {
      const removal = { type: 'RemoveTopicRecord', version: 0, topicId: topicIdOf(3) } as const
      scene.cluster.commitMetadata(removal, topicRecord('orders', topicIdOf(4)), partitionRecord(topicIdOf(4), 0, [1]))
      return scene.pass(2000)
    }
    const complete = (scene: TransactionScene) => scene.store('PrepareCommit').store('CompleteCommit').violation
    expect(complete(recreate(opened()))).toBeUndefined()
    expect(complete(recreate(new TransactionScene(name)).store('Ongoing'))).toContain('has not committed its marker')
  })

  test('a repeated marker of version 2 must not end the next transaction', () => {
    const scene = opened()
      .store('PrepareAbort', 1, version2)
      .mark('ABORT', 1)
      .store('CompleteAbort', 1)
      .store('Ongoing', 1)
    expect(scene.produce('second', 1, 12).append().mark('ABORT', 1).violation).toContain(
      'decided for an earlier transaction',
    )
  })
})

describe('orphans', () => {
  const opened = (settings = {}) => new TransactionScene('S14 no orphaned transactions', { settings }).opened()
  const unverified = { 'transaction.partition.verification.enable': 'false' }

  test('records may follow the decision, but not its marker', () => {
    const scene = opened().store('PrepareAbort').produce('second').append()
    expect(scene.violation).toBeUndefined()
    expect(scene.mark('ABORT', 0, { isCommitted: false }).produce('third').append().violation).toContain(
      'orders-0 has records of producer 7 in epoch 0 at offset 3 that no marker will end',
    )
  })

  test('records need the epoch and a partition of the open transaction', () => {
    expect(opened().produce('second', 1).append().violation).toContain('no marker will end')
    const scene = opened()
      .finish('commit')
      .store('Ongoing', 0, { partitions: [1] })
    expect(scene.produce('second').append().violation).toContain(
      'billing was Ongoing for producer 7 in epoch 0 with orders-1',
    )
  })

  test('records of a producer without a transactional id get in only without verification', () => {
    const ofStranger = batch({ at: 0, producer: 1_000_007, isTransactional: true })
    expect(opened().append('orders-0', ofStranger).violation).toContain('which no transactional id has')
    expect(opened(unverified).append('orders-0', ofStranger).violation).toBeUndefined()
  })

  test('only an unverified transaction that is still open may hang, and only from its first offset on', () => {
    const hangsAt = ({ cluster: { model } }: TransactionScene) =>
      [0, 1, 2, 3].filter((offset) => model.transactions.mayHangAt(model.logOf('orders', 0), offset))
    const stray = (settings = {}) => opened(settings).finish('abort').produce('late').append()
    expect(hangsAt(stray(unverified))).toEqual([2, 3])
    expect(hangsAt(stray(unverified).mark('ABORT'))).toEqual([])
    expect(hangsAt(stray())).toEqual([])
    expect(hangsAt(opened(unverified))).toEqual([])
    const ofStranger = batch({ at: 0, producer: 1_000_007, isTransactional: true })
    expect(hangsAt(opened(unverified).append('orders-0', ofStranger))).toEqual([1, 2, 3])
    expect(hangsAt(opened().append('orders-0', ofStranger))).toEqual([])
  })

  test('without verification, a late batch of the old protocol is excused', () => {
    const scene = opened(unverified)
    const late = scene.produce('late')
    scene.finish('abort')
    expect(late.append().violation).toBeUndefined()
    expect(scene.cluster.model.lateRequests.torn).toMatchObject([{ cause: 'Produce' }])
    expect(opened(unverified).produce('second', 1, 12).append().violation).toContain('no marker will end')
  })

  test.each([
    ['is excused while a deposed coordinator may confirm its transaction', false],
    ['is an orphan if that coordinator had resigned before the decision', true],
  ])('a late batch of the old protocol %s', (_, hasResigned) => {
    const scene = new TransactionScene('S14 no orphaned transactions', { nodes: [1, 2] }).opened()
    scene.addDeposedCoordinator()
    if (hasResigned) scene.cluster.trace(2, { type: 'CoordinatorResigned', partition: STATE })
    const late = scene.produce('late')
    scene.finish('abort')
    expect(late.append().violation).toEqual(hasResigned ? expect.stringContaining('no marker will end') : undefined)
    expect(scene.cluster.model.lateRequests.torn).toMatchObject(hasResigned ? [] : [{ cause: 'Produce' }])
  })
})

describe('late requests of the old protocol', () => {
  const tears = {
    EndTxn(scene: TransactionScene) {
      scene.end('commit')
      scene.finish('commit').begin('second').store('PrepareCommit')
    },
    WriteTxnMarkers: (scene: TransactionScene) => void scene.finish('abort').begin('second').mark('ABORT'),
    Produce(scene: TransactionScene) {
      const late = scene.produce('late')
      scene.finish('abort').begin('second')
      late.append()
    },
  }

  test.each([
    ['EndTxn', 1],
    ['WriteTxnMarkers', 1],
    ['Produce', 2],
  ] as const)('a late %s tears one transaction, which is excused unless the plan is strict', (cause, records) => {
    const [lenient, strict] = [false, true].map((isStrictAboutTransactions) => {
      const scene = new TransactionScene('S12 late requests', { isStrictAboutTransactions }).opened()
      tears[cause](scene)
      return scene
    })
    expect(lenient!.violation).toBeUndefined()
    expect(lenient!.cluster.model.lateRequests.torn.map((one) => [one.cause, one.values.length])).toEqual([
      [cause, records],
    ])
    expect(strict!.violation).toMatch(/: billing, producer 7 in epoch 0, with records in orders-0$/)
    expect(strict!.cluster.model.lateRequests.torn).toEqual([])
  })

  test('a late TxnOffsetCommit tears the transaction that sent it', () => {
    const scene = new TransactionScene('S12 late requests').opened()
    const appendLate = scene.commitOffset(5)
    scene.finish('abort').begin('second').store('Ongoing', 0, { hasOffsets: true })
    expect(appendLate().cluster.model.lateRequests.torn).toMatchObject([
      { cause: 'TxnOffsetCommit', offsets: [{ group: 'readers', key: 'orders-1', offset: 5 }] },
    ])
  })

  test('a TxnOffsetCommit that arrives in time tears nothing', () => {
    const scene = new TransactionScene('S12 late requests').opened().store('Ongoing', 0, { hasOffsets: true })
    scene.commitOffset(5)().end('commit')
    expect(scene.store('PrepareCommit', 0, { hasOffsets: true }).cluster.model.lateRequests.torn).toEqual([])
  })

  test.each<[string, (scene: TransactionScene) => unknown]>([
    ['no EndTxn was sent', () => undefined],
    ['the earlier EndTxn had its response', (scene) => scene.finish('commit').begin('second')],
    [
      'the late EndTxn asks for the other decision',
      (scene) => {
        scene.end('abort')
        scene.finish('abort').begin('second')
      },
    ],
  ])('a commit that the client has not asked for is not excused if %s', (_, before) => {
    const scene = new TransactionScene('S12 late requests').opened()
    before(scene)
    expect(scene.store('PrepareCommit').cluster.model.lateRequests.torn).toEqual([])
  })

  test('an EndTxn that was sent before any partition was added may tear the first transaction', () => {
    const scene = new TransactionScene('S12 late requests').store('Empty')
    scene.end('abort')
    expect(scene.begin('first').store('PrepareAbort').cluster.model.lateRequests.torn).toMatchObject([
      { cause: 'EndTxn' },
    ])
  })

  test('a late request that finds no records of a later transaction tears nothing', () => {
    const scene = new TransactionScene('S12 late requests').opened().finish('commit').mark('COMMIT')
    scene.store('Ongoing').store('PrepareCommit').mark('COMMIT').store('CompleteCommit').begin('second').finish('abort')
    expect(scene.cluster.model.lateRequests.torn).toEqual([])
  })

  test('an abort by the coordinator tears nothing', () => {
    const scene = new TransactionScene('S12 late requests').opened().store('PrepareAbort', 1).mark('ABORT', 1)
    expect(scene.cluster.model.lateRequests.torn).toEqual([])
  })
})

describe('read_committed fetches', () => {
  const opened = () => new TransactionScene('S13 read committed').opened()
  const fetch = ({ cluster }: TransactionScene, abortedFrom: readonly number[], isolationLevel = 1) => {
    const topic = { topic: 'orders', topicId: ZERO_UUID }
    const records = joined(
      cluster.model
        .node(1)
        .replicas.get('orders-0')!
        .batches.map(({ bytes }) => bytes),
    )
    const abortedTransactions = abortedFrom.map((firstOffset) => ({ producerId, firstOffset }))
    const partitions = [
      { partitionIndex: 0, divergingEpoch: { epoch: -1, endOffset: -1 }, errorCode: 0, records, abortedTransactions },
    ]
    cluster.request(1, apis.fetch, { isolationLevel, topics: [] })({ responses: [{ ...topic, partitions }] })
    return cluster.violations[0]
  }

  test('only other consumers receive an open transaction', () => {
    expect(fetch(opened(), [], 0)).toBeUndefined()
    expect(fetch(opened(), [])).toContain('received offset 0 of producer 7, whose transaction is open')
  })

  test('a response lists exactly the aborted transactions', () => {
    const ended = () => opened().finish('abort').begin('second').finish('commit')
    expect(fetch(ended(), [0])).toBeUndefined()
    expect(fetch(ended(), [])).toContain(
      'offset 0 of producer 7 in a response that does not list its aborted transaction',
    )
    expect(fetch(ended(), [0, 2])).toContain(
      'offset 2 of producer 7 in a response that lists its committed transaction',
    )
  })
})

describe('refused batches', () => {
  const opened = () => new TransactionScene('S30 transactional produces').opened()
  const { TRANSACTION_ABORTABLE, INVALID_PRODUCER_EPOCH } = errorCode

  test('a batch of the open transaction is not refused', () => {
    expect(opened().produce('second').refuse(TRANSACTION_ABORTABLE).violation).toContain('would have accepted it')
    expect(opened().produce('second', 1).refuse(INVALID_PRODUCER_EPOCH).violation).toBeUndefined()
  })

  test('a producer that the log has fenced learns that, unless the batch came first', () => {
    const { INVALID_TXN_STATE } = errorCode
    const fenced = () => opened().produce('successor', 1).append().pass(1)
    expect(fenced().produce('late').refuse(INVALID_PRODUCER_EPOCH).violation).toBeUndefined()
    expect(fenced().produce('late').refuse(INVALID_TXN_STATE).violation).toContain('although its log has epoch 1')

    const scene = opened()
    const overtaken = scene.produce('late')
    scene.produce('successor', 1).append()
    expect(overtaken.refuse(INVALID_TXN_STATE).violation).toBeUndefined()
  })

  test('after the transaction, only a batch of the old protocol is refused', () => {
    const ended = () => opened().finish('abort')
    expect(ended().produce('second').refuse(TRANSACTION_ABORTABLE).violation).toBeUndefined()
    expect(ended().produce('second', 0, 12).refuse(TRANSACTION_ABORTABLE).violation).toContain('would have accepted it')
    expect(ended().produce('second', 0, 10).refuse(TRANSACTION_ABORTABLE).violation).toContain(
      'that version does not know',
    )
  })
})

describe('a transactional batch that must be retried', () => {
  const { NOT_ENOUGH_REPLICAS, CONCURRENT_TRANSACTIONS } = errorCode
  function opened(): TransactionScene {
    const scene = new TransactionScene('S30 transactional produces are postponed for a cause')
    const { cluster } = scene
    cluster.trace(1, { type: 'ImageApplied', endOffset: cluster.model.metadataHistory.latest.endOffset, hash: '' })
    cluster.trace(1, { type: 'IsrAdopted', partition: 'orders-0', partitionEpoch: 0, isr: [1] })
    return scene.pass(1).opened()
  }

  test('has a cause only while its transactional id is in transition', () => {
    expect(opened().produce('second').refuse(NOT_ENOUGH_REPLICAS).violation).toContain('nothing is pending')
    expect(opened().store('PrepareAbort').produce('second').refuse(NOT_ENOUGH_REPLICAS).violation).toBeUndefined()
  })

  test('has a cause if a later coordinator has written a marker', () => {
    const scene = opened().mark('ABORT', 0, { coordinatorEpoch: 1 })
    expect(scene.produce('second').refuse(NOT_ENOUGH_REPLICAS).violation).toBeUndefined()
  })

  test.each([
    [10, expect.stringContaining('had retried for 100 ms')],
    [100, undefined],
  ])('is first retried by its leader (%i ms)', (waitedMs, violation) => {
    const scene = opened().store('PrepareAbort')
    const { refuse } = scene.produce('second', 0, 12)
    scene.pass(waitedMs)
    expect(refuse(CONCURRENT_TRANSACTIONS).violation).toEqual(violation)
  })
})

describe('acknowledged markers', () => {
  const topics = [{ name: 'orders', partitionIndexes: [0] }]
  const abort = { producerId, producerEpoch: 0, transactionResult: false, coordinatorEpoch: 0, topics }
  const results = [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: errorCode.NONE }] }]
  const acknowledgeAfter = (write: (scene: TransactionScene) => unknown) => {
    const scene = new TransactionScene('S12 acknowledged markers are committed').opened()
    const respond = scene.cluster.request(1, apis.writeTxnMarkers, { markers: [abort] })
    write(scene)
    respond({ markers: [{ producerId, topics: results }] })
    return scene.violation
  }

  test('an abort succeeds after its marker is committed', () => {
    expect(acknowledgeAfter((scene) => scene.mark('ABORT'))).toBeUndefined()
  })

  test('an abort must not succeed without its marker, or before the commit', () => {
    expect(acknowledgeAfter((scene) => scene.mark('COMMIT'))).toContain('has not appended it')
    expect(acknowledgeAfter((scene) => scene.mark('ABORT', 0, { isCommitted: false }))).toContain('is not committed')
  })
})
