/**
 * Consumer groups with other people's clients: members share the partitions of a topic, take over from each other, and go on
 * where the group was. Each part is skipped where its client is not installed.
 */

import { describe, expect, it } from 'vitest'
import { apacheKafka, isInstalled, output } from '../support/processes/commands.ts'
import { INSTALL, type KafkaJsAdmin, type KafkaJsConsumer, kafkaJs } from '../support/processes/npm-clients.ts'
import { inTests, type Running } from './real-broker.ts'

const { folder, start: startBroker } = inTests()
const PARTITIONS = 4
/** Members come and go: what a client, or a busy machine, needs for that. */
const PATIENCE = { timeout: 60_000, interval: 50 }
const TIMEOUT_MS = 300_000

/** A broker whose groups do not wait for more members. */
async function start(directory: string): Promise<Running> {
  return startBroker(directory, { 'group.initial.rebalance.delay.ms': '0' })
}

/** Sends records with these numbers, one partition after the other. */
async function send({ client }: Running, from: number, to: number): Promise<void> {
  const producer = client.producer()
  const sent = Array.from({ length: to - from }, (_, index) => {
    const value = Buffer.from(String(from + index))
    return producer.send({ topic: 'orders', partition: (from + index) % PARTITIONS, key: null, value })
  })
  await Promise.all(sent)
}

const numbers = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => String(from + index))

const sorted = (values: readonly string[]): string[] => [...values].sort((a, b) => Number(a) - Number(b))

describe.skipIf(kafkaJs === undefined)(`with kafkajs (${INSTALL})`, () => {
  const clientOf = ({ address }: Running) =>
    new kafkaJs!.Kafka({ clientId: 'kafkajs', brokers: [address], logLevel: 0, retry: { initialRetryTime: 50 } })

  /** A member that keeps what it is given in `seen`. */
  async function member(running: Running, seen: string[]): Promise<KafkaJsConsumer> {
    const consumer = clientOf(running).consumer({ groupId: 'shop', heartbeatInterval: 200, maxWaitTimeInMs: 200 })
    await consumer.connect()
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(message.value!.toString()) })
    return consumer
  }

  async function administering<T>(running: Running, act: (admin: KafkaJsAdmin) => Promise<T>): Promise<T> {
    const admin = clientOf(running).admin()
    await admin.connect()
    try {
      return await act(admin)
    } finally {
      await admin.disconnect()
    }
  }

  /** The state of the group, and how many members it has. */
  const group = (running: Running): Promise<string> =>
    administering(running, async (admin) => {
      const { groups } = await admin.describeGroups(['shop'])
      return `${groups[0]!.state} ${groups[0]!.members.length}`
    })

  it(
    'two consumers share a topic, one takes over from the other, and another goes on after a restart of the broker',
    async () => {
      const directory = folder()
      const running = await start(directory)
      await running.client.createTopics([{ name: 'orders', numPartitions: PARTITIONS }])
      const first: string[] = []
      const second: string[] = []
      const third: string[] = []
      const one = await member(running, first)
      const other = await member(running, second)
      await expect.poll(() => group(running), PATIENCE).toBe('Stable 2')
      await send(running, 0, 40)
      await expect.poll(() => sorted([...first, ...second]), PATIENCE).toEqual(numbers(0, 40))
      expect([first.length, second.length]).toEqual([20, 20])
      await one.disconnect()
      await expect.poll(() => group(running), PATIENCE).toBe('Stable 1')
      await send(running, 40, 60)
      await expect.poll(() => sorted(second.slice(20)), PATIENCE).toEqual(numbers(40, 60))
      await other.disconnect()
      await running.stop()
      const again = await start(directory)
      await send(again, 60, 80)
      const last = await member(again, third)
      await expect.poll(() => sorted(third), PATIENCE).toEqual(numbers(60, 80))
      await last.disconnect()
      expect(await group(again)).toBe('Empty 0')
      await administering(again, async (admin) => {
        expect((await admin.listGroups()).groups).toMatchObject([{ groupId: 'shop' }])
        await admin.deleteGroups(['shop'])
        expect((await admin.listGroups()).groups).toEqual([])
      })
      await again.stop()
    },
    TIMEOUT_MS,
  )
})

describe.skipIf(!isInstalled('kcat'))('with kcat (skipped where it is not installed)', () => {
  it(
    'a member of a group reads a topic to its end, and the next one goes on from there',
    async () => {
      const running = await start(folder())
      await running.client.createTopics([{ name: 'orders', numPartitions: PARTITIONS }])
      const read = async (): Promise<string[]> => {
        const settings = ['-X', 'auto.offset.reset=earliest', '-X', 'session.timeout.ms=6000']
        const said = await output('kcat', ['-b', running.address, '-G', 'shop', '-e', '-q', ...settings, 'orders'])
        return sorted(said.trim().split('\n'))
      }
      await send(running, 0, 40)
      expect(await read()).toEqual(numbers(0, 40))
      await send(running, 40, 60)
      expect(await read()).toEqual(numbers(40, 60))
      await running.stop()
    },
    TIMEOUT_MS,
  )
})

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it(
      'the console consumer reads as a member of a group, which its tools list, describe, reset and delete',
      async () => {
        const running = await start(folder())
        await running.client.createTopics([{ name: 'orders', numPartitions: PARTITIONS }])
        const tool = (name: string, ...args: string[]): Promise<string> =>
          output(apacheKafka!, [name, '--bootstrap-server', running.address, ...args])
        const read = async (count: number): Promise<string[]> => {
          const limits = ['--max-messages', String(count), '--timeout-ms', '60000']
          const said = await tool(
            'console-consumer',
            '--topic',
            'orders',
            '--group',
            'shop',
            '--from-beginning',
            ...limits,
          )
          return sorted(said.trim().split('\n'))
        }
        await send(running, 0, 40)
        expect(await read(40)).toEqual(numbers(0, 40))
        await send(running, 40, 60)
        expect(await read(20)).toEqual(numbers(40, 60))
        expect(await tool('consumer-groups', '--list', '--state')).toMatch(/shop +Empty/)
        const described = await tool('consumer-groups', '--describe', '--group', 'shop')
        expect(described.match(/shop +orders +\d +15 +15 +0 /g)).toHaveLength(PARTITIONS)
        const reset = ['--reset-offsets', '--group', 'shop', '--topic', 'orders:0', '--to-offset', '10', '--execute']
        await tool('consumer-groups', ...reset)
        expect(await read(5)).toEqual(['40', '44', '48', '52', '56'])
        await tool('consumer-groups', '--delete', '--group', 'shop')
        expect((await tool('consumer-groups', '--list')).trim()).toBe('')
        await running.stop()
      },
      TIMEOUT_MS,
    )
  },
)
