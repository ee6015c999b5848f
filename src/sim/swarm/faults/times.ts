/** When faults start and how long they last, in milliseconds. */

import type { Chooser } from '../../draws/chooser.ts'
import type { FaultScope } from './scope.ts'

/** Most runs are short, and those of clusters end at about this time. */
const EARLY_MS = 4000

/** A time of the run from `fromMs` on. Two of three are so early that a short run reaches them. */
export function drawStartMs(choose: Chooser, { draft }: Pick<FaultScope, 'draft'>, fromMs = 0): number {
  const lastMs = choose.oneIn('starts-any-time', 3) ? draft.lastMs : Math.min(draft.lastMs, EARLY_MS)
  return choose.between('start', Math.min(fromMs, lastMs), lastMs)
}

/** The invariants allow a node a second and 60 syncs beyond a deadline (`slackUs`), and need two ticks to notice that it is over. */
const SLACK_MS = 1000 + 500
const SLACK_SYNCS = 60

/**
 * The length of an outage that tests a timeout. It ends just before the timeout, so that nobody may give up; around it, so that the
 * recovery races with the expiry; or so long after it that the invariants report a node that has not given up.
 */
export function drawOutageMs(choose: Chooser, { draft }: Pick<FaultScope, 'draft'>, timeoutMs: number): number {
  const syncUs = Math.max(...[draft, ...draft.nodes].map(({ disk }) => disk?.syncMeanUs ?? 0))
  const slackMs = SLACK_MS + Math.ceil((SLACK_SYNCS * syncUs) / 1000)
  const beforeMs = Math.floor((timeoutMs * choose.between('percent', 70, 95)) / 100)
  const aroundMs = timeoutMs + choose.upTo('around', 256)
  const beyondMs = timeoutMs + slackMs + choose.between('beyond', 50, 300)
  return Math.max(1, choose.pick('outage', [beforeMs, aroundMs, aroundMs, beyondMs, beyondMs]))
}
