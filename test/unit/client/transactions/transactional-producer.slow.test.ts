import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { succeeded } from '../../../../src/services/streams/processor-error.ts'
import { record, TransactionFixture } from './transaction-fixture.ts'

let fixture: TransactionFixture
beforeEach(async () => {
  fixture = await TransactionFixture.start()
})
afterEach(() => fixture.cluster.close())

const ok = { kind: 'ok', value: undefined }

describe.for([
  { name: 'version 2', transactionProtocol: 'auto', apiVersionsMax: {}, protocol: 'v2', bumps: 1 },
  { name: 'the old protocol', transactionProtocol: 'auto', apiVersionsMax: { EndTxn: 4 }, protocol: 'old', bumps: 1 },
  { name: 'the habits of old clients', transactionProtocol: 'old', apiVersionsMax: {}, protocol: 'old', bumps: 0 },
] as const)('with $name', ({ transactionProtocol, apiVersionsMax, protocol, bumps }) => {
  const begun = (defaultApiTimeoutMs = 5000) =>
    fixture.begun({ transactionProtocol }, fixture.client({ apiVersionsMax, defaultApiTimeoutMs }))

  /** An earlier producer waits for the coordinator's topic, whose creation may take longer than the short timeout. */
  async function begunWithShortTimeout() {
    const earlier = await begun()
    earlier.close()
    return begun(1000)
  }

  test('committed records are visible, and aborted ones are not', async () => {
    const producer = await begun()
    const { epoch } = producer.identity!
    void producer.send(record('a'))
    void producer.send(record('b', 1))
    expect(await producer.commit()).toEqual(ok)
    expect([producer.protocol, producer.identity!.epoch]).toEqual([protocol, epoch + bumps])
    producer.begin()
    expect(await producer.send(record('aborted'))).toMatchObject({ kind: 'acknowledged' })
    expect(await producer.abort()).toEqual(ok)
    expect(await producer.transaction((transaction) => transaction.send(record('c')))).toMatchObject({ kind: 'ok' })
    expect(await fixture.committed()).toEqual(['a', 'b', 'c'])
  })

  test('a failed record fails the commit, and the producer continues after an abort', async () => {
    const producer = await begun()
    await producer.send(record('first'))
    fixture.cluster.respond('Produce', { error: 'OUT_OF_ORDER_SEQUENCE_NUMBER', carriedOut: true })
    void producer.send(record('second'))
    const failure = { error: 'OUT_OF_ORDER_SEQUENCE_NUMBER', certainty: 'definite', recovery: 'abort' }
    expect(await producer.commit()).toMatchObject(failure)
    expect(producer.state).toBe('abortable')
    expect(await producer.send(record('third'))).toMatchObject({ error: 'TRANSACTION_ABORTED' })
    expect(await producer.abort()).toEqual(ok)
    await producer.transaction((transaction) => transaction.send(record('next')))
    expect(await fixture.committed()).toEqual(['next'])
  })

  test('a newer instance fences the older one', async () => {
    const zombie = await begun()
    await zombie.send(record('zombie'))
    const successor = await begun()
    await successor.send(record('successor'))
    expect(await zombie.commit()).toMatchObject({ error: 'PRODUCER_FENCED', certainty: 'definite', recovery: 'close' })
    expect(await zombie.abort()).toMatchObject({ recovery: 'close' })
    expect(zombie.state).toBe('failed')
    expect(await successor.commit()).toEqual(ok)
    expect(await fixture.committed()).toEqual(['successor'])
  })

  test('a commit without a response is indefinite, and repeating it gives the outcome', async () => {
    const producer = await begunWithShortTimeout()
    await producer.send(record('a'))
    const script = fixture.cluster.respond('EndTxn', { closeConnection: true, carriedOut: true, times: Infinity })
    expect(await producer.commit()).toMatchObject({ certainty: 'indefinite', recovery: 'retry' })
    script.cancel()
    expect(await producer.commit()).toEqual(ok)
    expect(await fixture.committed()).toEqual(['a'])
  })

  test.for([true, false])('an abort after an indefinite commit claims nothing (committed: %s)', async (carriedOut) => {
    const producer = await begunWithShortTimeout()
    await producer.send(record('a'))
    const script = fixture.cluster.respond('EndTxn', { closeConnection: true, carriedOut, times: Infinity })
    await producer.commit()
    script.cancel()
    expect(await producer.abort()).toMatchObject({ error: 'COMMIT_UNKNOWN', certainty: 'indefinite', recovery: 'none' })
    await producer.transaction((transaction) => transaction.send(record('b')))
    expect(await fixture.committed()).toEqual(carriedOut ? ['a', 'b'] : ['b'])
  })

  test('offsets are committed with their transaction, and a consumer rewinds to them', async () => {
    await fixture.cluster.produce('in', [{ value: 'x' }, { value: 'y' }])
    const member = fixture.client().groupConsumer({ groupId: 'readers', topics: ['in'], maxPollRecords: 1 })
    const nextOffset = async (): Promise<number> => {
      const polled = await member.poll(1000)
      return (polled.kind === 'records' ? polled.records[0]?.offset : undefined) ?? nextOffset()
    }
    const producer = await begun()
    expect(await nextOffset()).toBe(0)
    expect(await producer.sendOffsets(member.positions(), member.groupMetadata)).toEqual(ok)
    expect(await producer.commit()).toEqual(ok)
    producer.begin()
    expect(await nextOffset()).toBe(1)
    await producer.sendOffsets(member.positions(), member.groupMetadata)
    const rewound = member.rewind()
    await producer.abort()
    expect(await rewound).toMatchObject({ kind: 'ok', value: [{ offset: 1 }] })
    expect(await nextOffset()).toBe(1)

    producer.begin()
    const stale = { ...member.groupMetadata, generation: member.generation + 1 }
    expect(await producer.sendOffsets(member.positions(), stale)).toMatchObject({
      error: 'ILLEGAL_GENERATION',
      recovery: 'abort',
    })
  })
})

