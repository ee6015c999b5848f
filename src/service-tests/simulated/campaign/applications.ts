/** The users' applications that this thread has compiled. It is loaded only when one is needed, because it loads compilers. */

import { nodeHost } from '../../../campaign/node-host.ts'
import { resultWithoutRun } from '../../../campaign/outcome.ts'
import { secrets } from '../../../real/secrets/secrets.ts'
import { CAN_BE_SIMULATED } from '../../../sim/facts/violation.ts'
import type { Host } from '../../../sim/loop/host.ts'
import type { Plan } from '../../../sim/plan/plan.ts'
import type { RunResult } from '../../../sim/run/verdict.ts'
import { Application, type ApplicationOptions } from '../application.ts'
import { applicationCounter } from '../application-counters.ts'
import { ApplicationError } from '../application-error.ts'
import { rehearse } from '../rehearse.ts'
import { countsOf } from '../report/application-counts.ts'
import { acceptingIds } from '../report/application-failure.ts'
import type { Rehearsal, RehearsalTask } from './rehearsal.ts'
import { withChosenLast } from './seed-choice.ts'

const opened = new Map<string, Promise<Application>>()

/** A file that cannot be loaded gives a violation, as does anything else that cannot be simulated. */
export async function runApplication(plan: Plan, host: Host, options: ApplicationOptions): Promise<RunResult> {
  try {
    const { result } = await (await open(plan.application!.file)).run(plan, host, options)
    return withoutAccepted(result, plan)
  } catch (error) {
    if (!(error instanceof ApplicationError)) throw error
    return resultWithoutRun({ kind: 'safety', invariant: CAN_BE_SIMULATED, message: error.message, atUs: 0, event: 0 })
  }
}

export async function rehearseApplication({ file, lastSeed, ...settings }: RehearsalTask): Promise<Rehearsal> {
  const { only, accepted } = settings
  const entries = accepted?.entries.map(({ reason: _, ...entry }) => entry)
  let application: Application | undefined
  try {
    application = await open(file)
    const profile = await rehearse(application, nodeHost(), {
      only,
      lastSeed,
      ...(entries && { accepted: { entries } }),
    })
    const search = profile.search && {
      ...withChosenLast(profile.search, only),
      scope: secrets.hideInData(profile.search.scope),
    }
    return { ...settings, application: { ...profile, ...(search && { search }) }, samples: application.sampleSummaries }
  } catch (error) {
    if (!(error instanceof ApplicationError)) throw error
    return { problem: error.message, samples: application?.sampleSummaries ?? [] }
  }
}

/** The comparison drops its accepted findings itself. This drops those that end a run, and notes the cell of both. */
function withoutAccepted(result: RunResult, plan: Plan): RunResult {
  const { cell } = plan.application!
  const ofViolations = result.violations.map((violation) =>
    violation.invariant === CAN_BE_SIMULATED ? [] : acceptingIds(violation, plan),
  )
  const coverage = new Map(result.coverage)
  for (const id of [...countsOf(result, 'accepted').keys(), ...ofViolations.flat()]) {
    coverage.set(applicationCounter('accepted', id), 1)
    if (cell !== undefined) coverage.set(applicationCounter('accepted-at', `${cell} ${id}`), 1)
  }
  return { ...result, coverage, violations: result.violations.filter((_, at) => ofViolations[at]!.length === 0) }
}

function open(file: string): Promise<Application> {
  return opened.getOrInsertComputed(file, () => Application.open(file))
}
