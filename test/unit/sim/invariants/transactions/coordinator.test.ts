/** The invariants about what a transaction coordinator stores and returns, and when. */

import { describe, expect, test } from 'vitest'
import { partitionRecord, topicIdOf } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { producerId, STATE, TIMEOUT_MS, TransactionScene, transactionalId } from './transaction-scene.ts'

const { NONE, PRODUCER_FENCED, INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS } = errorCode
const version2 = { transactionVersion: 2 }

describe('stored states', () => {
  const opened = () =>
    new TransactionScene('S12 transaction states have a cause', {
      settings: { 'transactional.id.expiration.ms': '9000' },
    }).opened()

  test('the states of a commit, an abort and an expiry are accepted', () => {
    const scene = opened().finish('commit').begin('second').finish('abort').pass(9000).store('deleted')
    expect(scene.violation).toBeUndefined()
    expect(scene.cluster.checked.size).toBe(1)
  })

  test('a commit needs a pending EndTxn', () => {
    expect(opened().store('PrepareCommit').violation).toContain(
      'to PrepareCommit for producer 7 in epoch 0 with orders-0, but no request asks for that',
    )
  })

  test('a partition is added only on request, and none is dropped', () => {
    expect(opened().store('Ongoing', 0, { partitions: [0, 1] }).violation).toContain('no request asks for that')
    const scene = opened()
    scene.add(0, 1)
    expect(scene.store('Ongoing', 0, { partitions: [1] }).violation).toContain('instead of ["orders-0","orders-1"]')
  })

  test('EndTxn of version 2 must raise the epoch', () => {
    const scene = opened()
    scene.end('commit', 0, 5)
    expect(scene.store('PrepareCommit', 0, version2).violation).toContain('its producerEpoch is 0 instead of 1')
  })

  test('a timeout aborts with a new epoch, and not early', () => {
    expect(opened().pass(TIMEOUT_MS).store('PrepareAbort', 1, version2).violation).toBeUndefined()
    expect(opened().pass(TIMEOUT_MS).store('PrepareAbort', 0, version2).violation).toContain(
      'its producerEpoch is 0 instead of 1',
    )
    expect(opened().pass(4000).store('PrepareAbort', 1, version2).violation).toContain(
      'of its timeout of 5000 ms have passed',
    )
  })

  test('an id does not expire early, or during a transaction', () => {
    expect(opened().finish('commit').pass(8000).store('deleted').violation).toContain('expires after 9000 ms')
    expect(opened().pass(9000).store('deleted').violation).toContain('only an id without a transaction may expire')
  })

  test('a clock that was set excuses an early expiry only for a moment', () => {
    const expiresAfter = (ms: number) => {
      const scene = opened().finish('commit')
      scene.cluster.clock.apply({ node: 1, resource: 'clock', untilUs: scene.cluster.nowUs })
      return scene.pass(ms).store('deleted').violation
    }
    expect([expiresAfter(10), expiresAfter(2000)]).toEqual([undefined, expect.stringContaining('expires after')])
  })

  test('a state follows only a committed one, and has the current time', () => {
    const hasty = opened()
    const late = opened()
    for (const scene of [hasty, late]) scene.end('commit')
    expect(hasty.store('PrepareCommit', 0, { isCommitted: false }).store('CompleteCommit').violation).toContain(
      'is not committed',
    )
    expect(late.store('PrepareCommit', 0, { updatedMs: 1 }).violation).toContain('it stores the time 1 when')
  })
})