test('an empty transaction sends no request', async () => {
  const producer = await fixture.begun()
  const script = fixture.cluster.respond('EndTxn', { error: 'UNKNOWN_SERVER_ERROR' })
  expect(await producer.commit()).toEqual(ok)
  producer.begin()
  expect(await producer.abort()).toEqual(ok)
  expect(script.answered).toBe(0)
})

test('an abort gives up the records that linger or wait for metadata', async () => {
  const producer = await fixture.begun({ lingerMs: 60_000 })
  const first = producer.send(record('a'))
  await producer.flush()
  const sent = [producer.send(record('b')), producer.send({ topic: 'other', value: 'c' })]
  expect(await producer.abort()).toEqual(ok)
  expect(await first).toMatchObject({ kind: 'acknowledged' })
  for (const outcome of await Promise.all(sent))
    expect(outcome).toMatchObject({ error: 'TRANSACTION_ABORTED', certainty: 'definite' })
})

test('closing during a commit leaves its outcome unknown', async () => {
  const producer = await fixture.begun()
  await producer.send(record('a'))
  const script = fixture.cluster.respond('EndTxn', { delayMs: 200 })
  const committing = producer.commit()
  await script.waitUntilFired()
  producer.close()
  expect(await committing).toMatchObject({ error: 'CLOSED', certainty: 'indefinite', recovery: 'close' })
})

test('a function that throws is aborted, and its late calls join no other transaction', async () => {
  const producer = fixture.client().transactionalProducer({ transactionalId: 'writer' })
  const leaked = await producer.transaction((transaction) => transaction)
  const throwing = producer.transaction(async (transaction) => {
    await transaction.send(record('aborted'))
    throw new Error('bad order')
  })
  await expect(throwing).rejects.toThrow('bad order')
  const late = await producer.transaction(() => succeeded(leaked).value.send(record('late')))
  expect(late).toMatchObject({ kind: 'ok', value: { error: 'INVALID_STATE' } })
  const failed = await producer.transaction((transaction) => transaction.send(record('nowhere', 7)))
  expect(failed).toMatchObject({ error: 'INVALID_PARTITION', certainty: 'definite', recovery: 'none' })
  expect(producer.state).toBe('ready')
  expect(await fixture.committed()).toEqual([])
})

