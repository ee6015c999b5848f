/** The files and the terminal text of `samsa properties`. */

import { planText } from '../../campaign/plan-text.ts'
import { FAILURE_FILES, FAILURE_PAGE, failurePage } from '../../campaign/report/campaign-files.ts'
import { isLabBuilt } from '../../campaign/report/lab-file.ts'
import { propertiesJson } from '../../properties/report/json.ts'
import { propertiesPage } from '../../properties/report/page.ts'
import { failedOf, type PropertiesReport } from '../../properties/report/properties-report.ts'
import { propertiesResult } from '../../properties/report/search-result.ts'
import { resultLines } from '../../properties/report/text.ts'
import { verdictLine, verdictOf } from '../../properties/report/verdict.ts'
import { PLAN_FILE, type ReportFiles, reportFiles } from '../../real/outputs/report-files.ts'
import { printable } from '../../render/printable.ts'
import { MUTANT_LENGTH_MAX, watchLines } from '../campaign/publication.ts'
import { withFailure } from '../plan-file.ts'
import type { Publication } from '../search/publish.ts'

/** File systems limit the length of a name. */
const SELECTION_LENGTH_MAX = 60

const FAILED_AS_PLANTED = 'FAILED: as it should with a planted bug.'

/** The folder of the report without `--report`. */
export function defaultFolder({ choice, shard }: Pick<PropertiesReport, 'choice' | 'shard'>): string {
  const parts = [
    choice.selection.join('-').slice(0, SELECTION_LENGTH_MAX) || 'all',
    ...(choice.mutant === null ? [] : [choice.mutant.slice(0, MUTANT_LENGTH_MAX)]),
    `seed-${choice.seed}`,
    ...(shard === undefined ? [] : [`shard-${shard.index}-of-${shard.count}`]),
  ]
  return `reports/properties/${parts.join('-').match(/\w+/g)!.join('-')}`
}

export function propertiesPublication(report: PropertiesReport): Publication {
  return {
    result: propertiesResult(report),
    json: propertiesJson(report),
    defaultReport: defaultFolder(report),
    reportParts: FAILURE_FILES,
    files: (json) => filesOf(report, json),
    lines: ({ places, paths }) => [
      ...resultLines(report),
      ...watchLines(places),
      ...paths,
      printable(verdictLine(report)),
      ...(verdictOf(report).outcome === 'caught' ? [FAILED_AS_PLANTED] : []),
    ],
  }
}

/** The first failure of a whole cluster also has its plan, and a page that shows its run. */
function filesOf(report: PropertiesReport, json: object): ReportFiles {
  const shown = failedOf(report).find(({ failure }) => failure.run !== undefined)
  const run = shown?.failure.run
  const plan = run && withFailure(run.plan, run)
  // An extension cannot run in a browser.
  const link =
    shown && plan?.extension === undefined && isLabBuilt() ? { failure: shown.failure, file: FAILURE_PAGE } : undefined
  return {
    ...reportFiles(() => propertiesPage(report, link), json),
    [PLAN_FILE]: plan && (() => planText(plan)),
    [FAILURE_PAGE]: plan && link && (() => failurePage(plan)),
  }
}
