/**
 * A directory with cleaned logs, of a topic and of `__consumer_offsets`, passes from this broker to Apache Kafka's and back: its
 * `dump-log` reads them, each broker serves what the other's cleaner left and cleans on, and groups go on where they were. Runs where
 * SAMSA_APACHE_KAFKA names a script that runs Apache's.
 */

import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { KEYS, latest, segmentsIn, TABLE, TABLE_CONFIGS, valuesIn, whenCleaned, writeTable } from './cleaned-table.ts'
import { inTests } from './real-broker.ts'

const { folder, world, start, afterwards } = inTests()

const OFFSETS = '__consumer_offsets'
const COMMITS = 400
const SETTINGS = {
  'log.cleaner.backoff.ms': '100',
  'log.cleaner.min.cleanable.ratio': '0.01',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.segment.bytes': '4000',
}
const TIMEOUT_MS = 300_000

/** Commits for a group again and again, up to this offset. */
async function commitUpTo(client: Client, offset: number): Promise<void> {
  for (let at = offset - COMMITS; at <= offset; at++) {
    const outcome = await client.setCommittedOffsets('shop', [{ topic: TABLE, partition: 0, offset: at }])
    expect(outcome.kind).toBe('ok')
  }
}

async function committed(client: Client): Promise<number | undefined> {
  const outcome = await client.committedOffsets('shop')
  if (outcome.kind === 'failed') throw new Error(outcome.message)
  return outcome.value[0]?.offset
}

function dump(topic: string, data: string, ...args: readonly string[]): Promise<string> {
  const files = segmentsIn(join(data, `${topic}-0`)).join(',')
  return output(apacheKafka!, ['dump-log', '--files', files, ...args])
}

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it(
      'cleaned logs and groups pass to Apache’s broker and back, and each broker continues cleaning',
      async () => {
        const home = folder()
        const data = dataIn(home)
        const first = await start(data, SETTINGS)
        await first.client.createTopics([{ name: TABLE, numPartitions: 1, configs: TABLE_CONFIGS }])
        await writeTable(first.client, 0, 1500)
        await commitUpTo(first.client, 500)
        await whenCleaned(data, 1000)
        await whenCleaned(data, COMMITS / 2, OFFSETS)
        await first.stop()

        const left = valuesIn(join(data, `${TABLE}-0`))
        expect(left.length).toBeLessThan(1000)
        const dumped = await dump(TABLE, data, '--print-data-log')
        expect(dumped.match(/payload: .*/g)).toEqual(left.map((value) => `payload: ${value}`))
        const offsets = await dump(OFFSETS, data, '--offsets-decoder')
        expect(offsets).toContain('"group":"shop","topic":"table","partition":0')
        expect(offsets.match(/"offset":\d+/g)!.length).toBeLessThan(COMMITS / 2)
        expect(offsets).toContain('"offset":500')

        const apache = await startApache(home, afterwards, SETTINGS)
        const bootstrap = [{ host: '127.0.0.1', port: apache.port }]
        const client = new Client(world('memory'), { bootstrap, clientId: 'compatibility' })
        expect(await committed(client)).toBe(500)
        await writeTable(client, 1500, 3000)
        await commitUpTo(client, 1000)
        await whenCleaned(data, 2500)
        await whenCleaned(data, COMMITS * 1.5, OFFSETS)
        client.close()
        await apache.end('SIGTERM')

        const again = await start(data, SETTINGS)
        expect(await committed(again.client)).toBe(1000)
        await writeTable(again.client, 3000, 4500)
        await whenCleaned(data, 4000)
        expect(await committed(again.client)).toBe(1000)
        await again.stop()
        const end = valuesIn(join(data, `${TABLE}-0`))
        expect(end.length).toBeLessThan(1000)
        expect([...latest(end).values()]).toEqual(Array.from({ length: KEYS }, (_, key) => `${key} ${lastOf(key)}`))
      },
      TIMEOUT_MS,
    )
  },
)

/** The last record of a key among 4500. */
function lastOf(key: number): number {
  return 4500 - KEYS + ((key - (4500 % KEYS) + KEYS) % KEYS)
}
