/** Writes a first simulation of the service in the current folder. Runs of the service show where it takes its input. */

import { existsSync, writeFileSync } from 'node:fs'
import { basename, dirname, relative, sep } from 'node:path'
import { isFile, portablePath, readText } from '../../../project/project-files.ts'
import type { Host } from '../../../sim/loop/host.ts'
import { namesDeadLetters } from '../../../verdicts/judge/telling-names.ts'
import { Application, type ApplicationRun } from '../application.ts'
import { ApplicationError, CAN_BE_SIMULATED } from '../application-error.ts'
import { PLACEHOLDER, readSample } from '../inputs/samples.ts'
import { rehearse } from '../rehearse.ts'
import { Exploration } from './exploration.ts'
import { inputChoices, type Sample } from './input-choices.ts'
import { diffArguments, writeTables } from './prisma.ts'
import { type Project, readProject } from './project.ts'
import { SERVICE, type Surroundings } from './simulation-text.ts'

export interface FirstSimulation {
  /** One sentence for each thing that was found out. */
  readonly findings: readonly string[]
  /** The sample that the user must fill in. */
  readonly emptySample?: string
  /** Why the file gives no verdict yet. */
  readonly problem?: string
}

export interface InitOptions {
  /** The entry file or the service's folder. Default: the current folder. */
  readonly entry?: string | undefined
  /** The simulation file to write. */
  readonly file: string
  /** Default: a file to fill in is written beside the simulation. */
  readonly sample?: string | undefined
}

const EMPTY_SAMPLE = `{"key": "key-{n}", "value": {"id": "key-{n}", "todo": "${PLACEHOLDER}"}}\n`
/** Only the service itself writes to these. */
const SECONDARY_TOPIC = /retr[yi]|dlq|dlt|dead[._-]?letter|\.reply$/i

/** @throws {ApplicationError} if no file can be written */
export async function writeFirstSimulation(
  { entry, file, sample: path }: InitOptions,
  host: Host,
): Promise<FirstSimulation> {
  if (existsSync(file)) throw new ApplicationError(`${file} exists already; remove it, or name another file with --out`)
  const sample = path === undefined ? undefined : { path, lines: readSample(path).lines }
  const found = readProject(entry)
  const findings = [`The service starts from ${found.entry}.`]
  const project = withPrismaTables(found, besideSimulation(file, 'schema.sql'), findings)
  if (Object.keys(project.env).length > 0) findings.push('The values in `env` are guessed from their names.')
  const exploration = new Exploration(project, file, host)
  exploration.write()
  try {
    const { result, running } = await runAlone(exploration, project, sample)
    const read = [...running.participation.of(SERVICE).inputs].sort()
    const port = running.listeners.firstPorts.get(SERVICE)
    if (read.length > 0) findings.push(`It reads ${read.join(', ')}.`)
    if (port !== undefined) findings.push(`It listens on port ${port}.`)
    const canRun = result.violations[0]?.invariant !== CAN_BE_SIMULATED
    const topics = read.filter((topic) => !SECONDARY_TOPIC.test(topic))
    const samplePath = path ?? besideSimulation(file, 'sample.jsonl')
    const fromFile = relative(dirname(file), samplePath).replaceAll(sep, '/')
    const guesses =
      port === undefined ? [] : [...project.routes, 'POST /'].map((route) => route.replace(' ', ` ${SERVICE}`))
    const [likeliest = [], ...others] = canRun ? await inputChoices(exploration, sample, topics, guesses) : []
    const feed = async (names: readonly string[]): Promise<void> => {
      const inputs = Object.fromEntries(names.map((name) => [name, fromFile]))
      const fed = sample !== undefined && names.length > 0 ? await exploration.runWith(inputs) : { running }
      exploration.write({ inputs, deadLetters: [...deadLettersOf(project, topics), ...deadLetterTables(fed)] })
    }
    const tryOut = async () => rehearse(await Application.open(file), host)
    await feed(likeliest)
    if (likeliest.length === 0 && canRun)
      findings.push('No topic or route was found for the sample; name one in `inputs`.')
    try {
      if (sample === undefined && likeliest.length > 0 && !existsSync(samplePath)) {
        writeFileSync(samplePath, EMPTY_SAMPLE)
        return { findings, emptySample: samplePath }
      }
      await tryOut().catch(async (error: unknown) => {
        if (!(error instanceof ApplicationError)) throw error
        for (const names of others) {
          if (await succeeds(feed(names).then(tryOut))) return
        }
        if (others.length > 0) await feed(likeliest)
        throw error
      })
      return { findings }
    } finally {
      findings.push(...inputFindings(exploration.surroundings, samplePath, topics))
    }
  } catch (error) {
    if (!(error instanceof ApplicationError)) throw error
    return { findings, problem: error.message }
  }
}