describe('responses', () => {
  const opened = () => new TransactionScene('S12 responses agree with the transaction state').opened()
  const ended = (name: 'Commit' | 'Abort') =>
    opened().store(`Prepare${name}`, 1, version2).store(`Complete${name}`, 1, version2)

  test('success is reported only when the decision is stored and committed', () => {
    expect(opened().finish('commit').violation).toBeUndefined()
    expect(opened().end('commit')(NONE).violation).toContain('it has not stored PrepareCommit')
    const scene = opened()
    const respond = scene.end('commit')
    scene.store('PrepareCommit', 0, { isCommitted: false })
    expect(respond(NONE).violation).toBeDefined()
  })

  test.each([
    ['Commit', 'commit', 0, NONE],
    ['Commit', 'abort', 0, INVALID_TXN_STATE],
    ['Commit', 'commit', 1, INVALID_TXN_STATE],
    ['Abort', 'abort', 0, NONE],
    ['Abort', 'commit', 0, INVALID_TXN_STATE],
    ['Abort', 'commit', 1, INVALID_TXN_STATE],
    ['Abort', 'abort', 2, PRODUCER_FENCED],
  ] as const)(
    'after Complete%s in epoch 1, the %s in epoch %i gets only error %i',
    (name, decision, epoch, expected) => {
      const isAccepted = (code: number) => ended(name).end(decision, epoch, 5)(code, 1).violation === undefined
      expect([NONE, INVALID_TXN_STATE, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS].filter(isAccepted)).toEqual([expected])
    },
  )

  test('a transition is in progress until the coordinator has noticed its commit', () => {
    const scene = opened().store('PrepareCommit').store('CompleteCommit', 0, { isCommitted: false })
    scene.cluster.trace(1, { type: 'HighWatermarkMoved', partition: STATE, highWatermark: 4 })
    expect(scene.pass(5).init()(CONCURRENT_TRANSACTIONS).violation).toBeUndefined()
    scene.cluster.trace(1, { type: 'CoordinatorSettled', partition: STATE, highWatermark: 4 })
    expect(scene.pass(5).init()(CONCURRENT_TRANSACTIONS).violation).toContain('expected NONE')
  })

  test('a retry of version 2 receives the stored epoch', () => {
    expect(ended('Commit').end('commit', 0, 5)(NONE, 2).violation).toContain('expected producer 7 in epoch 1')
  })

  test('a fenced instance cannot get a new epoch', () => {
    const fenced = () => opened().finish('commit').store('Empty', 1).store('Empty', 2)
    expect(fenced().init(0)(PRODUCER_FENCED).violation).toBeUndefined()
    expect(fenced().init(0)(NONE, 2).violation).toContain('expected PRODUCER_FENCED')
  })

  test('an old version of EndTxn does not know PRODUCER_FENCED', () => {
    expect(ended('Abort').end('abort', 0, 1)(PRODUCER_FENCED).violation).toContain('expected INVALID_PRODUCER_EPOCH')
  })

  test('only a partition that does not exist is unknown', () => {
    expect(opened().add(0, 2)(errorCode.UNKNOWN_TOPIC_OR_PARTITION).violation).toBeUndefined()
    expect(opened().add(0, 2)(NONE).violation).toContain('expected UNKNOWN_TOPIC_OR_PARTITION')
    expect(opened().add(0, 1)(errorCode.UNKNOWN_TOPIC_OR_PARTITION).violation).toBeDefined()
  })

  test('only a node that has resigned is not the coordinator, and it must say so', () => {
    const resigned = () => {
      const scene = opened()
      scene.cluster.trace(1, { type: 'CoordinatorResigned', partition: STATE })
      return scene.pass(1)
    }
    expect(opened().add()(errorCode.NOT_COORDINATOR).violation).toContain('expected NONE')
    expect(resigned().add()(errorCode.NOT_COORDINATOR).violation).toBeUndefined()
    expect(resigned().add()(NONE).violation).toContain('it is not the coordinator')
  })
})

