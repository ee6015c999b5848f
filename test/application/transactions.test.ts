import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { apis } from '../../src/protocol/apis.ts'
import { runMain } from '../support/applications/one-process.ts'
import { fewPartitions } from '../support/transactions.ts'

const head = `import { Kafka } from ${JSON.stringify(fileURLToPath(new URL('../../node_modules/kafkajs/index.js', import.meta.url)))}
const keys = (records) => records.map(({ key }) => Buffer.from(key).toString()).join()`

/** `write` sends a key to the topics `a` and `b` in a new transaction, and returns that. */
const run = (body: string, fields: string, faults: NonNullable<Parameters<typeof runMain>[1]>['faults'] = []) =>
  runMain(
    `const producer = new Kafka({ brokers: bootstrap, logLevel: 0 }).producer({ transactionalId: 't' })
    await producer.connect()
    const write = async (key) => {
      const transaction = await producer.transaction()
      for (const topic of ['a', 'b']) await transaction.send({ topic, messages: [{ key, value: key }] })
      return transaction
    }
    ${body}
    await producer.disconnect()`,
    { head, fields, faults, settings: fewPartitions },
  )

test('checks and invariants see a transaction in all topics at once, and never an aborted or open one', async () => {
  const { violations, lines, coverage } = await run(
    `await (await write('aborted')).abort()
    await (await write('committed')).commit()
    await write('open')`,
    `always: { atomic: ({ records }) => keys(records('a')) === keys(records('b')) },
    eventually: {
      committed: ({ records }) => keys(records('a')) === 'committed',
      all: ({ records }) => keys(records('b', { isolationLevel: 'read_uncommitted' })) === 'aborted,committed,open',
    },
    invariants: [{ name: 'own', on: { RecordCommitted: (_, { key }) => String(key) === 'committed' } }],`,
  )
  expect(violations).toEqual([])
  expect(coverage.get('checked own')).toBe(1)
  expect(lines.filter((line) => line.includes('transaction'))).toEqual([
    'takes over the transactional id t, epoch 0',
    'aborts the transaction of t',
    'commits the transaction of t',
  ])
})

test('a process can be killed just before it ends a transaction', async () => {
  const { violations, struck } = await run(
    `await (await write('k')).commit()`,
    `eventually: { once: ({ records }) => keys(records('a')) === 'k' && keys(records('a', { isolationLevel: 'read_uncommitted' })) === 'k,k' },`,
    [
      {
        trigger: { on: 'step', step: 'end-transaction', when: 'before', nth: 1 },
        client: 'asker',
        strike: { kind: 'process-kill', downMs: 100 },
      },
    ],
  )
  expect([violations, struck.get('process-kill')]).toEqual([[], 1])
})

test('a failure after a late request of the old protocol says so, unless that request was harmless', async () => {
  // The producer gives up on its first send, aborts, and goes on with the same epoch.
  const body = `const once = new Kafka({ brokers: bootstrap, logLevel: 0 }).producer({ transactionalId: 'u', retry: { retries: 1 } })
    await once.connect()
    await (await write('first')).commit()
    for (const key of ['given up', 'next']) {
      const transaction = await once.transaction()
      const isSent = await transaction.send({ topic: 'a', messages: [{ key, value: key }] }).then(() => true, () => false)
      await (isSent ? transaction.commit() : transaction.abort())
    }
    await once.disconnect()`
  const fields = `always: { 'nothing that was aborted': ({ records }) => !keys(records('a')).includes('given up') },`
  const at = (nth: number) => ({ on: 'request', api: apis.produce.key, nth }) as const
  // The first attempt arrives just before the next transaction's record, which has the same sequence number.
  const torn = await run(body, fields, [
    { trigger: at(3), strike: { kind: 'late-message', byMs: 3000, resetsSender: true } },
    { trigger: at(4), strike: { kind: 'lost-message' } },
    { trigger: at(5), strike: { kind: 'late-message', byMs: 4000 } },
  ])
  expect(torn.violations[0]?.message).toMatch(/a late Produce request of app-1 .* \(KAFKA-17754\)/)
  // Here the retry succeeds, and the first attempt arrives in the next transaction as a harmless copy.
  const harmless = await run(body, fields.replace('given up', 'next'), [
    { trigger: at(3), strike: { kind: 'late-message', byMs: 3000, resetsSender: true } },
    { trigger: at(5), strike: { kind: 'late-message', byMs: 4000 } },
  ])
  expect(harmless.violations[0]?.message).toBe('the check returns false after a transaction has committed')
})

test('a misspelt option of records is refused', async () => {
  const { violations } = await runMain('', {
    fields: `always: { a: ({ records }) => records('a', { committed: true }) },`,
  })
  expect(violations[0]?.message).toBe(
    'the options object of records has no field committed; it may have: isolationLevel',
  )
})