function succeeds(attempt: Promise<unknown>): Promise<boolean> {
  return attempt.then(
    () => true,
    (error: unknown) => (error instanceof ApplicationError ? false : Promise.reject(error)),
  )
}

function inputFindings({ inputs, hosts }: Surroundings, samplePath: string, topics: readonly string[]): string[] {
  const names = Object.keys(inputs)
  const unfed = topics.filter((topic) => !names.includes(topic))
  return [
    names.length > 0 && `${samplePath} goes to ${names.join(', ')}.`,
    names.length > 0 &&
      unfed.length > 0 &&
      `If other services write to ${unfed.join(', ')}, add samples to \`inputs\`.`,
    hosts.length > 0 && `It calls ${hosts.join(', ')}, whose responses are empty until you change them.`,
  ].filter((line) => line !== false)
}

function besideSimulation(file: string, ending: string): string {
  return `${file.replace(/(\.sim)?\.\w+$/, '')}.${ending}`
}

/** A project that uses `prisma db push` has no migrations, so its SQL is written to `path`. @throws {ApplicationError} */
function withPrismaTables(project: Project, path: string, findings: string[]): Project {
  const { prisma } = project
  if (prisma === undefined || prisma.migrations.length > 0) return project
  const command = `npx --no-install prisma ${diffArguments(prisma).join(' ')} > ${path}`
  // A command that fails leaves an empty file.
  const hasContent = isFile(path) && readText(path).trim() !== ''
  if (hasContent || (!existsSync(path) && writeTables(prisma, path))) {
    findings.push(`Its tables are in ${path}. After a change of ${prisma.schema}, run: ${command}`)
    return { ...project, migrations: [portablePath(path)] }
  }
  if (project.migrations.length > 0) return project
  throw new ApplicationError(
    `${prisma.schema} has no migrations, and samsa could not run Prisma's schema engine; put the SQL of the tables into ${path}, and run init again. This writes it: ${command}`,
  )
}

/** A consumer that subscribes to a pattern reads nothing until a topic matches. */
async function runAlone(
  exploration: Exploration,
  project: Project,
  sample: Sample | undefined,
): Promise<ApplicationRun> {
  const run = await exploration.runWith({})
  const { isConsumer, inputs } = run.running.participation.of(SERVICE)
  if (!isConsumer || inputs.size > 0) return run
  const { topics } = exploration.surroundings
  const guesses = [...project.matchedTopics, basename(sample?.path ?? '').replace(/\.\w+$/, '')].filter((name) =>
    /^[\w.-]+$/.test(name),
  )
  exploration.write({ topics: [...new Set([...topics, ...guesses])] })
  const next = await exploration.runWith({})
  const read = next.running.participation.of(SERVICE).inputs
  exploration.write({
    topics: exploration.surroundings.topics.filter(
      (topic) => read.has(topic) || topics.includes(topic) || !guesses.includes(topic),
    ),
  })
  return next
}

/** A table that has rows without any fault serves another purpose, whatever it is called. */
function deadLetterTables({ running }: Pick<ApplicationRun, 'running'>): readonly string[] {
  return (running.comparison?.observed?.outcome.places ?? [])
    .filter((place) => place.kind === 'table' && place.items.length === 0 && namesDeadLetters(place))
    .map(({ name }) => name)
}

function deadLettersOf({ deadLetters }: Project, topics: readonly string[]): readonly string[] {
  return [
    ...new Set(
      deadLetters
        .filter((name) => !/^x-/.test(name))
        .flatMap((name) => (/^[._-]/.test(name) ? topics.map((topic) => topic + name) : name)),
    ),
  ].slice(0, 10)
}