describe('descriptions', () => {
  const respond = (
    ...[api, body, response]: [typeof apis.describeTransactions | typeof apis.listTransactions, object, object]
  ) => {
    const scene = new TransactionScene('S31 described transactions').opened()
    scene.cluster.request(1, api, body)(response)
    return scene.violation
  }
  const listed = { transactionalId, producerId, transactionState: 'Ongoing' }

  test('a damaged partition excuses only its own ids in ListTransactions', () => {
    const violations = ['b', 'a'].map((id) => {
      const scene = new TransactionScene('S31 described transactions')
      const { cluster } = scene
      cluster.commitMetadata(partitionRecord(topicIdOf(1), 1, [1]))
      cluster.model.apply({ type: 'FileCorrupted', node: 1, path: `${STATE}/0.log`, position: 0 })
      const respond = cluster.request(1, apis.listTransactions, { stateFilters: [] })
      respond({ errorCode: NONE, unknownStateFilters: [], transactionStates: [{ ...listed, transactionalId: id }] })
      return scene.violation
    })
    expect(violations).toEqual([undefined, expect.stringContaining('ListTransactions, for a,')])
  })

  test('DescribeTransactions returns the stored state', () => {
    const stored = {
      ...listed,
      errorCode: NONE,
      producerEpoch: 0,
      transactionTimeoutMs: TIMEOUT_MS,
      transactionStartTimeMs: 5,
    }
    const described = (fields: object) => {
      const transactionStates = [{ ...stored, topics: [{ topic: 'orders', partitions: [0] }], ...fields }]
      return respond(apis.describeTransactions, { transactionalIds: [transactionalId] }, { transactionStates })
    }
    expect(described({})).toBeUndefined()
    expect(described({ topics: [] })).toContain('expected ["Ongoing",7,0,5000,5,["orders-0"]]')
    expect(described({ errorCode: errorCode.TRANSACTIONAL_ID_NOT_FOUND })).toContain('expected NONE')
  })

  test.each([
    [{}, true],
    [
      {
        stateFilters: ['Ongoing'],
        producerIdFilters: [producerId],
        transactionalIdPattern: 'bill.*',
        durationFilter: 0,
      },
      true,
    ],
    [{ stateFilters: ['Empty'] }, false],
    [{ producerIdFilters: [8] }, false],
    [{ durationFilter: 1000 }, false],
    [{ transactionalIdPattern: 'bill' }, false],
  ])('ListTransactions with the filters %j lists the id: %s', (filters, isDue) => {
    const body = {
      stateFilters: [],
      producerIdFilters: [],
      durationFilter: -1,
      transactionalIdPattern: null,
      ...filters,
    }
    const list = (isListed: boolean) =>
      respond(apis.listTransactions, body, {
        errorCode: NONE,
        unknownStateFilters: [],
        transactionStates: isListed ? [listed] : [],
      })
    expect(list(isDue)).toBeUndefined()
    expect(list(!isDue)).toContain('ListTransactions, for billing,')
  })
})

describe('the causes of fencing', () => {
  const opened = () => new TransactionScene('S15 producers are fenced for a cause').opened()

  test('a producer is not fenced in the epoch that its commit gave it', () => {
    const committed = () => opened().store('PrepareCommit', 1, version2)
    expect(committed().end('abort', 1, 5)(CONCURRENT_TRANSACTIONS).violation).toBeUndefined()
    for (const respond of [committed().end('abort', 1, 5), committed().add(1), committed().init(1)]) {
      expect(respond(PRODUCER_FENCED).violation).toContain('it has no successor and has not timed out')
    }
  })

  test('a producer is fenced if the coordinator has aborted its transaction, even while the request was pending', () => {
    const scene = opened()
    const respond = scene.end('commit')
    scene.store('PrepareAbort', 1, version2)
    expect(respond(PRODUCER_FENCED).violation).toBeUndefined()
    expect(scene.cluster.checked.size).toBe(1)
  })
})

