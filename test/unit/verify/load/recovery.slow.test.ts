/** What `samsa verify` says of each broker, against whole brokers on simulated machines. */

import { expect, test } from 'vitest'
import { topicOfAnswer } from '../../../../src/client/metadata.ts'
import { BrokerCluster, CLIENT } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import type { VerificationSettings } from '../../../../src/verify/load/session.ts'
import { Verification } from '../../../../src/verify/load/verification.ts'
import { verifyReport } from '../../../../src/verify/report/report.ts'
import { verifyLines, verifyPage } from '../../../../src/verify/report/verify-page.ts'

type Step = (cluster: BrokerCluster) => unknown

interface Scene {
  /** Those of the only partition. Default: 1, 2 and 3, of four brokers. Node 1 is the controller. */
  readonly replicas?: readonly number[]
  readonly before?: readonly Step[]
  readonly during?: readonly Step[]
  readonly removable?: readonly number[]
  readonly load?: Partial<VerificationSettings>
}

const WAIT_MS = 5000
const pass: Step = (cluster) => cluster.pass(1800)
const kill =
  (id: number): Step =>
  (cluster) =>
    cluster.end(id, 'kill')
const start =
  (id: number): Step =>
  (cluster) =>
    cluster.restart(id)
const restart = (id: number) => [kill(id), pass, start(id), pass]
const cut =
  (one: number, other: number, ms = 600_000): Step =>
  ({ machines: { network, loop } }) =>
    network.partition(one, other, 'both', loop.nowUs + ms * 1000)
const move =
  (...replicas: number[]): Step =>
  async (cluster) => {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }]
    await cluster.ask(1, apis.alterPartitionReassignments, { timeoutMs: 5000, topics })
    await pass(cluster)
  }

async function clusterOf(brokerIds: readonly number[]): Promise<BrokerCluster> {
  const cluster = await BrokerCluster.start({
    brokers: 4,
    settings: { 'controller.quorum.voters': '1@node-1:9093', 'broker.heartbeat.interval.ms': '300' },
    settingsOf: (id) => (id === 1 ? {} : { 'process.roles': 'broker' }),
  })
  const assignments = [{ partitionIndex: 0, brokerIds }]
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
  await cluster.ask(1, apis.createTopics, { topics, timeoutMs: 5000 })
  await cluster.pass(100)
  return cluster
}

async function verify({ replicas = [1, 2, 3], before = [], during = [], removable = [], load }: Scene) {
  const cluster = await clusterOf(replicas)
  for (const step of before) await step(cluster)
  const { brokers, topics } = await cluster.ask(1, apis.metadata, { topics: [{ name: 't' }] })
  const { partitions } = topicOfAnswer(topics[0]!, 't')
  const settings = {
    topic: 't',
    partitions: 1,
    replicationFactor: replicas.length,
    minInsyncReplicas: 1,
    uncleanLeaderElection: false,
    group: null,
    rate: 5,
    idempotent: true,
    requestTimeoutMs: 1000,
    gapMsMin: 500,
    gapMsMax: null,
    acks: 'all' as const,
    removableBrokers: removable,
    ...load,
  }
  const times = {
    requestTimeoutMs: 1000,
    socketConnectionSetupTimeoutMs: 1000,
    retryBackoffMaxMs: 200,
    reconnectBackoffMaxMs: 200,
  }
  const run = new Verification(cluster.clientWorld, cluster.clientNamed('verify', times), settings, {
    brokers,
    partitions,
  })
  const isOverdue = (sinceMs: number) => run.session.nowMs() - sinceMs > WAIT_MS
  const wasEstablished = await cluster.run(run.establish(isOverdue))
  for (const step of during) await step(cluster)
  await cluster.run(run.awaitRecovery(isOverdue))
  return verifyReport({
    command: '',
    samsaVersion: '1',
    startedAt: '2026-01-31T12:00:00Z',
    clusterId: 'c',
    brokers: [],
    settings,
    wasEstablished,
    wasInterrupted: false,
    script: null,
    leftovers: [],
    ...(await cluster.run(run.finish(isOverdue))),
  })
}

