/** The progress of a campaign: its seeds, its speed and its failures. */

import type { CampaignProgress } from '../../campaign/campaign.ts'
import { counted, grouped } from '../../render/figures.ts'
import { type DisplayOptions, type ProgressDisplay, startDisplay } from '../search/progress.ts'

export interface Progress extends Omit<ProgressDisplay, 'update'> {
  update(state: CampaignProgress): void
}

export interface ProgressOptions extends Omit<DisplayOptions, 'total' | 'text'> {
  /** The total number of seeds; undefined if a time limit decides. */
  readonly seeds: number | undefined
}

/** A bar on a terminal, lines elsewhere. */
export function startProgress({ seeds, ...options }: ProgressOptions): Progress {
  let latest: CampaignProgress = { seeds: 0, events: 0, failures: 0, firstFailure: undefined, differences: 0 }
  const of = seeds === undefined ? '' : ` of ${grouped(seeds)}`
  const display = startDisplay({
    ...options,
    total: seeds,
    text: (elapsedMs, after) =>
      after === 'bar'
        ? `${latest.seeds}/${seeds} seeds  ${tally(latest, elapsedMs)}`
        : `${grouped(latest.seeds)}${of} seeds, ${tally(latest, elapsedMs)}`,
  })
  return {
    ...display,
    update(state) {
      latest = state
      display.update(state.seeds)
    },
  }
}

function tally({ seeds, events, failures, firstFailure, differences }: CampaignProgress, elapsedMs: number): string {
  const perSecond = (count: number): string => {
    const rate = elapsedMs > 0 ? (count * 1_000) / elapsedMs : 0
    return rate < 10 ? String(Math.round(rate * 10) / 10) : grouped(rate)
  }
  const differing = differences > 0 ? `, ${counted(differences, 'difference')}` : ''
  const where = firstFailure === undefined ? '' : ` (seed ${firstFailure}${failures > 1 ? ', …' : ''})`
  return `${perSecond(seeds)} seeds/s, ${perSecond(events)} events/s, ${grouped(failures)} failed${where}${differing}`
}
