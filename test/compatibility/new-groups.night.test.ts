/**
 * Groups of the new protocol (KIP-848) with Apache Kafka's Java consumer and its tools: members share the partitions of a topic, take over from
 * each other, and go on where the group was, also after another broker has had it. Runs where SAMSA_APACHE_KAFKA names a script that
 * runs them.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { apacheKafka, ended, output } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests, type Running } from './real-broker.ts'

const { folder, world, start: startBroker, afterwards } = inTests()
const PARTITIONS = 4
const program = fileURLToPath(new URL('programs/ReadByPattern.java', import.meta.url))
/** Members come and go: what a Java program, or a busy machine, needs for that. */
const PATIENCE = { timeout: 90_000, interval: 100 }
const TIMEOUT_MS = 400_000
/** So that members hear of each other soon. */
const HEARTBEAT_MS = '200'
/** The partition of 50 that Java's hash of `shop` is in. */
const PARTITION = 12

const start = (directory: string): Promise<Running> =>
  startBroker(directory, { 'group.consumer.heartbeat.interval.ms': HEARTBEAT_MS })

/** A Java program that writes what it reads, a line each, which is added to `seen`. */
function reader(args: readonly string[], seen: string[]): ChildProcess {
  const child = spawn(apacheKafka!, args, { stdio: ['ignore', 'pipe', 'ignore'] })
  let rest = ''
  child.stdout.on('data', (chunk: Buffer) => {
    const lines = (rest + chunk.toString()).split('\n')
    rest = lines.pop()!
    seen.push(...lines)
  })
  afterwards(() => child.kill('SIGKILL'))
  return child
}

/** A console consumer that is a member of the group. */
function member(address: string, seen: string[]): ChildProcess {
  const args = ['--bootstrap-server', address, '--topic', 'orders', '--group', 'shop', '--from-beginning']
  const property = [
    '--command-property',
    'group.protocol=consumer',
    '--command-property',
    'auto.commit.interval.ms=100',
  ]
  return reader(['console-consumer', ...args, ...property], seen)
}

async function send({ client }: Pick<Running, 'client'>, from: number, to: number, topic = 'orders'): Promise<void> {
  const producer = client.producer()
  const sent = Array.from({ length: to - from }, (_, index) => {
    const value = Buffer.from(String(from + index))
    return producer.send({ topic, partition: (from + index) % PARTITIONS, key: null, value })
  })
  await Promise.all(sent)
}

const numbers = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => String(from + index))

