/**
 * Draws how long brokers and clients wait, and how often they retry. The defaults of 5 seconds and more outlast most runs, so the
 * code after an expired deadline runs only with these values.
 */

import type { Chooser } from '../../draws/chooser.ts'
import type { ClientTimeouts } from '../../plan/plan.ts'
import type { Draft, Settings } from '../draft.ts'
import { always, sometimes } from './values.ts'

/** With syncs of this many microseconds, a commit can take longer than the shortest deadlines, and so would never succeed. */
const SLOW_SYNC_US = 40_000
const SLOW_FACTOR = 3

const deadlinesMs = {
  'internal.request.timeout.ms': [400, 400, 800, 1500],
  'internal.controller.attempt.timeout.ms': [300, 600, 1200],
  'internal.transaction.commit.timeout.ms': [200, 200, 500, 1200],
  'internal.share.state.request.timeout.ms': [300, 800],
  'internal.share.state.retry.ms': [150, 500, 1500],
  'internal.sasl.authentication.timeout.ms': [500, 1500],
}

const clientDeadlinesMs: Readonly<Record<keyof ClientTimeouts, readonly number[]>> = {
  requestTimeoutMs: [700, 700, 1500],
  socketConnectionSetupTimeoutMs: [300, 1000],
  defaultApiTimeoutMs: [1500, 3000],
  retryBackoffMs: [30, 100],
  retryBackoffMaxMs: [100, 300],
  reconnectBackoffMs: [20, 100],
  reconnectBackoffMaxMs: [100, 300],
  metadataMaxAgeMs: [1000, 3000],
  metadataMaxIdleMs: [500, 2000],
}

type Machines = Pick<Draft, 'nodes' | 'disk'>

/** Three of four plans lower most of them. */
export function drawDeadlineSettings(choose: Chooser, machines: Machines): Settings {
  if (choose.oneIn('none', 4)) return {}
  return {
    ...Object.fromEntries(drawLowered(choose, machines, deadlinesMs).map(([name, ms]) => [name, String(ms)])),
    ...always(choose, { 'internal.coordinator.load.attempts': [3, 4] }),
    ...sometimes(choose, 3, {
      'connection.failed.authentication.delay.ms': [0, 400],
      'group.consumer.assignment.interval.ms': [100, 400],
      'group.share.assignment.interval.ms': [100, 400],
    }),
  }
}

/** Half of the plans lower most of them. */
export function drawClientTimeouts(choose: Chooser, machines: Machines): ClientTimeouts {
  return choose.oneIn('none', 2) ? {} : Object.fromEntries(drawLowered(choose, machines, clientDeadlinesMs))
}

function drawLowered(
  choose: Chooser,
  machines: Machines,
  choices: Readonly<Record<string, readonly number[]>>,
): readonly (readonly [string, number])[] {
  const factor = hasSlowDisk(machines) ? SLOW_FACTOR : 1
  return Object.entries(choices)
    .filter(([name]) => !choose.oneIn(`${name}.is-kept`, 4))
    .map(([name, values]) => [name, factor * choose.pick(name, values)])
}

export function hasSlowDisk({ nodes, disk }: Machines): boolean {
  return [disk, ...nodes.map((node) => node.disk)].some((each) => (each?.syncMeanUs ?? 0) >= SLOW_SYNC_US)
}
