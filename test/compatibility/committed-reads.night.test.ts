/** Java's consumer and librdkafka read long transactions, while the cleaner merges their segments and retention deletes them. */

import { execFileSync, spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { expect, test, vi } from 'vitest'
import { apacheKafka } from '../support/processes/commands.ts'
import { inTests } from './real-broker.ts'

const ROUNDS = 100
const TRANSACTIONS = 20

const python = process.env['SAMSA_PYTHON']
const { folder, start, afterwards } = inTests()
const programPath = (name: string) => fileURLToPath(new URL(`programs/${name}`, import.meta.url))
const until = (holds: () => boolean) => vi.waitUntil(holds, { timeout: 60_000, interval: 5 })

function startReader(command: string, ...args: string[]) {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'ignore'] })
  afterwards(() => child.kill('SIGKILL'))
  const reads: string[] = []
  createInterface(child.stdout).on('line', (line) => reads.push(line))
  return { input: child.stdin, reads }
}

test(`neither sees an aborted record in ${ROUNDS} rounds of compaction and retention`, async ({ skip }) => {
  skip(apacheKafka === undefined || python === undefined, 'SAMSA_APACHE_KAFKA and SAMSA_PYTHON must be set')
  const { broker, client, address, stop } = await start(folder(), {
    'log.cleaner.backoff.ms': '20',
    'log.retention.check.interval.ms': '20',
    'transaction.state.log.num.partitions': '1',
  })
  const jars = execFileSync(apacheKafka!, ['install'], { encoding: 'utf8' }).trim()
  const readers = [
    startReader('java', '-XX:TieredStopAtLevel=1', '-cp', join(jars, '*'), programPath('Reread.java'), address),
    startReader(python!, programPath('librdkafka-reread.py'), address),
  ]
  const plain = client.producer()
  const producers = Array.from({ length: TRANSACTIONS }, (_, id) =>
    client.transactionalProducer({ transactionalId: `writer-${id}` }),
  )
  await Promise.all(producers.map((producer) => producer.init()))
  const commits = (id: number): boolean => id % 5 === 0

  for (let round = 0; round < ROUNDS; round++) {
    const topic = `ledger-${round}`
    await client.createTopics([{ name: topic, numPartitions: 1, configs: { 'min.cleanable.dirty.ratio': '0' } }])
    for (const [id, producer] of producers.entries()) {
      producer.begin()
      await producer.send({ topic, key: String(id), value: commits(id) ? 'committed' : 'aborted' })
    }
    // Each marker gets a segment of its own.
    await client.setTopicConfigs(topic, { 'internal.segment.bytes': '100' })
    for (const [id, producer] of producers.entries()) await (commits(id) ? producer.commit() : producer.abort())
    const { log } = broker.partitions.get(topic, 0)!
    await until(() => log.endOffset === 2 * TRANSACTIONS)
    await plain.send({ topic, key: 'last', value: 'committed' })

    for (const { input } of readers) input.write(`${topic}\n`)
    await until(() => readers.every(({ reads }) => reads.at(-1)?.startsWith(`${topic} `)))
    await client.setTopicConfigs(topic, { 'cleanup.policy': 'compact,delete', 'internal.segment.bytes': null })
    // In one round of four, retention races with the cleaner too.
    if (round % 4 > 0) await until(() => log.cleanedTo > 0)
    await client.setTopicConfigs(topic, { 'retention.bytes': '1' })
    await until(() => log.startOffset > 0)
  }
  await stop()
  expect(readers.map(({ reads }) => reads.filter((read) => read.includes('aborted')).length)).toEqual([0, 0])
  process.stdout.write(`Reads of Java and librdkafka: ${readers.map(({ reads }) => reads.length).join(' and ')}\n`)
}, 900_000)
