/** The users' applications that this thread has compiled. It is loaded only when one is needed, because it loads compilers. */

import { secrets } from '../real/secrets/secrets.ts'
import type { Host } from '../sim/loop/host.ts'
import type { Plan } from '../sim/plan/plan.ts'
import type { RunResult } from '../sim/run/verdict.ts'
import { Application, type ApplicationOptions } from '../testing/simulated/application.ts'
import { ApplicationError, CAN_BE_SIMULATED } from '../testing/simulated/application-error.ts'
import { rehearse } from '../testing/simulated/rehearse.ts'
import { nodeHost } from './node-host.ts'
import { resultWithoutRun } from './outcome.ts'
import type { Rehearsal } from './simulator.ts'

const opened = new Map<string, Promise<Application>>()

/** A file that cannot be loaded gives a violation, as does anything else that cannot be simulated. */
export async function runApplication(plan: Plan, host: Host, options: ApplicationOptions): Promise<RunResult> {
  try {
    return (await (await open(plan.application!.file)).run(plan, host, options)).result
  } catch (error) {
    if (!(error instanceof ApplicationError)) throw error
    return resultWithoutRun({ kind: 'safety', invariant: CAN_BE_SIMULATED, message: error.message, atUs: 0, event: 0 })
  }
}

export async function rehearseApplication(file: string): Promise<Rehearsal> {
  let application: Application | undefined
  try {
    application = await open(file)
    const profile = await rehearse(application, nodeHost())
    const search = profile.search && { ...profile.search, scope: secrets.hideInData(profile.search.scope) }
    return { application: { ...profile, ...(search && { search }) }, samples: application.sampleSummaries }
  } catch (error) {
    if (!(error instanceof ApplicationError)) throw error
    return { problem: error.message, samples: application?.sampleSummaries ?? [] }
  }
}

function open(file: string): Promise<Application> {
  const application = opened.get(file) ?? Application.open(file)
  opened.set(file, application)
  return application
}
