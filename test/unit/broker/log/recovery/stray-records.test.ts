/** The steps of "Stray directories and segments" in docs/running/recovery.md. */

import { copyFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Broker } from '../../../../../src/broker/broker.ts'
import { Client } from '../../../../../src/client/client.ts'
import { within } from '../../../../../src/cluster/brokers/prepare-quorum.ts'

const LONGEST_NAME = 'o'.repeat(249)
const VALUES = ['0', '1', '2', '3', '4']

/** Runs a broker on the directory, stops it cleanly, and returns its log lines. */
function withBroker(directory: string, use?: (client: Client) => Promise<unknown>): Promise<string[]> {
  return within(directory, async (world) => {
    const lines: string[] = []
    const broker = await Broker.start(world, {
      listen: { host: '127.0.0.1', port: 0 },
      onLogLine: (_, line) => lines.push(line),
    })
    const client = new Client(world, { bootstrap: [broker.address] })
    await use?.(client)
    client.close()
    await broker.stop()
    return lines
  })
}

it.each([
  ['a stray directory', 'orders', ['__cluster_metadata-0'], VALUES],
  ['a stray directory with the longest name', LONGEST_NAME, ['__cluster_metadata-0'], VALUES],
  [
    'stray segments',
    'orders',
    [
      '.kafka_cleanshutdown',
      'recovery-point-offset-checkpoint',
      `orders-0/${'0'.repeat(20)}.log`,
      `orders-0/${'2'.padStart(20, '0')}.log`,
    ],
    ['1', '3', '4'],
  ],
])('a second broker reads the records of %s', async (_, topic, lost, expected) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-stray-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const data = join(folder, 'data')
  const rescue = join(folder, 'rescue')
  const rescued = join(folder, 'rescue', 'rescued-0')
  await withBroker(data, async (client) => {
    await client.createTopics([{ name: topic, numPartitions: 1, configs: { 'internal.segment.bytes': '100' } }])
    const producer = client.producer()
    for (const value of VALUES) await producer.send({ topic, value })
  })
  for (const path of lost) rmSync(join(data, path), { recursive: true })
  expect(await withBroker(data)).toContainEqual(expect.stringContaining('docs/running/recovery.md'))

  await withBroker(rescue, (client) =>
    client.createTopics([{ name: 'rescued', numPartitions: 1, configs: { 'retention.ms': '-1' } }]),
  )
  rmSync(join(rescue, 'recovery-point-offset-checkpoint'))
  for (const name of readdirSync(rescued)) if (name !== 'partition.metadata') rmSync(join(rescued, name))
  for (const path of readdirSync(data, { recursive: true, encoding: 'utf8' })) {
    const [segment] = /\d{20}\.log/.exec(path) ?? []
    if (segment !== undefined && path.includes('stray')) copyFileSync(join(data, path), join(rescued, segment))
  }
  const values: string[] = []
  await withBroker(rescue, async (client) => {
    const consumer = client.consumer({ isolationLevel: 'read_committed' })
    consumer.assign([{ topic: 'rescued', partition: 0, from: 'earliest' }])
    for (let polls = 0; polls < 30 && values.length < expected.length; polls++) {
      const polled = await consumer.poll(1000)
      if (polled.kind === 'records') values.push(...polled.records.map(({ value }) => new TextDecoder().decode(value!)))
    }
  })
  expect(values).toEqual(expected)
})