test.for<[string, Scene, string]>([
  ['a follower stays dead', { during: [kill(3), pass] }, 'broker 3 did not come back'],
  ['a follower dies at the last moment', { during: [kill(3)] }, 'broker 3 did not come back'],
  ['a broker without replicas stays dead', { during: [kill(4)] }, 'broker 4 did not come back'],
  ['the only replica stays dead', { replicas: [2], during: [kill(2)] }, 'broker 2 did not come back'],
  ['a broker no longer responds to clients', { during: [cut(3, CLIENT)] }, 'broker 3 did not come back'],
  [
    'a broker returns and never catches up',
    { replicas: [2, 3], during: [cut(2, 3), ...restart(3)] },
    'broker 3 ended with 0 of 1 replica in sync',
  ],
  [
    'a follower stops fetching at the last moment',
    { replicas: [2, 3], during: [cut(2, 3)] },
    'broker 3 ended with 0 of 1 replica in sync',
  ],
  ['a deposed leader serves old metadata', { replicas: [2, 3], during: [cut(2, 1), pass] }, 'broker 2 ended fenced'],
  ['a reassignment drops a replica', { during: [move(1, 2)] }, 'Fewer replicas of partition 0 were in sync'],
  ['a broker is drained and stopped', { during: [move(1, 2, 4), kill(3)] }, 'broker 3 did not come back'],
  ['one broker returns and another dies', { before: [kill(2), pass], during: [start(2), kill(3)] }, 'broker 3 did not'],
  [
    'a new broker gets no replica of the dead one',
    { before: [kill(4), pass], during: [start(4), kill(3)] },
    'broker 3 did not',
  ],
  ['a broker joins and dies', { before: [kill(4), pass], during: [start(4), pass, kill(4)] }, 'broker 4 did not'],
  ['another broker dies beside the removed one', { removable: [3], during: [kill(3), kill(2)] }, 'broker 2 did not'],
])('a run is inconclusive if %s', async ([, scene, doubt]) => {
  const { verdict, doubts, recovery } = await verify(scene)
  expect([verdict, doubts.join('\n')]).toEqual(['inconclusive', expect.stringContaining(doubt)])
  expect(recovery.brokers[0]).toMatchObject({ id: 1, end: 'in-sync' })
  expect(recovery.waitedMs).toBeGreaterThan(WAIT_MS)
  expect(recovery.waitedMs).toBeLessThan(WAIT_MS + 1000)
})

test.for<[string, Scene, string]>([
  ['nothing is disturbed', {}, ', but no leader or broker changed during the run.'],
  ['the only replica restarts', { replicas: [2], during: restart(2) }, '.'],
  ['a follower catches up during the wait', { replicas: [2, 3], during: [cut(2, 3, 5000), ...restart(3)] }, '.'],
  ['a reassignment keeps the number of replicas', { during: [move(2, 3, 4)] }, '.'],
  [
    'a broker without replicas restarts',
    { during: restart(4) },
    ', but broker 4 held no replica while away, and was not tested.',
  ],
  ['a broker has died just before it', { before: [kill(3)] }, ', but broker 3 was never reached.'],
  [
    'a broker was fenced before it',
    { before: [kill(4), pass], during: restart(2) },
    ', but broker 4 was never reached.',
  ],
  [
    'a new broker replaces another',
    { before: [kill(4), pass], during: [kill(3), start(4), move(1, 2, 4)] },
    ', but broker 3 was replaced.',
  ],
  [
    'a removal is allowed',
    { removable: [3], during: [kill(3)] },
    ', but broker 3 did not end in sync, as --allow-removal permits.',
  ],
])('a run passes, and says what it covers, if %s', async ([, scene, ending]) => {
  const [headline] = verifyLines(await verify(scene), 0)
  expect(headline!.replace(/^PASSED: .* or reordered/, '')).toBe(ending)
})

test('a pass names a broker that has not led since its restart, until an election', async () => {
  const elect: Step = (cluster) =>
    cluster.ask(1, apis.electLeaders, { electionType: 0, topicPartitions: null, timeoutMs: 5000 })
  const textOf = async (during: readonly Step[]) => verifyLines(await verify({ replicas: [2, 3], during }), 0).join()
  expect(await textOf(restart(2))).toMatch(/^PASSED.*Broker 2 has not led .* not tried.*preferred election/)
  expect(await textOf([...restart(2), elect])).toMatch(/^PASSED(?!.*not led)/)
})

test('the advice names a reassignment only if it is the cause', async () => {
  const textOf = async (step: Step) => verifyLines(await verify({ during: [step] }), 0).join()
  expect(await textOf(move(1, 2))).toMatch(/A reassignment took replicas(?!.*raise --timeout)/)
  expect(await textOf(kill(3))).not.toContain('reassignment')
})

test('writes are not stuck because the rate is low', async () => {
  expect(await verify({ load: { rate: 0.01 } })).toMatchObject({ verdict: 'passed', stuck: [] })
})

test('the text and the page have a line for each broker', async () => {
  const report = await verify({ during: [...restart(2), kill(3)] })
  const lines = verifyLines(report, 0).filter((line) => line.startsWith('Broker'))
  expect(lines.map((line) => line.replace(/[\d.]+ s/, 'T'))).toEqual([
    'Broker 1 held 1 replica; was never away; ended in sync',
    'Broker 2 held 1 replica; was away 1 time, for T; ended in sync',
    'Broker 3 held 1 replica; was away 1 time, for T; did not come back',
    'Broker 4 held no replica; was never away; was up at the end, without replicas',
  ])
  expect(verifyPage(report).match(/<dt>Broker \d/g)).toHaveLength(4)
})
