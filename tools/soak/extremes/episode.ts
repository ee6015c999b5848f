/**
 * One episode: a new simulated cluster gets well-formed requests with extreme values, while time passes and nodes restart.
 * It fails if a node crashes, logs an error, leaves a request hanging, does not restart, or cannot serve a topic at the end.
 * The seed determines everything.
 */

import { STANDARD_AUTHORIZER } from '../../../src/broker/config/authorizer-settings.ts'
import { Dice } from '../hostile/dice.ts'
import { createInternalTopics, expectService, liftConnectionLimits, liftQuotas } from './health-check.ts'
import { Scenario } from './scenario.ts'
import { storeBatch, storeGroupRecords, storeTransactionRecords } from './stored-records.ts'
import type { Tally } from './tally.ts'
import { TestCluster } from './test-cluster.ts'
import { Traffic } from './traffic.ts'

export const EPISODE_REQUESTS = 2000
const BURST_REQUESTS = 100
const HOUR_MS = 3_600_000

/** Periodic tasks run often, so that they meet what the requests leave behind. */
const SETTINGS = {
  'offsets.topic.num.partitions': '2',
  'offsets.topic.segment.bytes': '100000',
  'offsets.retention.check.interval.ms': '3000',
  'transaction.state.log.num.partitions': '2',
  'transaction.state.log.segment.bytes': '100000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
  'transaction.remove.expired.transaction.cleanup.interval.ms': '3000',
  'group.initial.rebalance.delay.ms': '0',
  'log.retention.check.interval.ms': '2000',
  'log.cleaner.backoff.ms': '1500',
  'log.cleaner.io.buffer.size': '16384',
  'metadata.log.max.record.bytes.between.snapshots': '10000',
  'broker.heartbeat.interval.ms': '500',
  'broker.session.timeout.ms': '3000',
}

/** The clients are not super users, so every request is checked. The resources that they use have no ACLs, and are open. */
const AUTHORIZER = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'allow.everyone.if.no.acl.found': 'true' }

/** Returns a report of the failure, or undefined if the cluster held. */
export async function runEpisode(seed: number, tally: Tally): Promise<string | undefined> {
  const dice = new Dice(seed, 0)
  const nodes = seed % 3 === 0 ? 3 : 1
  const cluster = new TestCluster(seed, nodes, {
    ...SETTINGS,
    ...(seed % 4 === 1 && nodes === 1 ? AUTHORIZER : {}),
    'offsets.topic.replication.factor': String(nodes),
  })
  const scenario = new Scenario(cluster, dice)
  const traffic = new Traffic(scenario, tally)
  try {
    await cluster.start(cluster.ids)
    await createInternalTopics(scenario)
    for (let left = EPISODE_REQUESTS - BURST_REQUESTS; left >= 0; left -= BURST_REQUESTS) {
      await traffic.send(BURST_REQUESTS)
      await liftConnectionLimits(scenario)
      await liftQuotas(scenario)
      if (dice.onceIn(8)) tally.storedRecords += storeBatch(scenario)
      if (dice.onceIn(8)) cluster.jump(dice.oneOf([1, 25, 200]) * HOUR_MS)
      if (dice.onceIn(3)) await cluster.pass(dice.oneOf([200, 1000, 7000]))
      if (left > 0 && !dice.onceIn(10)) continue
      await traffic.awaitResponses()
      await restart(scenario, left === 0 || dice.onceIn(2) ? cluster.ids : [scenario.node()], tally)
    }
    await expectService(scenario)
    return undefined
  } catch (error) {
    const { message, cause, stack } = error as Error
    const details = [cause instanceof Error ? cause.stack : stack, ...cluster.lines.slice(-15), ...traffic.recent]
    return [`seed ${seed}: ${message}`, ...details].join('\n  ')
  }
}

async function restart(scenario: Scenario, ids: readonly number[], tally: Tally): Promise<void> {
  const { cluster, dice } = scenario
  if (dice.onceIn(2)) tally.storedRecords += storeGroupRecords(scenario)
  if (dice.onceIn(2)) tally.storedRecords += storeTransactionRecords(scenario)
  await cluster.end(ids, dice.oneOf(['stop', 'kill', 'powerLoss'] as const))
  await cluster.start(ids)
  tally.restarts += ids.length
}
