/**
 * Five clients consume, transform and produce in transactions while they and three brokers are killed.
 *
 * Java, librdkafka, kafkajs, franz-go and samsa's client copy the same input to one topic (`./exactly-once/copiers.ts`). Fails
 * unless Java's `read_committed` consumer sees every copy once and in order, no transaction hangs, and the replicas are equal.
 *
 * Needs SAMSA_APACHE_KAFKA and a JDK; librdkafka needs SAMSA_PYTHON, and franz-go needs Go. Takes about six minutes.
 */

import { randomInt } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Option } from 'commander'
import { isWhole } from '../../src/cli/local-cluster/cluster-picture.ts'
import { ClusterWatch } from '../../src/cli/local-cluster/cluster-watch.ts'
import { LocalCluster } from '../../src/cli/local-cluster/local-cluster.ts'
import { differentReplicas } from '../../test/support/clients/replica-bytes.ts'
import { count, endWhenInterrupted, print, program, requireApache } from '../runner/program.ts'
import { CommittedReader, eventually } from './exactly-once/committed-reader.ts'
import { COPIER_NAMES, Copier, type CopierName, copierCommand } from './exactly-once/copiers.ts'
import { compileJava, SMALL_JVM } from './exactly-once/java-programs.ts'
import { sequenceProblems } from './exactly-once/sequence-problems.ts'
import { clientWithTopics } from './exactly-once/test-client.ts'

const PARTITIONS = 3
const FEED_EVERY_MS = 50
const SETTINGS = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'leader.imbalance.check.interval.seconds': '5',
  'offsets.topic.num.partitions': '6',
  'transaction.state.log.num.partitions': '6',
}

const options = program(
  'exactly-once',
  'Kills brokers and transactional clients, and checks that each effect is seen once.',
)
  .option('--seconds <n>', 'how long processes are killed', count, 300)
  .addOption(new Option('--clients <name...>', 'the clients to run').choices(COPIER_NAMES).default(COPIER_NAMES))
  .option('--keep', "keep the brokers' directories and print their log lines")
  .parse()
  .opts<{ readonly seconds: number; readonly clients: readonly CopierName[]; readonly keep?: true }>()

