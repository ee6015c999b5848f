/**
 * A topic that Apache Kafka's cleaner compacted, its broker stopped or killed: this broker shows every record that is left in
 * the files, also behind gaps, retention deletes none of them, and Apache's broker goes on with the directory. Runs where
 * SAMSA_APACHE_KAFKA names a script that runs Apache's: `SCRIPT broker DIR`, `SCRIPT run FILE.java`.
 */

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { KEYS, latest, TABLE, TABLE_CONFIGS, valuesIn, whenCleaned, writeTable } from './cleaned-table.ts'
import { inTests } from './real-broker.ts'

const tests = inTests()
const program = fileURLToPath(new URL('programs/Transactions.java', import.meta.url))

const RECORDS = 1500
/** Each start of Apache's broker takes seconds, on a busy machine many. */
const TIMEOUT_MS = 300_000

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it.each([
      ['stopped', 'SIGTERM', []],
      ['killed', 'SIGKILL', []],
      ['killed, and whose recovery points are gone', 'SIGKILL', ['recovery-point-offset-checkpoint']],
    ] as const)(
      'a topic compacted by Apache’s broker that was %s is read completely, and passes back',
      async (_how, signal, lost) => {
        const home = tests.folder()
        const data = dataIn(home)
        const apache = await startApache(home, tests.afterwards, { 'log.cleaner.backoff.ms': '100' })
        const settings = Object.entries(TABLE_CONFIGS).flatMap(([name, value]) => ['--config', `${name}=${value}`])
        await apache.tool('topics', '--create', '--topic', TABLE, '--partitions', '1', ...settings)
        await write(apache.port)
        await whenCleaned(data, RECORDS / 2)
        await apache.end(signal)
        for (const name of lost) rmSync(join(data, name), { force: true })

        const left = valuesIn(join(data, `${TABLE}-0`))
        expect(left.length).toBeGreaterThanOrEqual(KEYS)
        expect(left.length).toBeLessThan(RECORDS)
        // Its own cleaner must not begin while Java starts.
        const samsa = await tests.start(data, {
          'log.retention.ms': '1',
          'log.retention.check.interval.ms': '50',
          'log.cleaner.backoff.ms': '3600000',
        })
        expect(await read(samsa.address)).toEqual(left)
        await samsa.stop()
        expect(valuesIn(join(data, `${TABLE}-0`))).toEqual(left)

        const again = await startApache(home, tests.afterwards)
        // Its cleaner may have gone on: of each key the last value is there.
        expect(latest(await read(again.address))).toEqual(latest(left))
        await again.end('SIGKILL')
      },
      TIMEOUT_MS,
    )
  },
)

async function write(port: number): Promise<void> {
  const client = new Client(tests.world('memory'), { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'compaction' })
  await writeTable(client, 0, RECORDS)
  client.close()
}

async function read(address: string): Promise<string[]> {
  const printed = await output(apacheKafka!, ['run', program, address, TABLE, 'read', 'read_uncommitted'])
  return printed.trimEnd().split('\n')
}
