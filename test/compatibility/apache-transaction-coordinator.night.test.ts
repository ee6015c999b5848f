/**
 * Apache Kafka's tools read and end transactions on samsa, and a directory with open transactions passes to Apache Kafka and
 * back. Runs if SAMSA_APACHE_KAFKA is set.
 */

import { cpSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it, vi } from 'vitest'
import { Client } from '../../src/client/client.ts'
import type { Failure } from '../../src/client/outcomes.ts'
import { apis } from '../../src/protocol/apis.ts'
import { errorCode } from '../../src/protocol/errors.ts'
import { decodeResponse, encodeRequest } from '../../src/protocol/headers.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { TwinConnection } from '../support/protocol/connection.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const tests = inTests()
const program = fileURLToPath(new URL('programs/Transactions.java', import.meta.url))
const TOPIC = 'ledger'
const TIMEOUT_MS = 300_000
const SETTINGS = { 'transaction.state.log.num.partitions': '2', 'offsets.topic.num.partitions': '2' }
const soon = <T>(check: () => Promise<T>) => vi.waitFor(check, { timeout: 60_000, interval: 100 })

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it(
      'the transactions tool lists, describes and ends transactions, and dump-log decodes their records',
      async () => {
        const data = tests.folder()
        const { client, address, stop } = await tests.start(data, SETTINGS)
        const tool = async (...args: readonly string[]) =>
          rowsOf(await output(apacheKafka!, ['transactions', '--bootstrap-server', address, ...args]))
        const partition = ['--topic', TOPIC, '--partition', '0']
        await client.createTopics([{ name: TOPIC, numPartitions: 1 }])
        // Offsets 0 to 6 have a committed and an aborted transaction, and one stays open at 7.
        await output(apacheKafka!, ['run', program, address, TOPIC, 'write', '1'])
        await leaveOpen(client, 'other')

        const states = (await tool('list')).map((row) => `${row['TransactionalId']} ${row['TransactionState']}`)
        expect(states.sort()).toEqual(['one CompleteCommit', 'open Ongoing', 'other Ongoing', 'two CompleteAbort'])
        const [open] = await tool('describe', '--transactional-id', 'open')
        expect(open).toMatchObject({ TransactionTimeoutMs: '900000', TopicPartitions: `${TOPIC}-0` })
        expect(await tool('describe-producers', ...partition)).toContainEqual(
          expect.objectContaining({ ProducerId: open!['ProducerId'], CurrentTransactionStartOffset: '7' }),
        )
        expect(await tool('find-hanging', '--broker-id', '1', '--max-transaction-timeout', '0')).toEqual([])

        await tool('abort', ...partition, '--start-offset', '7')
        await tool('forceTerminateTransaction', '--transactionalId', 'other')
        expect(await committedValues(client)).toEqual(['committed 0', 'plain 0', 'committed too 0', 'behind'])
        await stop()

        const files = ['--files', stateSegments(data).join()]
        const dump = await output(apacheKafka!, ['dump-log', '--transaction-log-decoder', ...files])
        const statusesOf = (id: string) =>
          [...dump.matchAll(new RegExp(`"transactionalId":"${id}".*"transactionStatus":"(\\w+)"`, 'g'))].map(
            ([, name]) => name,
          )
        expect(statusesOf('one')).toEqual(['Empty', 'Ongoing', 'PrepareCommit', 'CompleteCommit'])
        expect(statusesOf('two')).toEqual(['Empty', 'Ongoing', 'PrepareAbort', 'CompleteAbort'])
        expect(dump).not.toMatch(/error|unknown/i)
      },
      TIMEOUT_MS,
    )

    it.each([
      ['stopped', 'SIGTERM'],
      ['killed', 'SIGKILL'],
    ] as const)(
      'open transactions pass to Apache Kafka and back when the brokers are %s, and either broker can end them',
      async (how, signal) => {
        const home = tests.folder()
        const place = how === 'stopped' ? dataIn(home) : tests.folder()
        const first = await tests.start(place, SETTINGS)
        await first.client.createTopics([{ name: TOPIC, numPartitions: 1 }])
        const begun = ['commit-there', 'abort-there', 'commit-back', 'abort-back']
        for (const id of begun) await leaveOpen(first.client, id, id.startsWith('commit') ? 'auto' : 'old')
        const before = await described(first.client, begun)
        if (how === 'killed') {
          cpSync(place, dataIn(home), { recursive: true })
          rmSync(join(dataIn(home), '.lock'))
        }
        await first.stop()

        const apache = await startApache(home, tests.afterwards, SETTINGS)
        const client = new Client(tests.world('memory'), { bootstrap: [{ host: '127.0.0.1', port: apache.port }] })
        expect(await described(client, begun)).toEqual(before)
        await commit(client, apache.port, 'commit-there')
        resultOf(await client.fenceProducer('abort-there'))
        await leaveOpen(client, 'begun-there')
        expect(await committedValues(client, 1)).toEqual(['commit-there'])
        const all = [...begun, 'begun-there']
        const between = await described(client, all)
        client.close()
        await apache.end(signal)

        const again = await tests.start(dataIn(home), SETTINGS)
        expect(await described(again.client, all)).toEqual(between)
        for (const id of ['commit-back', 'begun-there']) await commit(again.client, again.broker.address.port, id)
        resultOf(await again.client.fenceProducer('abort-back'))
        const committed = ['commit-there', 'commit-back', 'begun-there']
        expect(await committedValues(again.client)).toEqual(committed)
        for (const id of all) {
          const offsets = resultOf(await again.client.committedOffsets(id)).map(({ offset }) => offset)
          expect(offsets, id).toEqual(committed.includes(id) ? [1] : [])
        }
        await again.stop()
      },
      TIMEOUT_MS,
    )
  },
)