requireApache()
endWhenInterrupted()
const directory = mkdtempSync(join(tmpdir(), 'samsa-exactly-once-'))
if (options.keep) print(`The data is in ${directory}`)
else process.on('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }))
const java = await compileJava(directory, ['Copy', 'FollowCommitted'])
const commands = options.clients.flatMap((name) => {
  const command = copierCommand(name, directory, java(...SMALL_JVM, 'Copy'))
  if (typeof command === 'string') print(`Without ${name}: ${command}`)
  return typeof command === 'string' ? [] : [{ name, command }]
})

const problems: string[] = []
const cluster = await LocalCluster.prepare({
  brokers: 3,
  dir: join(directory, 'data'),
  host: '127.0.0.1',
  port: 0,
  set: SETTINGS,
  onChange: () => undefined,
  onLine: (broker, line) => options.keep && print(`broker ${broker}: ${line}`),
})
const failed = await cluster.start()
if (failed !== undefined) throw new Error(`broker ${failed.id} did not start: ${failed.failure}`)
const watch = new ClusterWatch(cluster.brokers)
const client = await clientWithTopics(cluster.bootstrap, { numbers: PARTITIONS, copies: PARTITIONS })
const reader = new CommittedReader(java(...SMALL_JVM, 'FollowCommitted', cluster.bootstrap, 'copies'))
const copiers = commands.map(({ name, command }) => new Copier(name, command, cluster.bootstrap))

let untilMs = Number.POSITIVE_INFINITY
const feeding = feed()
const unstarted = () => copiers.filter(({ counts }) => counts.committed === 0)
if (!(await eventually(() => unstarted().length === 0))) {
  throw new Error(
    unstarted()
      .flatMap(({ name, lastLines }) => [`${name} commits nothing:`, ...lastLines])
      .join('\n'),
  )
}
untilMs = performance.now() + options.seconds * 1000
const [fed, brokerKills] = await Promise.all([feeding, killBrokers(), killClients()])
await expectThat('every record is copied', () => reader.records.length >= 2 * fed * copiers.length)
await Promise.all(copiers.map((copier) => copier.stop()))
if (!(await reader.readToEnd(client, 'copies', PARTITIONS))) problems.push('A transaction hangs in the topic "copies".')
await expectThat('every replica is in sync', isInSync)
await cluster.stop()

const directories = cluster.brokers.map(({ id }) => join(directory, 'data', `broker-${id}`))
problems.push(...differentReplicas(directories, 'copies', PARTITIONS), ...copiers.flatMap(problemsOf))
for (const { name, counts } of copiers) {
  print(
    `${name}: ${counts.committed} transactions committed, ${counts.aborted} aborted; ` +
      `killed ${counts.killed} times, ${counts.killedWhileOpen} of them inside a transaction; exited ${counts.exited} times`,
  )
}
print(`${fed} records in, ${reader.records.length} copies read, ${brokerKills} brokers killed in ${options.seconds} s`)
print(problems.length === 0 ? 'Every copy was seen exactly once.' : problems.join('\n'))
process.exit(problems.length === 0 ? 0 : 1)

/** Writes 0, 1, 2 and so on to the partitions in turn, and returns how many. */
async function feed(): Promise<number> {
  const producer = client.producer({ deliveryTimeoutMs: 300_000 })
  const sends = []
  for (let number = 0; performance.now() < untilMs; number++) {
    sends.push(producer.send({ topic: 'numbers', partition: number % PARTITIONS, value: Buffer.from(String(number)) }))
    await pause(FEED_EVERY_MS)
  }
  const lost = (await Promise.all(sends)).filter(({ kind }) => kind !== 'acknowledged')
  if (lost.length > 0) problems.push(`${lost.length} input records were not acknowledged.`)
  return sends.length
}

/** A broker is back either before or after its session expires. Returns the number of kills. */
async function killBrokers(): Promise<number> {
  let kills = 0
  for (; performance.now() < untilMs; kills++) {
    const { process: broker } = cluster.brokers[randomInt(cluster.brokers.length)]!
    await broker.kill()
    await pause(randomInt(5000))
    await broker.start()
    await expectThat('every replica is in sync', isInSync)
    await pause(randomInt(2000, 8000))
  }
  return kills
}

/** Kills the clients in turn. Two of three kills wait for an open transaction. */
async function killClients(): Promise<void> {
  for (let turn = 0; performance.now() < untilMs; turn++) {
    copiers[turn % copiers.length]?.kill(randomInt(3) === 0 ? 'now' : 'when open')
    await pause(randomInt(15_000, 35_000) / Math.max(1, copiers.length))
  }
}

async function isInSync(): Promise<boolean> {
  const crashed = cluster.brokers.find(({ process }) => process.failure !== undefined)
  if (crashed !== undefined) throw new Error(`broker ${crashed.id} failed: ${crashed.process.failure}`)
  const { partitions } = await watch.look()
  return partitions.length > 0 && partitions.every(isWhole)
}

async function expectThat(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  if (!(await eventually(holds))) problems.push(`Timed out waiting until ${what}.`)
}

function problemsOf({ name, lastLines }: Copier): string[] {
  const numbers = Array.from({ length: fed }, (_, number) => String(number))
  const found = Array.from({ length: PARTITIONS }, (_, from) => {
    const isFromThere = (value: string): boolean => Number(value) % PARTITIONS === from
    return [from, (from + 1) % PARTITIONS].flatMap((to) => {
      const seen = reader.records
        .filter(({ key, partition }) => key === name && partition === to)
        .map(({ value }) => value)
      const what = `${name}, from partition ${from} to ${to}`
      return sequenceProblems(what, seen.filter(isFromThere), numbers.filter(isFromThere))
    })
  }).flat()
  return found.length === 0 ? [] : [...found, ...lastLines.slice(-10).map((line) => `  ${line}`)]
}
