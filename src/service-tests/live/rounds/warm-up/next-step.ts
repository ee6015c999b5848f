/** Adds to a failed warm-up the next thing that the user must change, with its evidence and its line in the file of services. */

import { resolve } from 'node:path'
import { exampleOf } from '../../../../project/env-files/env-file.ts'
import { ProjectError } from '../../../../project/project-error.ts'
import { portablePath, readText } from '../../../../project/project-files.ts'
import { descendantsOf } from '../../../../real/processes/descendants.ts'
import { listeningPorts } from '../../../../real/processes/proc-files.ts'
import { abridged } from '../../../../render/figures.ts'
import { unlessThrown } from '../../../../world/caught.ts'
import { isCertain as isCertainNeed, lacksData, type Need, nextNeed } from '../../../judge/needs/next-need.ts'
import type { Symptoms } from '../../../judge/needs/symptoms.ts'
import { placeInSources, readVariables } from '../../../programs/settings/read-variables.ts'
import { clientVariables } from '../../processes/command.ts'
import type { Program } from '../program.ts'
import type { Service } from '../service.ts'
import { Finding, type ServiceTest } from '../service-test.ts'
import { SetupFailure } from '../setup/setup.ts'
import { GUESSES } from './not-tested.ts'

/** Returns the error, to be thrown again. */
export function withNextStep(service: Service, error: unknown): unknown {
  if (!(error instanceof Finding) || error.verdict !== 'not-tested' || error instanceof SetupFailure) return error
  const { lines, isCertain } = nextStepOf(service)
  const own = error.details.map((line) =>
    isCertain ? GUESSES.reduce((rest, guess) => rest.replace(guess, ''), line).trim() : line,
  )
  error.details = [...own.filter((line) => line !== ''), ...lines]
  return error
}

/** A clause for an obstacle that a relay has met, and that more waiting will hardly remove. */
export function obstacleIn({ test, programs, ledger }: Service): string | undefined {
  // Among several programs, one may be the dependency of another, and still be starting.
  const relays = programs.length === 1 || ledger.inputs.length > 0 ? programs.flatMap((each) => each.relays) : []
  const unreachable = relays.find(({ failure, hasReachedServer }) => failure !== undefined && !hasReachedServer)
  if (unreachable !== undefined) return `the dependency ${unreachable.dependency.name} cannot be reached`
  const unserved = programs.map((each) => unservedOf(each, test)).find(Boolean)
  if (unserved !== undefined) return `the brokers refuse the service's ${unserved} requests`
  const failure = programs.flatMap(failuresOf).find(({ text }) => ledger.inputs.length > 0 && lacksData(text))
  return failure && `${failure.site} fails every time, even without faults`
}

/** There are no lines if nothing is known. */
export function nextStepOf({ test, programs, ledger }: Service): {
  readonly lines: readonly string[]
  readonly isCertain: boolean
} {
  const at = (...path: readonly string[]) => (test.placeOf === undefined ? '' : ` in ${test.placeOf(...path)}`)
  const of = ({ settings }: Program, ...path: readonly string[]) => at('services', settings.name ?? '', ...path)
  const certain = (todo: string) => ({ lines: [`Next: ${todo}.`], isCertain: true })
  for (const program of programs) {
    const { name } = program.relays.find(({ failure }) => failure !== undefined)?.dependency ?? {}
    if (name !== undefined)
      return certain(`start the server of ${name}, or correct its address${of(program, 'dependency', name)}`)
    if (program.activity.lifeOf(1).isUnstarted)
      return certain(`build ${program.label}, or correct its command${of(program, 'command')}`)
    if (unservedOf(program, test) !== undefined)
      return certain(`upgrade the Kafka client of ${program.label}, or set a newer version of Kafka in its settings`)
  }
  const need = nextNeed(programs.filter(({ activity }) => activity.hasRun).map((each) => symptomsOf(each, test)))
  const isCertain = need !== undefined && isCertainNeed(need)
  for (const program of isCertain ? [] : programs) {
    const ports = otherPortsOf(program)
    if (ports.length === 0) continue
    const todo = `write ${ports.length === 1 ? 'that port' : 'one of those ports'} in ${test.placeOf ? 'request' : '--request'}`
    const evidence = `The port of the route is closed, but ${program.label} listens on ${ports.join(', ')}.`
    return { lines: [evidence, `Next: ${todo}${of(program, 'request')}.`], isCertain: true }
  }
  const read = [...new Set(programs.flatMap(({ activity }) => activity.topicsOf('Fetch')))]
  const unread = test.inputs.find((topic) => !read.includes(topic))
  if (
    !isCertain &&
    unread !== undefined &&
    read.length > 0 &&
    programs.every(({ activity }) => activity.exits.length === 0)
  )
    return certain(`no service reads ${unread}, so name one of ${abridged(read, 6)} as the input${at('input')}`)
  if (!isCertain && programs.some(({ activity }) => activity.complaints.ofInput !== undefined))
    return {
      lines: test.placeOf === undefined ? [] : [`Next: change the sample or its encoding${at('sample')}.`],
      isCertain,
    }
  if (need === undefined) return { lines: [], isCertain }
  const hasRenamedIds = ledger.inputs.some(({ ids }) => ids !== undefined)
  const [name = '', value = 'VALUE'] = need.variables?.[0] ?? []
  const { program } = need.of
  const example = need.path === undefined ? undefined : exampleOf(resolve(program.settings.cwd, need.path))
  const remedies: Partial<Record<Need['kind'], string>> = {
    package: of(program, 'command'),
    variable:
      test.placeOf === undefined ? `, as in: env ${name}=${value} COMMAND` : ` under env${of(program, 'env', name)}`,
    file: example === undefined ? '' : `, as a copy of ${portablePath(example)}`,
    code: '',
    key: `. If the sample has it, add its field to rename-ids${at('rename-ids')}. If the service makes it, it collides with the rows of an earlier start, which is a bug; to test the rest, empty the database before each test`,
    table: offeredSetupClause(test) ?? setupClause(test),
    row: `${setupClause(test)}${hasRenamedIds ? '. If samsa renames their ids, list only the others in rename-ids' : ''}`,
  }
  const kind = need.variables !== undefined ? 'variable' : need.kind === 'lookup' ? 'row' : need.kind
  const ofSample = ledger.inputs.length > 0 ? `, and its sample is named${at('sample')}` : ''
  const remedy =
    remedies[kind] ?? (test.placeOf === undefined ? '' : `. Its settings are${of(program, 'env')}${ofSample}`)
  return { lines: [need.evidence, `Next: ${need.todo}${remedy}.`], isCertain }
}

