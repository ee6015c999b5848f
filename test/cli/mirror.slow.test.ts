import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run } = samsaInTests()

async function clusters() {
  const [source, target] = await Promise.all([startCluster({ topics: ['orders', 'logs', 'other'] }), startCluster()])
  onTestFinished(async () => void (await Promise.all([source.close(), target.close()])))
  await source.produce('orders', [{ value: 'a' }, { value: 'b' }])
  return { source, target, mirror: ['mirror', '--source', `${source.bootstrap}`, '--target', `${target.bootstrap}`] }
}

test('with --until-end it copies the chosen topics and the offsets of groups, and exits', async () => {
  const { source, target, mirror } = await clusters()
  await source.client().setCommittedOffsets('g', [{ topic: 'orders', partition: 0, offset: 1 }])
  const { code, stdout } = await run(
    ...mirror,
    '--until-end',
    '--policy',
    'identity',
    '--sync-groups',
    '--topics',
    'ord.{1,3}, logs',
  )
  expect(stdout).toMatch(/2 partitions, 2 records copied, up to date\n$/)
  expect(code).toBe(0)
  expect(await target.records('orders')).toHaveLength(2)
  expect(await target.groups()).toMatchObject([{ name: 'g', committed: [{ topic: 'orders', offset: 1 }] }])
})

test('it says how far behind it is, until it is stopped', async () => {
  const { target, mirror } = await clusters()
  const refusal = target.respond('Produce', { topic: 'source.orders', error: 'NOT_ENOUGH_REPLICAS', times: Infinity })
  const running = start([...mirror, '--status-interval-ms', '50'])
  await running.says(/2 records behind \(most: orders-0, 2\)/)
  refusal.cancel()
  await running.says(/up to date/)
  expect(await running.stop()).toMatchObject({ code: 0 })
})

test('it refuses wrong options, and a cluster as its own target', async () => {
  const { source, mirror } = await clusters()
  for (const [options, code, words] of [
    [['--topics', '*'], 64, '--topics is not a regular expression'],
    [['--topics', 'ordres', '--until-end'], 1, '--topics selects no topic'],
    [['--source-alias', 'eu.west'], 64, 'a dot separates it'],
    [['--source-alias', 'target'], 64, 'both clusters are named target'],
    [['--target', `${source.bootstrap}`], 1, 'source and target are the same cluster'],
  ] as const) {
    expect(await run(...mirror, ...options)).toMatchObject({ code, stderr: expect.stringContaining(words) })
  }
})
