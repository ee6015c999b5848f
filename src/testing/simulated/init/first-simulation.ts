/** Writes a first simulation of the service in the current folder. Runs of the service show where it takes its input. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join, relative, sep } from 'node:path'
import type { SampleLine } from '../../../record-files/sample-lines.ts'
import type { Host } from '../../../sim/loop/host.ts'
import { Application, type ApplicationRun } from '../application.ts'
import { ApplicationError, CAN_BE_SIMULATED } from '../application-error.ts'
import { isFile, portablePath, readText } from '../code/project-files.ts'
import { PLACEHOLDER, readSample } from '../inputs/samples.ts'
import { rehearse } from '../rehearse.ts'
import { Exploration } from './exploration.ts'
import { diffArguments, writeTables } from './prisma.ts'
import { type Project, readProject } from './project.ts'
import { SERVICE } from './simulation-text.ts'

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

interface Sample {
  readonly path: string
  readonly lines: readonly SampleLine[]
}

const EMPTY_SAMPLE = `{"key": "key-{n}", "value": {"id": "key-{n}", "todo": "${PLACEHOLDER}"}}\n`
/** Only the service itself writes to these. */
const SECONDARY_TOPIC = /retr[yi]|dlq|dlt|dead[._-]?letter|\.reply$/i
const ROUTES_MAX = 3

/** @throws {ApplicationError} if no file can be written */
export async function writeFirstSimulation(
  { entry, file, sample: path }: InitOptions,
  host: Host,
): Promise<FirstSimulation> {
  if (existsSync(file)) throw new ApplicationError(`${file} exists already; remove it, or name another file with --out`)
  const sample = path === undefined ? undefined : { path, lines: readSample(path) }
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
    const names = canRun ? await inputsFor(exploration, sample, topics, guesses) : []
    const inputs = Object.fromEntries(names.map((name) => [name, fromFile]))
    if (names.length > 0) findings.push(`${samplePath} goes to ${names.join(', ')}.`)
    else if (canRun) findings.push('No topic or route was found for the sample; name one in `inputs`.')
    if (sample !== undefined && names.length > 0) await exploration.runWith(inputs)
    exploration.write({ inputs, deadLetters: deadLettersOf(project, topics) })
    const { hosts } = exploration.surroundings
    if (hosts.length > 0)
      findings.push(`It calls ${hosts.join(', ')}, whose responses are empty until you change them.`)
    if (sample === undefined && names.length > 0 && !existsSync(samplePath)) {
      writeFileSync(samplePath, EMPTY_SAMPLE)
      return { findings, emptySample: samplePath }
    }
    await rehearse(await Application.open(file), host)
    return { findings }
  } catch (error) {
    if (!(error instanceof ApplicationError)) throw error
    return { findings, problem: error.message }
  }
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

/** The topics or requests that get the sample. A service that writes to a topic that it reads gets its input further upstream. */
async function inputsFor(
  exploration: Exploration,
  sample: Sample | undefined,
  topics: readonly string[],
  guesses: readonly string[],
): Promise<readonly string[]> {
  if (sample === undefined && guesses.length === 0) return topics
  const folder = mkdtempSync(join(tmpdir(), 'samsa-init-'))
  const probe = join(folder, 'probe.jsonl')
  const tryAll = async (names: readonly string[]) =>
    (await exploration.runWith(Object.fromEntries(names.map((name) => [name, probe])))).running
  try {
    writeFileSync(probe, sample?.lines[0]?.template ?? '{"value": {}}')
    const served = guesses.length === 0 ? undefined : await tryAll(guesses)
    const responses = guesses.map((name) => ({
      name,
      status: served?.feeder?.requests.find(({ route }) => route.name === name)?.status,
    }))
    const accepted = responses.filter(({ status = 500 }) => status < 400)
    const existing = responses.filter(({ status }) => status !== 404 && status !== 405)
    const routes = preferred(
      (accepted.length > 0 ? accepted : existing).map(({ name }) => name),
      sample,
    ).slice(0, ROUTES_MAX)
    const upstream = topics.filter((topic) => served?.participation.of(SERVICE).outputs.has(topic) !== true)
    if (upstream.length === 0) return routes
    if (sample === undefined) return upstream
    const named = preferred([...upstream, ...accepted.map(({ name }) => name)], sample)
    if (!named.some((name) => upstream.includes(name))) return routes
    const fed = preferred(upstream, sample)
    if (fed.length === 1) return fed
    const { outputs } = (await tryAll(fed)).participation.of(SERVICE)
    return fed.some((topic) => !outputs.has(topic)) ? fed.filter((topic) => !outputs.has(topic)) : fed
  } finally {
    exploration.write({ inputs: {} })
    rmSync(folder, { recursive: true })
  }
}

/** Those that end like the sample's name, or else those that contain it, or else all. */
function preferred(names: readonly string[], sample: Sample | undefined): readonly string[] {
  const letters = (text: string) =>
    text
      .toLowerCase()
      .replace(/\{n\}|[^a-z\d]/g, '')
      .replace(/s$/, '')
  const wanted = letters(basename(sample?.path ?? '').replace(/\.\w+$/, ''))
  const tests = [
    (name: string) => name === wanted,
    (name: string) => name.endsWith(wanted),
    (name: string) => name.includes(wanted),
  ]
  return tests.map((test) => names.filter((name) => test(letters(name)))).find(({ length }) => length > 0) ?? names
}

function deadLettersOf({ deadLetters }: Project, topics: readonly string[]): readonly string[] {
  return [
    ...new Set(deadLetters.flatMap((name) => (/^[._-]/.test(name) ? topics.map((topic) => topic + name) : name))),
  ].slice(0, 10)
}
