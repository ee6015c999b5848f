/** The table of a campaign that compares runs with healthy ones. Its first seeds are the cells. */

import { countsOf, unjudgedOf } from '../../../sim/report/application-counts.ts'
import { applicationHeadline } from '../../../sim/report/application-story.ts'
import type { ChaosReport } from '../../../sim/report/chaos-report.ts'
import { shortfallOf } from '../../../verdicts/report/completeness.ts'
import type { CellResult, SiteTable } from '../../../verdicts/sites/site-table.ts'
import { replayCommand } from '../causes.ts'

/** Returns undefined if the campaign has no cells. */
export function tableOf(report: ChaosReport): SiteTable | undefined {
  const { search } = report
  if (search === undefined) return undefined
  const order = new Map(search.sites.map((site, index) => [site, index]))
  const excluded = search.excluded.map((cell): CellResult => ({ ...cell, state: 'excluded' }))
  return [...resultsBySeed(report), ...excluded].sort((a, b) => order.get(a.site)! - order.get(b.site)!)
}

/** What keeps a campaign from being complete, or undefined. A strict shard answers only for its own cells. */
export function campaignShortfall(report: ChaosReport): string | undefined {
  const { strictFor, from, seeds } = report
  const isChosen = (seed: number) => strictFor !== 'shard' || (seed >= from && seed < from + seeds)
  const cells = resultsBySeed(report).filter((_, index) => isChosen(index + 1))
  return shortfallOf(cells, unjudgedOf(report))
}

function resultsBySeed(report: ChaosReport): readonly CellResult[] {
  const { search, from, seeds, broken } = report
  if (search === undefined) return []
  const tried = countsOf(report, 'cell')
  const hidden = [...countsOf(report, 'hidden').keys()]
  const violations = new Map(broken.map(({ seed, violation }) => [seed, violation]))
  return search.cells.map(({ chain: _, input: __, ...cell }, index): CellResult => {
    const seed = index + 1
    const violation = violations.get(seed)
    const command = replayCommand(seed, report)
    if (violation !== undefined) return { ...cell, state: 'failed', reason: applicationHeadline(violation), command }
    if (tried.has(String(seed))) return { ...cell, state: 'passed', command }
    const prefix = `${seed} `
    const reason =
      hidden.find((name) => name.startsWith(prefix))?.slice(prefix.length) ??
      (seed >= from && seed < from + seeds ? 'the run did not reach the fault' : 'the search did not get there')
    return { ...cell, state: 'untried', reason, command }
  })
}
