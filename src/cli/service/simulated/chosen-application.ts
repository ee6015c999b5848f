/** A user's application as the subject of `samsa chaos --app`, and of the merge of its shards. */

import { openWorkPool } from '../../../campaign/workers/open-work-pool.ts'
import type { WorkPool } from '../../../campaign/workers/work-pool.ts'
import { counted } from '../../../render/figures.ts'
import type { ProfiledChoice } from '../../../service-tests/simulated/campaign/rehearsal.ts'
import {
  cellsFrom,
  chosenSeeds,
  isChosen,
  seedsByDefault,
  sharesRunsWithPrevious,
} from '../../../service-tests/simulated/campaign/seed-choice.ts'
import { applicationSubject } from '../../../service-tests/simulated/campaign/subject.ts'
import type { SiteSearch } from '../../../service-tests/simulated/plans/profile.ts'
import { applicationFiles } from '../../../service-tests/simulated/report/application-page.ts'
import type { ApplicationReport } from '../../../service-tests/simulated/report/application-report.ts'
import { applicationJson, applicationResult } from '../../../service-tests/simulated/report/application-result.ts'
import {
  closingLines,
  coverageLines,
  explanationLines,
  verboseLines,
} from '../../../service-tests/simulated/report/result-lines.ts'
import { seedsByCause } from '../../../service-tests/simulated/report/seed-findings.ts'
import { publicationWith, titleOf, watchLines } from '../../campaign/publication.ts'
import type { ChaosOptions } from '../../campaign/running/bounds.ts'
import type { Cells, ChosenSubject } from '../../campaign/subject.ts'
import { print } from '../../process/standard-output.ts'
import type { OutputOptions } from '../../search/options.ts'
import type { Publication } from '../../search/publish.ts'
import { rehearsed } from './application-option.ts'
import { Explanations } from './explanations.ts'

/** Opens the workers, and rehearses the application in them. @throws {CommandError} if it cannot be simulated */
export async function withApplication<T>(
  file: string,
  options: ChaosOptions,
  work: (pool: WorkPool, subject: ChosenSubject) => Promise<T>,
): Promise<T> {
  const { jobs, only, seeds = jobs } = options
  // Each worker makes its own healthy runs, which cost more than a cell.
  await using pool = openWorkPool(isChosen(undefined, only) ? Math.min(jobs, seeds) : 1, applicationSubject)
  const choice = await rehearsed(file, options, pool, { onSample: print, lastSeed: lastSeedOf(options) })
  return await work(pool, chosenApplication(choice))
}

/** Undefined if the seeds depend on the cells, as the faults of seed 0 do, or if other shards must have the same cells. */
function lastSeedOf({ from, seeds, only, shard, strict, complete }: ChaosOptions): number | undefined {
  const needsAllCells = from === 0 || only !== undefined || shard !== undefined || strict || complete
  return needsAllCells || seeds === undefined ? undefined : from + seeds - 1
}

export function chosenApplication(choice: ProfiledChoice): ChosenSubject {
  const { application, ...settings } = choice
  const { search } = application
  return {
    ...applicationSubject,
    topology: choice,
    cells: search && cellsOf(search),
    chosenSeeds: (given) => choice.only && chosenSeeds(choice.only, search, given),
    explainer: (options) => new Explanations({ choice, ...options }),
    explainedSeeds(failures) {
      const failed = failures.map(({ seed, violations }) => ({ seed, violation: violations[0]! }))
      return seedsByCause(failed, search).map(([first]) => first!.seed)
    },
    publication: (report, options, printedSeeds) =>
      publicationOf({ ...report, ...settings, search }, options, printedSeeds),
  }
}

function cellsOf(search: SiteSearch): Cells {
  const more = search.endsBeforeOutages ? ', and outages may reveal more sites' : ''
  return {
    sentence: `Seeds 1 to ${search.cells.length} try each fault at each of ${counted(search.sites.length, 'site')}${more}.`,
    neededFrom: (seed) => cellsFrom(seed, search),
    seedsByDefault: (from) => seedsByDefault(from, search),
    sharesRunsWithPrevious: (seed) => sharesRunsWithPrevious(seed, search),
  }
}

function publicationOf(
  report: ApplicationReport,
  { verbose }: OutputOptions,
  printedSeeds?: readonly number[],
): Publication {
  return publicationWith(report, (json) => applicationFiles(titleOf(report), report, json), {
    result: applicationResult(report),
    json: applicationJson(report),
    lines: ({ places, paths }) => [
      ...explanationLines(report, printedSeeds),
      ...(verbose ? [...verboseLines(report), ...watchLines(places)] : coverageLines(report)),
      ...paths,
      ...closingLines(report),
    ],
  })
}