test('calls in the wrong state say what to do, and change nothing', async () => {
  const producer = fixture.client().transactionalProducer({ transactionalId: 'writer' })
  const refused = (advice: string) => ({ error: 'INVALID_STATE', message: expect.stringContaining(advice) })
  expect(producer.begin()).toMatchObject(refused('call init'))
  await producer.init()
  for (const call of [producer.commit(), producer.abort(), producer.send(record('a')), producer.sendOffsets([], 'g')]) {
    expect(await call).toMatchObject(refused('call begin'))
  }
  producer.begin()
  expect(producer.begin()).toMatchObject(refused('call commit or abort'))
  const committing = producer.commit()
  expect(await producer.abort()).toMatchObject({ ...refused('wait for commit'), certainty: 'indefinite' })
  expect(await committing).toEqual(ok)
})

test('malformed offsets, and those of a consumer outside its group, doom the transaction', async () => {
  const producer = await fixture.begun()
  const outsider = fixture.client().groupConsumer({ groupId: 'readers', topics: ['in'] })
  const offset = { topic: 'in', partition: 0, offset: 1 }
  for (const [offsets, group, error] of [
    [[{ ...offset, offset: -1 }], 'readers', 'INVALID_OFFSETS'],
    [[{ ...offset, partition: 2 ** 31 }], 'readers', 'INVALID_OFFSETS'],
    [[null], 'readers', 'INVALID_OFFSETS'],
    [offset, 'readers', 'INVALID_OFFSETS'],
    [[offset], outsider, 'INVALID_OFFSETS'],
    [[offset], undefined, 'INVALID_OFFSETS'],
    [[offset], outsider.groupMetadata, 'NOT_A_MEMBER'],
  ]) {
    expect(await producer.sendOffsets(offsets as never, group as never)).toMatchObject({ error, recovery: 'abort' })
    expect(await producer.commit()).toMatchObject({ error, certainty: 'definite' })
    await producer.abort()
    producer.begin()
  }
})

test('invalid options are named', async () => {
  const create = (options: object) => fixture.client().transactionalProducer({ transactionalId: 'writer', ...options })
  for (const transactionalId of [undefined, '', 'x'.repeat(32_768), '\ud800']) {
    expect(() => create({ transactionalId })).toThrow('needs a transactionalId')
  }
  for (const transactionTimeoutMs of [0, 1.5, 2 ** 31])
    expect(() => create({ transactionTimeoutMs })).toThrow('from 1 to')
  expect(() => create({ maxInFlight: 6 })).toThrow('maxInFlight')
  expect(() => create({ acks: 1 })).toThrow('has no field acks')
  expect(await create({ transactionTimeoutMs: 2 ** 31 - 1 }).init()).toMatchObject({
    error: 'INVALID_TRANSACTION_TIMEOUT',
    message: expect.stringContaining('transaction.max.timeout.ms'),
    recovery: 'close',
  })
})

test('a consumer that started at the end rewinds to its first record', async () => {
  await fixture.cluster.produce('in', [{ value: 'old' }])
  const member = fixture
    .client()
    .groupConsumer({ groupId: 'readers', topics: ['in'], startAt: 'latest', fetchMaxWaitMs: 10 })
  while (member.position('in', 0) === undefined) await member.poll(10)
  await fixture.cluster.produce('in', [{ value: 'new' }])
  expect(await member.poll(1000)).toMatchObject({ records: [{ offset: 1 }] })
  fixture.cluster.respond('OffsetFetch', { error: 'GROUP_AUTHORIZATION_FAILED' })
  expect(await member.rewind()).toMatchObject({ kind: 'failed' })
  expect(await member.poll(1000)).toMatchObject({ records: [{ offset: 1 }] })
})

test('a coordinator lookup that is not authorized is not retried', async () => {
  fixture.cluster.respond('FindCoordinator', { error: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED' })
  const initialized = await fixture.client().transactionalProducer({ transactionalId: 'writer' }).init()
  expect(initialized).toMatchObject({ error: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED', recovery: 'close' })
})

test('an abort does not wait for offsets that are being retried', async () => {
  const producer = await fixture.begun()
  const script = fixture.cluster.respond('TxnOffsetCommit', { error: 'NOT_COORDINATOR', times: Infinity })
  const sending = producer.sendOffsets([{ topic: 'in', partition: 0, offset: 1 }], 'readers')
  await script.waitUntilFired()
  expect(await producer.abort()).toEqual(ok)
  expect(await sending).toMatchObject({ error: 'TRANSACTION_ABORTED', certainty: 'definite' })
})
