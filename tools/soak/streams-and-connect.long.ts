/**
 * Kills Kafka Streams and Kafka Connect inside open transactions, and checks that they process each record exactly once.
 *
 * Streams counts words with `exactly_once_v2`, and every count must rise by exactly one. It is restarted once with its state
 * directory, and once without, so that its transaction must time out. Connect copies a growing file with an exactly-once
 * source connector, and every line must appear once and in order.
 *
 * Needs SAMSA_APACHE_KAFKA, a JDK and Maven. Takes about two minutes.
 */

import { appendFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Option } from 'commander'
import { mavenJars } from '../../test/support/clients/maven-jars.ts'
import { freePort } from '../../test/support/processes/free-port.ts'
import { print, program, requireApache, skip } from '../runner/program.ts'
import { startSideBySide } from '../runner/side-by-side.ts'
import { ChildProgram } from './exactly-once/child-program.ts'
import { CommittedReader, eventually } from './exactly-once/committed-reader.ts'
import { compileJava, SMALL_JVM } from './exactly-once/java-programs.ts'
import { type Instance, killInTransaction } from './exactly-once/killed-instance.ts'
import { sequenceProblems } from './exactly-once/sequence-problems.ts'
import { clientWithTopics } from './exactly-once/test-client.ts'

const TOPICS = { words: 2, counts: 2, lines: 1 }
const WORDS = ['gregor', 'grete', 'apple', 'violin', 'door']
const FEED_EVERY_MS = 50

const { only } = program('streams-and-connect', 'Kills Kafka Streams and Kafka Connect inside open transactions.')
  .addOption(new Option('--only <name>', 'run one of the two').choices(['streams', 'connect']))
  .parse()
  .opts<{ readonly only?: 'streams' | 'connect' }>()

requireApache()
const libraries = ['kafka-streams', 'connect-file'].map((name) => mavenJars('org.apache.kafka', name, '4.4.0'))
for (const library of libraries) {
  const reason = await library.whyMissing()
  if (reason !== undefined) skip(reason)
}
const { brokers, directory } = await startSideBySide(15, { 'group.initial.rebalance.delay.ms': '0' }, 'alone')
const { address } = brokers[0]!
const client = await clientWithTopics(address, TOPICS)
const java = await compileJava(
  directory,
  ['CountWords', 'FollowCommitted'],
  libraries.map(({ jars }) => jars),
)

const problems = [
  ...(only === 'connect' ? [] : await testStreams()),
  ...(only === 'streams' ? [] : await testConnect()),
]
print(problems.length === 0 ? 'Every record was processed exactly once.' : problems.join('\n'))
process.exit(problems.length === 0 ? 0 : 1)

async function testStreams(): Promise<string[]> {
  print('Kafka Streams')
  const state = join(directory, 'streams-state')
  const streams = new ChildProgram('Kafka Streams', java(...SMALL_JVM, 'CountWords', address, state))
  const producer = client.producer()
  const { fed, records, problems } = await runWithKills(streams, 'counts', {
    feed: (index) => void producer.send({ topic: 'words', value: Buffer.from(WORDS[index % WORDS.length]!) }),
    beforeRestarts: [() => undefined, () => rmSync(state, { recursive: true })],
  })
  const wrongCounts = WORDS.flatMap((word, place) => {
    const expected = Array.from({ length: Math.ceil((fed - place) / WORDS.length) }, (_, index) => String(index + 1))
    const counts = records.filter(({ key }) => key === word).map(({ value }) => value)
    return sequenceProblems(`the counts of "${word}"`, counts, expected)
  })
  return [...problems, ...wrongCounts]
}

async function testConnect(): Promise<string[]> {
  print('Kafka Connect')
  const file = join(directory, 'lines.txt')
  const properties = join(directory, 'worker.properties')
  const url = `http://127.0.0.1:${await freePort()}`
  writeFileSync(file, '')
  writeFileSync(properties, workerSettings(url))
  const main = 'org.apache.kafka.connect.cli.ConnectDistributed'
  const worker = new ChildProgram('Kafka Connect', java(...SMALL_JVM, main, properties))
  const [{ fed, records, problems }] = await Promise.all([
    runWithKills(worker, 'lines', {
      feed: (index) => appendFileSync(file, `${index}\n`),
      beforeRestarts: [() => undefined],
    }),
    eventually(() => createConnector(url, file)),
  ])
  const expected = Array.from({ length: fed }, (_, index) => String(index))
  return [
    ...problems,
    ...sequenceProblems(
      'the lines',
      records.map(({ value }) => value),
      expected,
    ),
  ]
}

interface Schedule {
  /** Adds one input record, which must lead to one output record. */
  readonly feed: (index: number) => void
  /** One function for each kill. */
  readonly beforeRestarts: readonly (() => void)[]
}

async function runWithKills(program: ChildProgram, topic: keyof typeof TOPICS, { feed, beforeRestarts }: Schedule) {
  const reader = new CommittedReader(java(...SMALL_JVM, 'FollowCommitted', address, topic))
  const instance: Instance = { program: program.start(), topic, reader }
  let fed = 0
  const feeder = setInterval(() => feed(fed++), FEED_EVERY_MS)
  for (const beforeRestart of beforeRestarts) {
    await killInTransaction(client, instance)
    beforeRestart()
    program.start()
  }
  clearInterval(feeder)
  const problems = (await eventually(() => reader.records.length >= fed)) ? [] : [...program.lastLines]
  await program.kill()
  if (!(await reader.readToEnd(client, topic, TOPICS[topic])))
    problems.push(`A transaction hangs in the topic "${topic}".`)
  print(`  ${fed} records in, ${reader.records.length} out`)
  return { fed, records: reader.records, problems }
}

function workerSettings(url: string): string {
  const converter = 'org.apache.kafka.connect.storage.StringConverter'
  return [
    ...[`bootstrap.servers=${address}`, `listeners=${url}`, 'group.id=connect', 'exactly.once.source.support=enabled'],
    ...[`key.converter=${converter}`, `value.converter=${converter}`, 'plugin.discovery=service_load'],
    ...['session.timeout.ms=6000', 'heartbeat.interval.ms=1000', 'scheduled.rebalance.max.delay.ms=0'],
    ...['config', 'offset', 'status'].flatMap((kind) => [
      `${kind}.storage.topic=connect-${kind}`,
      `${kind}.storage.replication.factor=1`,
    ]),
  ].join('\n')
}

/** Returns false if the worker is not ready yet. */
async function createConnector(url: string, file: string): Promise<boolean> {
  const body = JSON.stringify({
    'connector.class': 'FileStreamSource',
    file,
    topic: 'lines',
    'exactly.once.support': 'required',
    'transaction.boundary': 'interval',
    'transaction.boundary.interval.ms': '3000',
  })
  const request = { method: 'PUT', headers: { 'content-type': 'application/json' }, body }
  return fetch(`${url}/connectors/lines/config`, request).then(
    ({ ok }) => ok,
    () => false,
  )
}
