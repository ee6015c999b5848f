/** What has become of each entry of `--accepted` in a campaign. */

import { countsOf } from '../../../sim/report/application-counts.ts'
import type { ChaosReport } from '../../../sim/report/chaos-report.ts'
import type { AcceptedResult } from '../../../verdicts/findings/accepted.ts'
import { namesCell } from '../../../verdicts/findings/finding-id.ts'
import { inState } from '../../../verdicts/report/table-report.ts'
import { seedsByDefault } from '../../seed-choice.ts'
import { tableOf } from './cell-results.ts'

export function acceptedResults(report: ChaosReport): readonly AcceptedResult[] {
  const { accepted, only, from, seeds, search, broken } = report
  const counts = countsOf(report, 'accepted')
  const table = tableOf(report) ?? []
  const hasPassed = (id: string): boolean => {
    if (only?.includes(id) === false) return false
    if (namesCell(id, undefined)) return broken.length === 0 && from === 1 && seeds >= seedsByDefault(1, search)
    return !inState(table, 'failed', 'untried').some((cell) => namesCell(id, cell))
  }
  return (accepted?.entries ?? []).map(({ id, reason }) => {
    const count = counts.get(id) ?? 0
    return { id, reason, count, isStale: count === 0 && hasPassed(id) }
  })
}
