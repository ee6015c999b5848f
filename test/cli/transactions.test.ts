/** `samsa transactions`, and `samsa consume` with transactions. */

import { expect, test } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { apis } from '../../src/protocol/apis.ts'
import { encodeBatch } from '../../src/protocol/record-batch-encode.ts'
import { nativeCodecs } from '../../src/real/codecs.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { fewPartitions, openTransaction } from '../support/transactions.ts'

const { run } = samsaInTests()

async function start(settings = {}) {
  const cluster = await startCluster({ topics: ['orders'], settings: { ...fewPartitions, ...settings } })
  return Object.assign(cluster, { samsa: (...args: string[]) => run(...args, '-b', cluster.bootstrap[0]!) })
}

/** Appends a transactional record to orders-0 that no coordinator knows about. */
function writeWithoutCoordinator(client: Client): Promise<unknown> {
  const producer = { producerId: 77, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  const record = { timestamp: Date.now(), key: null, value: Buffer.from('hanging') }
  const records = encodeBatch({ ...producer, baseOffset: 0, records: [record] }, nativeCodecs.crc32c)
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
  const body = { transactionalId: 'lost', acks: -1, timeoutMs: 1000, topicData }
  const { connections } = Client.openServices(client)
  return new Promise((resolve) =>
    connections.request(connections.pickNode(), apis.produce, () => body, { versionMax: 9 }, resolve),
  ).finally(() => connections.close())
}

const readCommitted = ['consume', 'orders', '--until-end', '--isolation-level', 'read_committed']
const atOffset = (offset: number) => ['--topic', 'orders', '--partition', '0', '--start-offset', `${offset}`]

test('an open transaction is listed, shown, blocks read_committed, and is aborted by its id', async () => {
  await using cluster = await start()
  const { samsa } = cluster
  await (await openTransaction(cluster, 'done', 'orders', 'committed')).commit()
  const producer = await openTransaction(cluster, 'shop', 'orders', 'open')
  await cluster.produce('orders', [{ value: 'behind' }])
  expect((await samsa('transactions')).stdout).toMatch(/^TRANSACTIONAL ID .*\ndone +CompleteCommit .*\nshop +Ongoing /)
  expect(JSON.parse((await samsa('transactions', 'list', '--open', '--json')).stdout)).toMatchObject({
    transactionalId: 'shop',
    coordinator: 1,
  })
  expect(JSON.parse((await samsa('transactions', 'describe', 'shop', '--json')).stdout)).toMatchObject({
    state: 'Ongoing',
    timeoutMs: 60_000,
    startedAt: expect.stringMatching(/^\d{4}-.*Z$/),
    partitions: ['orders-0'],
  })
  expect(await samsa(...readCommitted)).toEqual({
    code: 0,
    stdout: 'committed\n',
    stderr: expect.stringMatching(/stops at an open transaction in orders-0 at offset [12];/),
  })
  expect((await samsa('consume', 'orders', '--until-end')).stdout).toBe('committed\nopen\nbehind\n')
  expect(await samsa('transactions', 'hanging')).toEqual({ code: 0, stdout: '', stderr: '' })
  expect(await samsa('transactions', 'abort', 'shop')).toMatchObject({ code: 0 })
  expect(await producer.commit()).toMatchObject({ kind: 'failed', recovery: 'close' })
  expect(await samsa(...readCommitted, '--group', 'g')).toEqual({ code: 0, stdout: 'committed\nbehind\n', stderr: '' })
  expect((await samsa('groups')).stdout).toMatch(/^g +Empty +0 +0$/m)
})

test('a hanging transaction is found and aborted', async () => {
  await using cluster = await start({ 'transaction.partition.verification.enable': 'false' })
  const { samsa } = cluster
  await writeWithoutCoordinator(cluster.client())
  await cluster.produce('orders', [{ value: 'behind' }])
  const { stdout } = await samsa('transactions', 'hanging', '--json')
  expect(JSON.parse(stdout)).toMatchObject({ topic: 'orders', partition: 0, startOffset: 0 })
  expect(await samsa('transactions', 'abort', ...atOffset(0))).toEqual({ code: 0, stdout: '', stderr: '' })
  expect(await samsa(...readCommitted)).toEqual({ code: 0, stdout: 'behind\n', stderr: '' })
})

test('a wrong request to abort changes nothing', async () => {
  await using cluster = await start()
  const producer = await openTransaction(cluster, 'shop', 'orders', 'open')
  const idle = await openTransaction(cluster, 'idle', 'orders', 'committed')
  await idle.commit()
  const refusals: readonly (readonly [string[], number, string])[] = [
    [['shpo'], 1, 'there is no transactional id shpo'],
    [['idle'], 1, 'idle has no transaction to abort: its state is CompleteCommit'],
    [atOffset(0), 1, 'is not hanging, so nothing was changed; abort it by its id, shop'],
    [atOffset(7), 1, 'no open transaction starts at offset 7 of orders-0'],
    [atOffset(0).with(3, '1'), 64, 'orders has the partitions 0 to 0'],
    [atOffset(0).with(1, 'nothing'), 1, 'there is no such topic'],
    [['shop', ...atOffset(0)], 64, 'name either a transactional id'],
    [['--topic', 'orders'], 64, 'name either a transactional id'],
    [[''], 64, 'It takes a name'],
  ]
  for (const [args, code, message] of refusals) {
    expect(await cluster.samsa('transactions', 'abort', ...args)).toMatchObject({
      code,
      stderr: expect.stringContaining(message),
    })
  }
  expect(await producer.commit()).toMatchObject({ kind: 'ok' })
  expect(await idle.transaction((each) => each.send({ topic: 'orders', value: 'v' }))).toMatchObject({ kind: 'ok' })
})