/** A test of routes alone waits for no commit, so it can go on. */
function unservedOf({ activity }: Program, { inputs }: ServiceTest): string | undefined {
  return inputs.length > 0 ? activity.refusals.unserved : undefined
}

/** Those on which it listens, if no route has one of them. Only Linux tells. */
function otherPortsOf({ settings: { routes }, processes, activity }: Program): readonly number[] {
  if (process.platform !== 'linux' || routes.length === 0 || activity.exits.length > 0) return []
  const ports = listeningPorts(processes.running.flatMap(({ pid }) => [pid, ...descendantsOf(pid).keys()]))
  return routes.some(({ url }) => ports.includes(Number(new URL(url).port))) ? [] : ports
}

/** `samsa init` writes the project's SQL files as a comment. */
function offeredSetupClause({ placeOf, setup = [] }: ServiceTest): string | undefined {
  if (placeOf === undefined || setup.length > 0) return undefined
  const at = readText(placeOf())
    .split('\n')
    .findIndex((line) => line.startsWith('# setup:'))
  return at < 0 ? undefined : `: remove the # before setup in ${placeOf()}, line ${at + 1}`
}

function setupClause({ placeOf, setup = [] }: ServiceTest): string {
  const file = setup.findLast((step) => 'path' in step)
  if (file !== undefined) return ` in ${file.path}, or in a further step of the setup`
  return placeOf === undefined
    ? ' with --setup FILE.sql, or --setup COMMAND'
    : ` with a .sql file or a command, as in "setup: [tables.sql]" ${setup.length > 0 ? `in ${placeOf('setup')}` : `at the top of ${placeOf()}`}`
}

function failuresOf({ relays }: Program): Symptoms['failures'] {
  return relays
    .flatMap(({ tallies }) => tallies)
    .filter(({ attempts, failures }) => failures.reduce((sum, { count }) => sum + count, 0) >= attempts)
    .flatMap(({ site, failures }) => failures.map((failure) => ({ ...failure, site })))
}

function symptomsOf(program: Program, { inputs, programs }: ServiceTest): Symptoms & { readonly program: Program } {
  const { label, activity, settings, relays } = program
  const hasFetched = activity.topicsOf('Fetch').length > 0
  const timeout = () =>
    inProject(program, (name) => placeInSources(settings.cwd, name, /^[^#\n]*\bconsumer_timeout_ms['"]? ?[=:]/m))
  return {
    program,
    label,
    lines: activity.complaints.lines,
    lastError: activity.complaints.lastError,
    hasExited: activity.exits.length > 0,
    cleanEnd: hasFetched && activity.exits[0]?.isClean ? { timeout: timeout() } : undefined,
    // Among several programs, one that has not fetched need not be a consumer.
    inputs: programs.length === 1 ? inputs : program.awaitedTopics,
    hasGroup: activity.hasGroup,
    hasFetched,
    hasProduced: activity.topicsOf('Produce').length > 0,
    env: { ...process.env, ...clientVariables('set'), ...settings.env, ...assignedIn(settings.command) },
    reads:
      inProject(program, (name) => readVariables(settings.cwd, name, { ...clientVariables(''), ...settings.env })) ??
      [],
    failures: failuresOf(program),
    emptyLookups: relays.flatMap(({ emptyLookups }) => emptyLookups),
  }
}

/** As in `env KAFKA_ENABLED=false python3 billing.py`. */
function assignedIn(command: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(command.flatMap((word) => (/^\w+=/.test(word) ? [word.split(/=(.*)/s, 2)] : [])))
}

/** Only a file of services says that a folder is the service's own. Any other may be too large to read. */
function inProject<T>({ settings: { name } }: Program, read: (name: string) => T): T | undefined {
  return unlessThrown(ProjectError, () => (name === undefined ? undefined : read(name)))
}