describe('fencing', () => {
  const opened = () => new TransactionScene('S15 fencing').opened()

  test('two instances do not get the same epoch, but a retry does', () => {
    expect(opened().init()(NONE, 0).violation).toBe(
      'two clients of the transactional id billing have become producer 7 in epoch 0',
    )
    expect(
      opened().end('commit', 0, 5)(NONE, 1).end('commit', 0, 5)(NONE, 1).init(0)(NONE, 1).violation,
    ).toBeUndefined()
    expect(opened().init()(NONE, 1).end('commit', 0, 5)(NONE, 1).violation).toContain('two clients')
  })

  test('a producer id has one owner', () => {
    const scene = opened()
    scene.cluster.request(1, apis.initProducerId, { transactionalId: null })({
      errorCode: NONE,
      producerId,
      producerEpoch: 0,
    })
    expect(scene.violation).toBe('producer id 7 was given to both billing and an idempotent producer')
  })

  test('a partition accepts no marker of a deposed coordinator', () => {
    const scene = opened().mark('ABORT', 0, { coordinatorEpoch: 2 }).mark('ABORT', 0, { coordinatorEpoch: 2 })
    expect(scene.violation).toBeUndefined()
    expect(scene.mark('ABORT', 0, { coordinatorEpoch: 1 }).violation).toContain(
      'from coordinator epoch 1 after one from epoch 2',
    )
  })
})

describe('progress', () => {
  const settings = {
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
    'transaction.remove.expired.transaction.cleanup.interval.ms': '1000',
    'transactional.id.expiration.ms': '9000',
  }
  const opened = () => new TransactionScene('L5 transactions end', { settings }).opened()

  test('a transaction is aborted soon after its timeout', () => {
    const scene = opened().pass(TIMEOUT_MS + 1500)
    expect(scene.violation).toBeUndefined()
    expect(scene.pass(2000).violation).toMatch(/^billing is still Ongoing .* after it timed out$/)
  })

  test('a transaction in the last epoch may wait for producer ids, unless its coordinator has some', () => {
    const withoutIds = new TransactionScene('L5 transactions end', { settings })
    expect(withoutIds.store('Ongoing', 32_766).pass(TIMEOUT_MS + 3500).violation).toBeUndefined()
    expect(
      opened()
        .store('Ongoing', 32_766)
        .pass(TIMEOUT_MS + 3500).violation,
    ).toContain('after it timed out')
  })

  test('a decided transaction may wait for a replica that is proposed for the ISR and has not started', () => {
    const scene = new TransactionScene('L5 transactions end', { settings, nodes: [1, 2] })
      .opened()
      .store('PrepareCommit')
    const replica = { partition: 'orders-0', topicId: scene.cluster.model.logOf('orders', 0)!.topicId }
    const isr = [1, 2].map((brokerId) => ({ brokerId, brokerEpoch: 0 }))
    scene.cluster.trace(1, { type: 'IsrAdopted', partition: 'orders-0', partitionEpoch: 0, isr: [1] })
    scene.cluster.trace(1, { type: 'IsrChangeAsked', ...replica, leaderEpoch: 0, partitionEpoch: 0, isr })
    expect(scene.pass(5000).violation).toBeUndefined()
  })

  test('a decided transaction is completed, unless a partition has no leader', () => {
    expect(opened().store('PrepareCommit').pass(5000).violation).toMatch(
      /still PrepareCommit .* all partitions were available$/,
    )
    const scene = opened().store('PrepareCommit')
    const { topicId } = scene.cluster.model.logOf('orders', 0)!
    scene.cluster.commitMetadata({ type: 'PartitionChangeRecord', version: 0, topicId, partitionId: 0, leader: -1 })
    expect(scene.pass(5000).violation).toBeUndefined()
  })

  test('an id is deleted soon after it expires', () => {
    const scene = opened().finish('commit').pass(10_500)
    expect(scene.violation).toBeUndefined()
    expect(scene.pass(2000).violation).toMatch(/still CompleteCommit .* after it expired$/)
  })

  test('the leader of a state partition coordinates it', () => {
    const scene = opened()
    scene.cluster.trace(1, { type: 'CoordinatorResigned', partition: STATE })
    expect(scene.pass(2000).violation).toBe('__transaction_state-0 is not loaded')
  })
})

