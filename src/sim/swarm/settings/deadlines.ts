/**
 * Draws how long brokers wait for each other and how often they retry. The defaults of 5 to 30 seconds outlast most runs, so the
 * code after an expired deadline runs only with these values.
 */

import type { Chooser } from '../../draws/chooser.ts'
import type { Draft, Settings } from '../draft.ts'
import { always } from './values.ts'

/** With syncs of this many microseconds, a commit can take longer than the shortest deadlines, and so would never succeed. */
const SLOW_SYNC_US = 40_000
const SLOW_FACTOR = 3

const deadlinesMs = {
  'internal.request.timeout.ms': [400, 400, 800, 1500],
  'internal.controller.attempt.timeout.ms': [300, 600, 1200],
  'internal.transaction.commit.timeout.ms': [200, 200, 500, 1200],
  'internal.share.state.request.timeout.ms': [300, 800],
  'internal.share.state.retry.ms': [150, 500, 1500],
}

/** Three of four plans lower most of them. */
export function drawDeadlineSettings(choose: Chooser, draft: Pick<Draft, 'nodes' | 'disk'>): Settings {
  if (choose.oneIn('none', 4)) return {}
  const factor = hasSlowDisk(draft) ? SLOW_FACTOR : 1
  const lowered = Object.entries(deadlinesMs).filter(([name]) => !choose.oneIn(`${name}.is-kept`, 5))
  return {
    ...Object.fromEntries(lowered.map(([name, values]) => [name, String(factor * choose.pick(name, values))])),
    ...always(choose, { 'internal.coordinator.load.attempts': [3, 4] }),
  }
}

export function hasSlowDisk({ nodes, disk }: Pick<Draft, 'nodes' | 'disk'>): boolean {
  return [disk, ...nodes.map((node) => node.disk)].some((each) => (each?.syncMeanUs ?? 0) >= SLOW_SYNC_US)
}
