/**
 * Groups with members of both protocols, as there are while an application changes from one to the other: kafkajs, which speaks the classic
 * one alone, beside a member of the new one; and such a group in the hands of Apache Kafka's broker.
 */

import { describe, expect, it } from 'vitest'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { INSTALL, type KafkaJsConsumer, kafkaJs } from '../support/processes/npm-clients.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests, type Running } from './real-broker.ts'

const { folder, start: startBroker, afterwards } = inTests()
const PARTITIONS = 4
const PATIENCE = { timeout: 60_000, interval: 50 }
const TIMEOUT_MS = 300_000

async function start(directory: string): Promise<Running> {
  const quick = { 'group.initial.rebalance.delay.ms': '0', 'group.consumer.heartbeat.interval.ms': '200' }
  const running = await startBroker(directory, quick)
  await running.client.createTopics([{ name: 'orders', numPartitions: PARTITIONS }])
  return running
}

async function send({ client }: Running, from: number, to: number): Promise<void> {
  const producer = client.producer()
  const sent = Array.from({ length: to - from }, (_, index) => {
    const value = Buffer.from(String(from + index))
    return producer.send({ topic: 'orders', partition: (from + index) % PARTITIONS, key: null, value })
  })
  await Promise.all(sent)
}

/** A member of the classic protocol that keeps what it is given in `seen`. */
async function classicMember({ address }: Running, seen: string[]): Promise<KafkaJsConsumer> {
  const options = { clientId: 'kafkajs', brokers: [address], logLevel: 0, retry: { initialRetryTime: 50 } }
  const times = { heartbeatInterval: 200, maxWaitTimeInMs: 200 }
  const consumer = new kafkaJs!.Kafka(options).consumer({ groupId: 'shop', ...times })
  await consumer.connect()
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(message.value!.toString()) })
  return consumer
}

/** A member of the new protocol that does so too, until it is asked to leave. */
function newMember({ client }: Running, seen: string[]): () => Promise<void> {
  const consumer = client.groupConsumer({ groupId: 'shop', topics: ['orders'], protocol: 'consumer' })
  let isLeaving = false
  const polling = (async () => {
    while (!isLeaving) {
      const outcome = await consumer.poll(100)
      if (outcome.kind === 'failed') return
      if (outcome.kind !== 'records') continue
      seen.push(...outcome.records.map(({ value }) => Buffer.from(value!).toString()))
      await consumer.commit()
    }
    await consumer.leave()
  })()
  return () => {
    isLeaving = true
    return polling
  }
}

/** How many partitions each member has, and the state of the group. */
async function group({ client }: Running): Promise<string> {
  const described = await client.describeGroup('shop')
  if (described.kind !== 'ok') return described.error
  const { state, members } = described.value
  return `${state} ${members.map(({ partitions }) => partitions.length)}`
}

describe.skipIf(kafkaJs === undefined)(`with kafkajs (${INSTALL})`, () => {
  it(
    'a member of the new protocol joins its group, shares the topic, and gives it back when it leaves',
    async () => {
      const running = await start(folder())
      const first: string[] = []
      const second: string[] = []
      const classic = await classicMember(running, first)
      await expect.poll(() => group(running), PATIENCE).toBe('Stable 4')
      const leave = newMember(running, second)
      await expect.poll(() => group(running), PATIENCE).toBe('Stable 2,2')
      await send(running, 0, 40)
      await expect.poll(() => new Set([...first, ...second]).size, PATIENCE).toBe(40)
      expect([first.length, second.length]).toEqual([20, 20])
      await leave()
      await expect.poll(() => group(running), PATIENCE).toBe('Stable 4')
      await send(running, 40, 60)
      await expect.poll(() => new Set(first.slice(20)).size, PATIENCE).toBe(20)
      await classic.disconnect()
      await running.stop()
    },
    TIMEOUT_MS,
  )

  it.skipIf(apacheKafka === undefined)(
    'the mixed group passes to Apache’s broker (SAMSA_APACHE_KAFKA)',
    async () => {
      const home = folder()
      const running = await start(dataIn(home))
      const classic = await classicMember(running, [])
      newMember(running, [])
      await expect.poll(() => group(running), PATIENCE).toBe('Stable 2,2')
      await running.stop()
      const apache = await startApache(home, afterwards)
      const tool = ['consumer-groups', '--bootstrap-server', apache.address, '--describe', '--group', 'shop']
      // The last column says whether a member speaks the new protocol.
      const members = async () => {
        const said = await output(apacheKafka!, [...tool, '--members', '--verbose'])
        return [...said.matchAll(/(kafkajs|compatibility) +2 .*(true|false)/g)].map(
          ([, who, isNew]) => `${who} ${isNew}`,
        )
      }
      await expect.poll(async () => (await members()).sort(), PATIENCE).toEqual(['compatibility true', 'kafkajs false'])
      await apache.end('SIGTERM')
      await classic.disconnect()
    },
    TIMEOUT_MS,
  )
})
