/** Writes a first simulation of the service in the current folder. The service first runs alone, to show where it takes input. */

import { existsSync, writeFileSync } from 'node:fs'
import type { Host } from '../../../sim/loop/host.ts'
import { rehearsalPlan } from '../../../sim/swarm/application/application-plan.ts'
import { messageOf } from '../../../world/message-of.ts'
import { Application } from '../application.ts'
import { ApplicationError } from '../application-error.ts'
import { definedProfile, rehearse } from '../rehearse.ts'
import { readProject } from './project.ts'
import { type Inputs, simulationText } from './simulation-text.ts'

export interface FirstSimulation {
  /** One sentence for each thing that was found out. */
  readonly findings: readonly string[]
  /** Why the file does not run yet. */
  readonly problem?: string
}

const ROUNDS_MAX = 8

/** @throws {ApplicationError} if no file can be written */
export async function writeFirstSimulation(
  entry: string | undefined,
  file: string,
  host: Host,
): Promise<FirstSimulation> {
  if (existsSync(file)) throw new ApplicationError(`${file} exists already; remove it, or name another file with --out`)
  const project = readProject(entry)
  const findings = [`The service starts from ${project.entry}.`]
  if (Object.keys(project.env).length > 0) findings.push('The values in `env` are guessed from their names.')
  try {
    writeFileSync(file, simulationText(project, { declared: [], topics: [], port: undefined }))
  } catch (error) {
    throw new ApplicationError(`cannot write ${file}: ${messageOf(error)}; name another file with --out`)
  }
  try {
    const inputs = await inputsOf(await Application.open(file), host)
    if (inputs.topics.length > 0) findings.push(`It reads ${inputs.topics.join(', ')}.`)
    if (inputs.port !== undefined) findings.push(`It listens on port ${inputs.port}.`)
    writeFileSync(file, simulationText(project, inputs))
    await rehearse(await Application.open(file), host)
    return { findings }
  } catch (error) {
    if (!(error instanceof ApplicationError)) throw error
    return { findings, problem: error.message }
  }
}

/** As in Kafka, the request that creates a topic fails, which stops many services. So it runs again with the topics so far. */
async function inputsOf(application: Application, host: Host): Promise<Inputs> {
  const profile = { ...definedProfile(await application.definition(), application.file), busyMs: 1000, quietMs: 15_000 }
  let declared: readonly string[] = []
  for (let round = 1; ; round++) {
    const topics = declared.map((name) => ({ name, partitions: 1, settings: {} }))
    const { records, participation, listeners } = (await application.run(rehearsalPlan({ ...profile, topics }), host))
      .running
    const isComplete = records.topics.length === declared.length || round === ROUNDS_MAX
    declared = records.topics
    if (isComplete)
      return { declared, topics: [...participation.of('service').inputs].sort(), port: listeners.firstPort }
  }
}
