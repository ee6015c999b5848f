import { afterEach, beforeEach, expect, test } from 'vitest'
import { type StartProcessorOptions, startProcessor } from '../../../../src/cluster/start-processor.ts'
import type { Process } from '../../../../src/services/streams/process.ts'
import { streamRules } from '../../../../src/services/streams/rules.ts'
import { TransactionalChangelog } from '../../../../src/services/streams/transactional-changelog.ts'
import { record, TransactionFixture } from '../../client/transactions/transaction-fixture.ts'

let fixture: TransactionFixture
beforeEach(async () => {
  fixture = await TransactionFixture.start()
  await fixture.cluster.produce('in', [{ value: '' }, { value: '' }])
})
afterEach(() => fixture.cluster.close())

const count: Process<number> = (_record, { table, emit }) => {
  table.set('count', (table.get('count') ?? 0) + 1)
  emit(record(String(table.get('count'))))
}

function start(options: Partial<StartProcessorOptions<number>> = {}) {
  const { bootstrap } = fixture.cluster
  return startProcessor({ bootstrap, applicationId: 'app', input: 'in', process: count, exactlyOnce: true, ...options })
}

async function runToEnd(options: Partial<StartProcessorOptions<number>> = {}): Promise<void> {
  const processor = start(options)
  await fixture.cluster.waitForGroup('app', 'in')
  await processor.stop()
}

const place = { topic: 'in', partition: 0 }
const batch = (value: string, inputOffset: number, changes: Record<string, string | undefined>) => ({
  output: [record(value)],
  changes: new Map(Object.entries(changes)),
  inputOffset,
})

async function restore(): Promise<TransactionalChangelog> {
  await fixture.client().createTopics([{ name: 'state' }])
  return TransactionalChangelog.restore(
    { client: fixture.client(), rules: streamRules },
    { ...place, topic: 'state' },
    10_000,
  )
}

test.for([true, false])(
  'output is not repeated after a commit with an unknown outcome (committed: %s)',
  async (carriedOut) => {
    const events: string[] = []
    await runToEnd({
      onEvent({ kind }) {
        if (events.push(kind) === 1) fixture.cluster.respond('EndTxn', { error: 'UNKNOWN_SERVER_ERROR', carriedOut })
      },
    })
    expect(events).toEqual(['restored', 'restarting', 'restored', ...(carriedOut ? [] : ['checkpointed'])])
    expect(await fixture.committed()).toEqual(['1', '2'])
  },
)

test('a new owner has the committed rows, and the previous owner can write nothing', async () => {
  const zombie = await restore()
  await zombie.write(batch('first', 1, { a: '1', b: 'null' }))
  await zombie.write(batch('second', 2, { a: undefined }))
  const owner = await restore()
  await expect(zombie.write(batch('zombie', 3, { c: '3' }))).rejects.toThrow('INVALID_PRODUCER_EPOCH')
  expect([owner.inputOffset, ...owner.rows]).toEqual([2, ['b', { json: 'null' }]])
  expect(await fixture.committed()).toEqual(['first', 'second'])
})

test('a row that does not belong to the checkpoint is noticed', async () => {
  await (await restore()).write(batch('first', 1, { a: '1' }))
  await fixture.cluster.produce('state', [{ key: '["value","a"]', value: '2' }])
  await expect(restore()).rejects.toMatchObject({ code: 'CHECKSUM_MISMATCH' })
})

test.for([true, false])('an application cannot change exactlyOnce from %s', async (exactlyOnce) => {
  await runToEnd({ exactlyOnce })
  await expect(start({ exactlyOnce: !exactlyOnce }).done).rejects.toThrow('the option exactlyOnce was changed')
})

test('failures that a restart cannot cure stop the processor', async () => {
  const process: Process<number> = (input, context) => {
    count(input, context)
    context.emit(record('x'.repeat(1 << 20)))
  }
  await expect(start({ process }).done).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
  await expect(start({ transactionTimeoutMs: 2 ** 30 }).done).rejects.toThrow('transaction.max.timeout.ms')
  expect(() => start({ transactionTimeoutMs: 0.5 })).toThrow('transactionTimeoutMs')
  expect(await fixture.committed()).toEqual([])
})
