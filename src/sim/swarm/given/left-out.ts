/** The guarantees that a user's settings do not promise, so that a campaign does not judge them. */

import type { BrokerSettingName } from '../../../broker/config/broker-setting-table.ts'
import type { Allowance } from '../../plan/given.ts'
import { type Settings, settingOf } from '../draft.ts'

export interface LeftOut {
  /** What is not judged, as a statement. */
  readonly guarantee: string
  /** The settings that do not promise it, as `NAME=VALUE`. */
  readonly because: readonly string[]
  /** What the runs do instead. */
  readonly instead: string
  /** Absent if the runs need no further rule, because they never put the guarantee to the test. */
  readonly allowance?: Allowance
}

/**
 * The inclusive ranges within which a healed cluster recovers in the time that the checks allow. Below them, a simulated disk or
 * network may be slower than the timeout. Above them, a check would give up before the broker has to act.
 */
const timely: { readonly [Name in BrokerSettingName]?: readonly [number, number] } = {
  'broker.session.timeout.ms': [1500, 30_000],
  'broker.heartbeat.interval.ms': [50, 10_000],
  'initial.broker.registration.timeout.ms': [60_000, Infinity],
  'controller.quorum.election.timeout.ms': [500, 5000],
  'controller.quorum.election.backoff.max.ms': [100, 5000],
  'controller.quorum.fetch.timeout.ms': [1200, 10_000],
  'controller.quorum.request.timeout.ms': [1000, 10_000],
  'controller.quorum.retry.backoff.ms': [5, 500],
  'replica.lag.time.max.ms': [200, 60_000],
  'replica.fetch.wait.max.ms': [50, 2000],
  // Each commit would take a whole wait of the followers, which is longer than the timeouts of the simulated clients.
  'replica.fetch.min.bytes': [0, 1],
  'replica.fetch.backoff.ms': [20, 5000],
  'replica.socket.timeout.ms': [500, 60_000],
  'connections.max.idle.ms': [4000, Infinity],
  'offsets.commit.timeout.ms': [500, 30_000],
  'share.coordinator.write.timeout.ms': [500, 30_000],
  'group.initial.rebalance.delay.ms': [0, 10_000],
  'group.consumer.assignment.interval.ms': [0, 2000],
  'group.share.assignment.interval.ms': [0, 2000],
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': [100, 60_000],
  'add.partitions.to.txn.retry.backoff.ms': [5, 1000],
  'add.partitions.to.txn.retry.backoff.max.ms': [0, 1000],
  'log.cleaner.io.max.bytes.per.second': [20_000, Infinity],
  'leader.replication.throttled.rate': [1_000_000, Infinity],
  'follower.replication.throttled.rate': [1_000_000, Infinity],
}

/** Any other period that is shorter than this fills a run with events. */
const PERIOD_MS_MIN = 30
const PERIOD = /(check|checkpoint|cleanup|election|prune|snapshot|idle)\.interval\.ms$|^log\.cleaner\.backoff\.ms$/

/** The first of each pair must fit this many times into the second. */
const nested: readonly (readonly [BrokerSettingName, number, BrokerSettingName])[] = [
  ['broker.heartbeat.interval.ms', 3, 'broker.session.timeout.ms'],
  ['replica.fetch.wait.max.ms', 1, 'replica.socket.timeout.ms'],
]

/** `settings` are valid, and have their primary names. */
export function leftOutBy(settings: Settings): readonly LeftOut[] {
  const among = (holds: (name: string, value: string) => boolean) =>
    Object.entries(settings).flatMap(([name, value]) => (holds(name, value) ? `${name}=${value}` : []))
  const all: readonly LeftOut[] = [
    {
      guarantee: 'committed records survive the failure of all in-sync replicas',
      because: among((name, value) => name === 'unclean.leader.election.enable' && value === 'true'),
      instead: 'a run is judged in full until its first unclean election, and ends there',
      allowance: 'unclean-elections',
    },
    {
      guarantee: 'acknowledged records survive the loss of one disk, or of its unflushed data',
      because: among(
        (name, value) => /^min\.insync\.replicas$|\.(min\.isr|replication\.factor)$/.test(name) && value === '1',
      ),
      instead: 'such a fault is declined, or the records that it takes are excused',
    },
    {
      guarantee: 'transactions and services survive a power loss',
      because: among((name, value) => name === 'log.flush.interval.messages' && value !== '1'),
      instead: 'their plans flush every record',
    },
    {
      guarantee: 'the cluster recovers, and all work finishes in time',
      because: among((name, value) => !isTimely(name, Number(value), settings)),
      instead: 'a run that does not finish checks only safety',
      allowance: 'progress',
    },
  ]
  return all.filter(({ because }) => because.length > 0)
}

function isTimely(name: string, value: number, settings: Settings): boolean {
  const [min, max] = timely[name as BrokerSettingName] ?? []
  if (min === undefined || max === undefined) return !PERIOD.test(name) || value === 0 || value >= PERIOD_MS_MIN
  const isTooClose = ([inner, times, outer]: (typeof nested)[number]) =>
    (name === inner || name === outer) && times * settingOf({ settings }, inner) > settingOf({ settings }, outer)
  return value >= min && value <= max && !nested.some(isTooClose)
}