function resultOf<T>(outcome: { readonly kind: 'ok'; readonly value: T } | Failure): T {
  if (outcome.kind === 'failed') throw new Error(outcome.message)
  return outcome.value
}

/** Begins a transaction that writes its id as a record, and commits an offset for the group of the same name. */
async function leaveOpen(client: Client, id: string, transactionProtocol: 'auto' | 'old' = 'auto'): Promise<void> {
  const producer = client.transactionalProducer({
    transactionalId: id,
    transactionTimeoutMs: 900_000,
    transactionProtocol,
  })
  resultOf(await producer.init())
  resultOf(producer.begin())
  expect((await producer.send({ topic: TOPIC, value: Buffer.from(id) })).kind).toBe('acknowledged')
  resultOf(await producer.sendOffsets([{ topic: TOPIC, partition: 0, offset: 1 }], id))
  producer.close()
}

/** Commits as the producer that began the transaction would, and waits for the markers. */
async function commit(client: Client, port: number, transactionalId: string): Promise<void> {
  const { producerId, producerEpoch } = resultOf(await client.describeTransaction(transactionalId))
  const connection = new TwinConnection(port)
  const body = { transactionalId, producerId, producerEpoch, committed: true }
  const reply = await connection.ask(encodeRequest(apis.endTxn, 5, 1, 'test', body))
  connection.close()
  expect(typeof reply === 'string' ? reply : decodeResponse(apis.endTxn, 5, reply).body.errorCode).toBe(errorCode.NONE)
  await soon(async () =>
    expect(resultOf(await client.describeTransaction(transactionalId)).state).toBe('CompleteCommit'),
  )
}

async function described(client: Client, ids: readonly string[]) {
  const outcomes = await Promise.all(ids.map((id) => client.describeTransaction(id)))
  return outcomes.map((outcome) => {
    const { partitions, ...rest } = resultOf(outcome)
    return { ...rest, partitions: partitions.map(({ topic, partition }) => `${topic}-${partition}`).sort() }
  })
}

/** The values that `read_committed` returns below an offset. Default: the end of the log, so no transaction may be open. */
async function committedValues(client: Client, below?: number): Promise<string[]> {
  const place = { topic: TOPIC, partition: 0 }
  const end = below ?? resultOf(await client.offsets([place], 'latest'))[0]!.offset
  const consumer = client.consumer({ isolationLevel: 'read_committed' })
  consumer.assign([{ ...place, from: 'earliest' }])
  const values: string[] = []
  await soon(async () => {
    const polled = await consumer.poll(500)
    if (polled.kind !== 'failed') values.push(...polled.records.map(({ value }) => Buffer.from(value!).toString()))
    expect(consumer.position(TOPIC, 0)).toBeGreaterThanOrEqual(end)
  })
  consumer.close()
  return values
}

/** The rows of a table that the tool prints, by column name. */
function rowsOf(table: string): Record<string, string>[] {
  const [names = [], ...rows] = table
    .trim()
    .split('\n')
    .map((line) => line.split('\t').map((cell) => cell.trim()))
  return rows.map((cells) => Object.fromEntries(names.map((name, index) => [name, cells[index]!])))
}

function stateSegments(data: string): string[] {
  return readdirSync(data)
    .filter((name) => name.startsWith('__transaction_state-'))
    .map((name) => join(data, name, '00000000000000000000.log'))
    .filter((path) => statSync(path).size > 0)
}
