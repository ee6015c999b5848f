/**
 * Transactions that Apache Kafka's broker took part in, stopped or killed: this program's log knows which are open and which
 * were aborted, to the byte as Apache's index has them; and Apache's broker, back on the directory after this one ran on it,
 * shows its consumers the same as before. Runs where SAMSA_APACHE_KAFKA names a script that runs Apache's: `SCRIPT broker
 * DIR`, `SCRIPT run FILE.java`.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../src/broker/log/partition-log.ts'
import type { AbortedTransaction } from '../../src/broker/log/segments/transaction-index.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { loadCopy } from './loaded-log.ts'
import { inTests } from './real-broker.ts'

const tests = inTests()
const program = fileURLToPath(new URL('programs/Transactions.java', import.meta.url))

const TOPIC = 'ledger'
const ROUNDS = 12
/** Each start of Apache's broker takes seconds, on a busy machine many. */
const TIMEOUT_MS = 300_000

const committed = Array.from({ length: ROUNDS }, (_, round) => [
  ...[`committed ${round}`, `plain ${round}`, `committed too ${round}`],
]).flat()

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it.each([
      ['stopped', 'SIGTERM'],
      ['killed', 'SIGKILL'],
    ] as const)(
      'transactions pass from Apache’s broker to samsa after it was %s, and back',
      async (_how, signal) => {
        const home = tests.folder()
        const apache = await startApache(home, tests.afterwards)
        const small = ['--config', 'internal.segment.bytes=2000']
        await apache.tool('topics', '--create', '--topic', TOPIC, '--partitions', '1', ...small)
        await output(apacheKafka!, ['run', program, apache.address, TOPIC, 'write', String(ROUNDS)])
        await apache.end(signal)

        const before = indexesIn(dataIn(home))
        expect(before.length).toBeGreaterThan(2)
        const { copy, log } = await loadCopy(tests, dataIn(home), `${TOPIC}-0`)
        expect(indexesIn(copy)).toEqual(before)
        // A transaction of two records, and one behind it.
        expect(log.lastStableOffset(log.endOffset)).toBe(log.endOffset - 2)
        expect((await abortedIn(log)).length).toBe(ROUNDS)

        await (await tests.start(dataIn(home))).stop()
        const again = await startApache(home, tests.afterwards)
        const isolations = ['read_committed', 'read_uncommitted']
        const read = await output(apacheKafka!, ['run', program, again.address, TOPIC, 'read', ...isolations])
        const [decided, all] = read.trimEnd().split('\n\n')
        expect(decided!.split('\n')).toEqual(committed)
        expect(all!.split('\n').length).toBe(5 * ROUNDS + 2)
        await again.end('SIGKILL')
      },
      TIMEOUT_MS,
    )
  },
)

/** The partition's indexes of aborted transactions that say something, as they lie there. */
function indexesIn(data: string): { readonly name: string; readonly hex: string }[] {
  const directory = join(data, `${TOPIC}-0`)
  return readdirSync(directory)
    .filter((name) => name.endsWith('.txnindex'))
    .map((name) => ({ name, hex: readFileSync(join(directory, name)).toString('hex') }))
    .filter(({ hex }) => hex !== '')
}

function abortedIn(log: PartitionLog): Promise<readonly AbortedTransaction[]> {
  return new Promise((resolve, reject) => {
    log.abortedTransactions(0, log.endOffset, (error, aborted) =>
      error === undefined ? resolve(aborted) : reject(error),
    )
  })
}