const sorted = (values: readonly string[]): string[] => [...values].sort((a, b) => Number(a) - Number(b))

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it(
      'two members share a topic, one takes over from the other, and another goes on after a restart of the broker',
      async () => {
        const directory = folder()
        const running = await start(directory)
        await running.client.createTopics([{ name: 'orders', numPartitions: PARTITIONS }])
        const tool = (...args: string[]): Promise<string> =>
          output(apacheKafka!, ['consumer-groups', '--bootstrap-server', running.address, ...args])
        const first: string[] = []
        const second: string[] = []
        const third: string[] = []
        const one = member(running.address, first)
        const other = member(running.address, second)
        const state = async () => (await tool('--describe', '--group', 'shop', '--state')).match(/uniform +(\w+) +(\d)/)
        await expect.poll(async () => (await state())?.slice(1), PATIENCE).toEqual(['Stable', '2'])
        await send(running, 0, 40)
        await expect.poll(() => sorted([...first, ...second]), PATIENCE).toEqual(numbers(0, 40))
        expect([first.length, second.length]).toEqual([20, 20])
        const described = await running.client.describeGroup('shop')
        const partitions = (members: readonly { readonly partitions: readonly unknown[] }[]) =>
          members.map((each) => each.partitions.length)
        expect(described.kind === 'ok' && partitions(described.value.members)).toEqual([2, 2])
        await ended(one, 'SIGTERM')
        await send(running, 40, 60)
        await expect.poll(() => sorted(second.slice(20)), PATIENCE).toEqual(numbers(40, 60))
        await ended(other, 'SIGTERM')
        expect(await tool('--list', '--type', 'consumer', '--state')).toMatch(/shop +Consumer +Empty/)
        await running.stop()

        const again = await start(directory)
        await send(again, 60, 80)
        const last = member(again.address, third)
        await expect.poll(() => sorted(third), PATIENCE).toEqual(numbers(60, 80))
        await ended(last, 'SIGTERM')
        await output(apacheKafka!, [
          ...['consumer-groups', '--bootstrap-server', again.address, '--delete', '--group', 'shop'],
        ])
        await again.stop()
      },
      TIMEOUT_MS,
    )

    it(
      'a member that subscribes by pattern reads the topics that match, also one that is created later',
      async () => {
        const directory = folder()
        const running = await start(directory)
        await running.client.createTopics(['orders', 'others'].map((name) => ({ name, numPartitions: PARTITIONS })))
        await send(running, 0, 10)
        await send(running, 10, 20, 'others')
        const seen: string[] = []
        const member = reader(['run', program, running.address, 'shop', 'orders(-.*)?'], seen)
        await expect.poll(() => sorted(seen), PATIENCE).toEqual(numbers(0, 10))
        await running.client.createTopics([{ name: 'orders-late', numPartitions: PARTITIONS }])
        await send(running, 20, 30, 'orders-late')
        await expect.poll(() => sorted(seen), PATIENCE).toEqual([...numbers(0, 10), ...numbers(20, 30)])
        await ended(member, 'SIGTERM')
        await running.stop()
        const log = join(directory, `__consumer_offsets-${PARTITION}/00000000000000000000.log`)
        const dumped = await output(apacheKafka!, ['dump-log', '--offsets-decoder', '--files', log])
        expect(dumped).toContain('"data":{"groupId":"shop","regularExpression":"orders(-.*)?"}')
      },
      TIMEOUT_MS,
    )

    it(
      'samsa’s own consumer shares a topic with Java’s at Apache’s broker',
      async () => {
        const home = folder()
        const apache = await startApache(home, afterwards, {
          'group.consumer.min.heartbeat.interval.ms': HEARTBEAT_MS,
          'group.consumer.heartbeat.interval.ms': HEARTBEAT_MS,
        })
        const life = world(join(home, 'client'))
        const client = new Client(life, { bootstrap: [{ host: '127.0.0.1', port: apache.port }], clientId: 'samsa' })
        afterwards(() => client.close())
        await client.createTopics([{ name: 'orders', numPartitions: PARTITIONS, replicationFactor: 1 }])
        const own = client.groupConsumer({ groupId: 'shop', topics: ['orders'], protocol: 'consumer' })
        const told: string[] = []
        const read: string[] = []
        const poll = async (): Promise<void> => {
          const outcome = await own.poll(100)
          if (outcome.kind !== 'records') told.push(outcome.kind === 'failed' ? outcome.error : outcome.kind)
          else read.push(...outcome.records.map(({ value }) => Buffer.from(value!).toString()))
        }
        const pollUntil = async (holds: () => boolean): Promise<void> => {
          while (!holds()) await poll()
        }
        await send({ client }, 0, 40)
        await pollUntil(() => read.length === 40)
        expect(await own.commit()).toMatchObject({ kind: 'ok' })

        const seen: string[] = []
        const other = member(apache.address, seen)
        await pollUntil(() => own.assignment.length === 2)
        expect(await own.commit()).toMatchObject({ kind: 'ok' })
        await send({ client }, 40, 60)
        await pollUntil(() => read.length + seen.length === 60)
        expect([sorted([...read, ...seen]), seen.length, told]).toEqual([numbers(0, 60), 10, ['assigned', 'revoking']])
        expect(await own.commit()).toMatchObject({ kind: 'ok' })
        await own.leave()
        await send({ client }, 60, 80)
        await expect.poll(() => seen.length, PATIENCE).toBe(30)
        await ended(other, 'SIGTERM')
        await apache.end('SIGTERM')
      },
      TIMEOUT_MS,
    )

    it(
      'a group goes on with Apache’s broker on the same directory, and comes back',
      async () => {
        const home = folder()
        const data = dataIn(home)
        const seen: string[] = []
        const read = async (address: string, until: number): Promise<void> => {
          const reader = member(address, seen)
          await expect.poll(() => sorted(seen), PATIENCE).toEqual(numbers(0, until))
          await ended(reader, 'SIGTERM')
        }
        const running = await start(data)
        await running.client.createTopics([{ name: 'orders', numPartitions: PARTITIONS }])
        await send(running, 0, 40)
        await read(running.address, 40)
        await send(running, 40, 60)
        await running.stop()
        const log = join(data, `__consumer_offsets-${PARTITION}/00000000000000000000.log`)
        const dumped = await output(apacheKafka!, ['dump-log', '--offsets-decoder', '--files', log])
        for (const type of ['3', '5', '6', '7', '8']) expect(dumped).toContain(`key: {"type":"${type}","data":`)

        const apache = await startApache(home, afterwards)
        await read(apache.address, 60)
        await apache.end('SIGTERM')

        const again = await start(data)
        await send(again, 60, 80)
        await read(again.address, 80)
        await again.stop()
      },
      TIMEOUT_MS,
    )
  },
)
