import { readFileSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { fittedToTopics, startAtEnds } from '../../src/bench/sustained/existing-topics.ts'
import { OpenLoop } from '../../src/bench/sustained/generator/open-loop.ts'
import type { SustainedResult } from '../../src/bench/sustained/result.ts'
import { sharesOf } from '../../src/bench/sustained/shares.ts'
import { usualDriver } from '../../src/cli/bench/sustained/driver-file.ts'
import { ExitCode } from '../../src/cli/exit-codes.ts'
import { Client } from '../../src/client/client.ts'
import { onlyThorough } from '../support/amount.ts'
import { openCluster, preparedLoop, withoutStalls } from '../support/open-loop.ts'
import { withoutSignals } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { benchExample, workloadWith } from '../support/sustained.ts'

const { start, run, path } = samsaInTests()

/** A generator that has written and read 40 records, in a topic with these settings. */
async function measured(configs: Readonly<Record<string, string>> = {}) {
  const { cluster, client, stop, loop, measure, topic } = await preparedLoop({ configs })
  const recording = await measure()
  // The first record only tries the settings.
  const deleteThree = () => client.deleteRecords({ topic, partition: 0, below: 4 })
  return { cluster, stop, check: () => loop.check(recording), deleteThree }
}

test('transactions have their size, and the last one is committed although it is not full', async () => {
  const { cluster, loop, measure } = await preparedLoop({
    workload: { producersPerTopic: 1 },
    driver: { transactions: { records: 15, concurrency: 2, timeoutMs: 60_000 } },
  })
  const commits = cluster.respond('EndTxn', { delayMs: 1, times: Infinity })
  const { counts, errors } = await loop.check(await measure())
  expect(counts).toMatchObject({ sent: 40, acknowledged: 40, received: 80, duplicates: 0, checked: 40, lost: 0 })
  expect({ commits: commits.answered, errors }).toEqual({ commits: 3, errors: [] })
})

test('an interruption ends the check while the cluster does not respond', async () => {
  const { cluster, stop, check } = await measured()
  cluster.respond('Produce', { hold: true })
  const checking = check()
  stop.abort()
  const { counts, errors } = await checking
  expect(counts.checked).toBe(0)
  expect(errors).toEqual(['reading the log again: it was interrupted'])
})

test('records that vanish from the log after the consumers had them count as lost', async () => {
  const { check, deleteThree } = await measured()
  expect((await check()).counts).toMatchObject({ due: 40, sent: 40, received: 80, checked: 40, lost: 0 })
  await deleteThree()
  expect((await check()).counts.lost).toBe(3)
})

test('records that retention may have removed leave the check incomplete', async () => {
  const { check, deleteThree } = await measured({ 'retention.bytes': '1000000' })
  await deleteThree()
  expect(await check()).toMatchObject({
    counts: { checked: 0, lost: 0 },
    errors: [expect.stringMatching(/lacks 3 acknowledged records, but the topic's retention.bytes/)],
  })
})

test('a low end offset from a broker never makes records count as lost', async () => {
  const { cluster, check } = await measured()
  const stale = vi.spyOn(Client.prototype, 'offsets').mockImplementation(async (partitions) => ({
    kind: 'ok',
    value: partitions.map((partition) => ({ offset: 11, ...partition })),
  }))
  onTestFinished(() => stale.mockRestore())
  expect((await check()).counts).toMatchObject({ checked: 40, lost: 0 })
  cluster.respond('Produce', { error: 'TOPIC_AUTHORIZATION_FAILED', times: Infinity })
  expect(await check()).toMatchObject({
    counts: { checked: 0, lost: 0 },
    errors: [expect.stringContaining('lacks 30 acknowledged records, but the end of the log is unknown')],
  })
  stale.mockRestore()
  expect((await check()).counts).toMatchObject({ checked: 40, lost: 0 })
})

test("a quota's throttling is recorded for the clients that it pauses", async () => {
  const { world, access, client } = await openCluster()
  const workload = workloadWith({ partitionsPerTopic: 1, recordsPerSecond: 200, warmUpMs: 0, measureMs: 200 })
  const share = sharesOf(workload, { index: 1, count: 1 }, 1, 'run')[0]!
  await client.setQuotas({ clientId: null }, { producer_byte_rate: 1_000 })
  await client.createTopics([{ name: share.topics[0]!.name, numPartitions: 1 }])
  // The first record alone exceeds the quota for a minute, and the run is stopped before that ends.
  const job = { workload, driver: usualDriver().driver, share, access, values: [new Uint8Array(70_000)] }
  const stop = new AbortController()
  const loop = new OpenLoop(world, job, stop.signal)
  onTestFinished(() => loop.close())
  await loop.prepare()
  const { generators } = await withoutStalls(() => {
    const stopMs = performance.now() + 100
    const timer = setInterval(() => performance.now() > stopMs && stop.abort(), 1)
    onTestFinished(() => clearInterval(timer))
    return loop.measure(Date.now() + 1)
  })
  expect(generators[0]!.throttledMs!.producers).toBeGreaterThan(50)
  expect(generators[0]!.throttledMs!.consumers).toBe(0)
})

test('Ctrl-C leaves a partial report with the command marked, and no topics or groups', async ({ skip }) => {
  skip(...onlyThorough)
  skip(...withoutSignals)
  const { cluster, client } = await openCluster()
  writeFileSync(path('load.yaml'), `${readFileSync(benchExample('workload'), 'utf8')}warmupDurationMinutes: 0\n`)
  const samsa = start([
    ...['bench', 'run', 'load.yaml', '--bootstrap', cluster.bootstrap[0]!, '--rate', '50', '--report', 'out'],
    ...['--at', '1', '--during', 'echo "leader $SAMSA_LEADER"'],
  ])
  await vi.waitFor(() => expect(samsa.stderr).toContain(`leader ${cluster.bootstrap}`), 120_000)
  samsa.child.kill('SIGINT')
  const { code, stderr } = await samsa.ended
  expect(code, stderr).toBe(ExitCode.interrupted)
  const { runs }: SustainedResult = JSON.parse(readFileSync(path('out/result.json'), 'utf8'))
  expect(runs[0]!.recording.counts.sent).toBeGreaterThan(0)
  expect(readFileSync(path('out/index.html'), 'utf8')).toMatch(/this report is partial.*The command began at/s)
  expect(JSON.parse(readFileSync(path('out/omb-1.json'), 'utf8'))).toMatchObject({
    workload: 'Orders',
    aggregatedPublishLatency99pct: runs[0]!.summary.latencies.service.percentilesMs[99],
  })
  expect((await cluster.topics()).filter(({ name }) => !name.startsWith('__'))).toEqual([])
  expect(await client.groups()).toEqual({ kind: 'ok', value: [] })
})

test('in an existing topic, the records of another run do not hide a loss', async () => {
  const { world, access, client } = await openCluster()
  await client.createTopics([{ name: 'orders', numPartitions: 1, configs: { 'retention.ms': '-1' } }])
  const load = { existingTopics: ['orders'], payload: 'own', recordsPerSecond: 400, warmUpMs: 0, measureMs: 50 }
  const given = { workload: workloadWith({ ...load, subscriptionsPerTopic: 0 }), driver: usualDriver().driver }
  const scenario = await fittedToTopics(client, given, ['orders'])
  const values = [3, 300, 30].map((length) => new Uint8Array(length))
  const write = async () => {
    const share = await startAtEnds(client, sharesOf(scenario.workload, { index: 1, count: 1 }, 1, 'run')[0]!)
    const loop = new OpenLoop(world, { ...scenario, share, access, values }, new AbortController().signal)
    onTestFinished(() => loop.close())
    await loop.prepare()
    const recording = await withoutStalls(() => loop.measure(Date.now() + 1))
    return async () => (await loop.check(recording)).counts
  }
  const first = await write()
  const second = await write()
  await client.deleteRecords({ topic: 'orders', partition: 0, below: 4 })
  expect([await first(), await second()]).toMatchObject([
    { checked: 20, lost: 3 },
    { checked: 20, lost: 0 },
  ])
  await expect(fittedToTopics(client, given, ['missing'])).rejects.toThrow('creates none')
  await client.setTopicConfigs('orders', { 'retention.bytes': '1000000' })
  await expect(fittedToTopics(client, given, ['orders'])).rejects.toThrow('push your records out')
  await client.setTopicConfigs('orders', { 'cleanup.policy': 'compact' })
  await expect(fittedToTopics(client, given, ['orders'])).rejects.toThrow('is compacted')
})

test('a run adds a payload to existing topics, keeps what they had, and deletes only its groups', async ({ skip }) => {
  skip(...onlyThorough)
  const { cluster, client } = await openCluster()
  await client.createTopics(['a', 'b'].map((name) => ({ name, numPartitions: 2 })))
  await client.producer().send({ topic: 'a', value: 'mine' })
  writeFileSync(path('own.txt'), 'short\na longer record\n')
  const { code, stdout, stderr } = await run(
    ...['bench', 'run', benchExample('workload'), '--bootstrap', cluster.bootstrap[0]!, '--rate', '50'],
    ...'--minutes 0.05 --topics a,b --allow-writes --payload own.txt --jobs 2 --report out'.split(' '),
  )
  expect(code, stdout + stderr).toBe(0)
  const { counts } = JSON.parse(readFileSync(path('out/result.json'), 'utf8')).runs[0].recording
  expect(counts).toMatchObject({ received: 2 * counts.sent, duplicates: 0 })
  const values = (await cluster.records('a')).map(({ value }) => Buffer.from(value!).toString())
  expect(new Set(values)).toEqual(new Set(['mine', 'short', 'a longer record']))
  expect(await client.groups()).toEqual({ kind: 'ok', value: [] })
})