describe('timely responses', () => {
  const opened = () => new TransactionScene('L2 transaction coordinators respond').opened()
  const start = (scene: TransactionScene, producerEpoch = 0) => {
    const request = { version: 4, body: { producerEpoch } }
    scene.cluster.trace(1, {
      type: 'RequestStarted',
      api: apis.endTxn.key,
      clientId: 'teller',
      correlationId: 0,
      request,
    })
    return scene
  }

  test('a request waits only for a commit, and not beyond the commit timeout', () => {
    expect(start(opened()).pass(2000).violation).toBe(
      'EndTxn of teller has no response, although everything is committed',
    )
    const scene = start(opened()).store('PrepareCommit', 0, { isCommitted: false }).pass(15_000)
    expect(scene.violation).toBeUndefined()
    expect(scene.pass(3000).violation).toBe('EndTxn of teller has no response after the commit timeout')
  })

  test('an EndTxn in the last epoch waits for producer ids only if there are none, and not for ever', () => {
    const scene = start(new TransactionScene('L2 transaction coordinators respond'), 32_766).pass(40_000)
    expect(scene.violation).toBeUndefined()
    expect(scene.pass(10_000).violation).toBe('EndTxn of teller still waits for producer ids')
    expect(start(opened(), 32_766).pass(2000).violation).toContain('although everything is committed')
  })

  test('a coordinator gives up loading only if its disk has failed', () => {
    const scene = new TransactionScene('S16 coordinators fail for a cause')
    scene.cluster.trace(1, { type: 'CoordinatorLoadFailed', partition: STATE, problem: 'a whim' })
    expect(scene.violation).toContain(`gave up loading ${STATE}: a whim`)
  })

  test.each([
    [100, 'failed with UNKNOWN_SERVER_ERROR without a cause'],
    [500, undefined],
  ])('a limit of 500 bytes excuses only a write that exceeds it: %i bytes', (bytes, violation) => {
    const scene = new TransactionScene('S16 coordinators fail for a cause', {
      settings: { 'message.max.bytes': '500' },
    })
    const refused = [{ key: new Uint8Array(bytes), value: null }]
    const failed = { baseOffset: 0, endOffset: 0, error: errorCode.UNKNOWN_SERVER_ERROR, refused }
    scene.cluster.trace(1, { type: 'CoordinatorWrote', partition: STATE, ...failed })
    expect(scene.violation).toEqual(violation && expect.stringContaining(violation))
  })

  test('a healthy partition refuses no write', () => {
    const scene = new TransactionScene('S16 coordinators fail for a cause').opened()
    scene.cluster.trace(1, { type: 'IsrAdopted', partition: STATE, partitionEpoch: 0, isr: [1] })
    const error = errorCode.COORDINATOR_NOT_AVAILABLE
    scene.cluster.trace(1, { type: 'CoordinatorWrote', partition: STATE, baseOffset: 2, endOffset: 2, error })
    expect(scene.violation).toContain('failed with COORDINATOR_NOT_AVAILABLE without a cause')
  })
})

test('FindCoordinator names no broker that is not registered', () => {
  const find = (code: number, nodeId: number) => {
    const scene = new TransactionScene('S31 described metadata')
    scene.cluster.request(
      1,
      apis.findCoordinator,
      { key: transactionalId, keyType: 1 },
      { version: 3 },
    )({ errorCode: code, nodeId })
    return scene.violation
  }
  expect(find(errorCode.COORDINATOR_NOT_AVAILABLE, -1)).toBeUndefined()
  expect(find(NONE, 1)).toBe('FindCoordinator for billing, as error code and node, returned [0,1]; expected [15,-1]')
})
