/** Plans a first file of services for a project in Java, Kotlin, Python or Go. It only reads files: it runs nothing, and opens no connection. */

import { dirname, resolve } from 'node:path'
import { type Compose, INACTIVE, readCompose } from '../../../project/compose.ts'
import { findPrograms, projectAround } from '../../../project/programs/find-programs.ts'
import { type FoundProgram, isSameProgram, pathFrom, SourceTree } from '../../../project/programs/found-program.ts'
import { isInside, portablePath } from '../../../project/project-files.ts'
import { CONFIG_FILE } from '../../../project/settings/config-files.ts'
import { secrets } from '../../../real/secrets/secrets.ts'
import { FileError } from '../../../record-files/file-error.ts'
import { abridged } from '../../../render/figures.ts'
import { namesDeadLetters } from '../../../verdicts/judge/telling-names.ts'
import { getOrInsert } from '../../../world/maps.ts'
import { preparationsOf } from './preparations.ts'
import { freeMonitoringPorts } from './routes.ts'
import { type Feed, feedsOf, readersOf, type Sample, schemasOf } from './sample-targets.ts'
import { SecretTable } from './secret-table.ts'
import { servicesText, WITHHELD_COMMAND } from './services-text.ts'
import { type Survey, surveyOf } from './survey.ts'
import { Wiring } from './wiring.ts'

export interface FirstServices {
  readonly text: string
  /** One sentence for each thing that was found out. */
  readonly findings: readonly string[]
  readonly preparations: readonly string[]
  /** The reasons for which a program's command is only a comment, so that the file starts nothing. */
  readonly obstacles: readonly string[]
}

const NAMES_SHOWN = 10
/** A reader of one partition would never get the inputs of another. */
const READS_ONE_PARTITION = /ConsumePartition\([^,]*, 0|\bPartition: +0|assign\(.*, ?0\)/

/** It takes the programs that begin in the file or folder `entry`. `file` is where the text will be written. @throws {FileError} */
export function firstServices(entry: string, file: string, samples: readonly Sample[]): FirstServices {
  try {
    return new Planner(resolve(entry), dirname(resolve(file)), samples).plan()
  } catch (error) {
    if (!(error instanceof FileError)) throw error
    // What the compose file leaves empty may be the cause.
    const { notes } = readCompose(projectAround(resolve(entry)))
    throw new FileError([...notes.map((note) => secrets.hide(note)), error.message].join('\n'))
  }
}

class Planner {
  readonly #tree: SourceTree
  readonly #compose: Compose
  /** The folder of the file. */
  readonly #home: string
  readonly #surveys: readonly Survey[]
  readonly #unchosen: readonly FoundProgram[]
  readonly #feeds: readonly Feed[]
  readonly #secrets: SecretTable
  readonly #taken = new Map<Survey, Wiring>()
  readonly #findings: string[] = []

  constructor(entry: string, home: string, samples: readonly Sample[]) {
    const folder = projectAround(entry)
    this.#tree = new SourceTree(folder)
    this.#compose = readCompose(folder)
    this.#home = home
    const all = findPrograms(this.#tree, this.#compose)
    this.#unchosen = all.filter(({ sources }) => folder !== entry && !isInside(sources[0]!, entry))
    this.#surveys = all.flatMap((program) => (this.#unchosen.includes(program) ? [] : this.#surveyOf(program, all)))
    if (!this.#surveys.some(({ role }) => role !== undefined))
      throw new FileError(
        "no program that uses Kafka was found; run init in the service's folder, or give its command, as in: samsa chaos --input orders --discover -- COMMAND",
      )
    this.#feeds = feedsOf(samples, this.#surveys)
    const { services, files } = this.#compose
    const ofContainers = services
      .filter(({ problem }) => problem === undefined)
      .flatMap((service) =>
        Object.entries(service.env).map(([name, value]) => ({ name, value, file: `${files[0]}#${service.name}` })),
      )
    this.#secrets = new SecretTable(home, [...this.#surveys.flatMap(({ settings }) => settings), ...ofContainers])
  }

  plan(): FirstServices {
    for (const { sample, to } of this.#feeds) this.#findings.push(sample.summary, `${sample.path} goes to ${to}.`)
    for (const { path, topics } of this.#feeds.map(({ sample }) => sample)) {
      const unfed = topics.filter((topic) => !this.#feeds.some(({ to }) => to === topic))
      if (unfed.length > 0 && unfed.length < topics.length)
        this.#findings.push(
          `The records of ${abridged(unfed, NAMES_SHOWN)} in ${path} are not fed. To choose the topics, give --sample TOPIC=FILE for each.`,
        )
    }
    this.#choosePrograms()
    const surveys = [...this.#taken.keys()]
    const services = Object.fromEntries(
      [...this.#taken].map(([survey, wiring]) => [survey.program.name, this.#serviceOf(survey, wiring)]),
    )
    const fields = { ...this.#optionsOf(surveys), secrets: Object.fromEntries(this.#secrets.references), services }
    const servers = [...this.#taken.values()]
      .flatMap((wiring) => wiring.servers)
      .filter(({ port }) => !surveys.some(({ httpPort, routes }) => routes.length > 0 && httpPort === port))
    const preparations = [
      ...preparationsOf(surveys, servers, this.#tree, this.#compose),
      ...[...this.#secrets.missing].map((name) => `Add the secret of ${name} to the file, because init copies none.`),
    ].map((line) => secrets.hide(line))
    const obstacles = [...new Set([...this.#taken.values()].flatMap((wiring) => wiring.obstacles))].map((clause) =>
      secrets.hide(`${clause}.`),
    )
    const header = [
      'A test for samsa chaos --services. The fields are the options of samsa chaos without their dashes.',
      ...obstacles,
      ...preparations,
    ]
    const findings = [...new Set([...this.#findings, ...this.#compose.notes])].map((line) => secrets.hide(line))
    return { text: servicesText(header, fields), findings, preparations, obstacles }
  }

  /** A container may choose a file of configuration whose addresses are fixed. The program's own defaults are tried then. */
  #surveyOf(program: FoundProgram, all: readonly FoundProgram[]): Survey {
    const sources = new Set(program.sources)
    const isAlone = !all.some((other) => other !== program && other.sources.some((path) => sources.has(path)))
    const survey = surveyOf(program, this.#tree, this.#compose, isAlone)
    if (program.start === undefined || new Wiring(survey).obstacles.length === 0) return survey
    const command = program.command.filter(
      (word, at, words) => !CONFIG_FILE.test(word) && !(word.startsWith('-') && CONFIG_FILE.test(words[at + 1] ?? '')),
    )
    return { ...surveyOf({ ...program, command, start: undefined }, this.#tree, this.#compose, isAlone), program }
  }

  #choosePrograms(): void {
    const leftOut = new Map<string, string[]>()
    const leave = (name: string, reason: string) => getOrInsert(leftOut, reason, () => []).push(name)
    const receivers = this.#feeds.map(({ server, to }) => (server ? [server] : readersOf(to, this.#surveys)))
    for (const survey of this.#surveys) {
      const wiring = new Wiring(survey)
      const reason = this.#reasonToLeave(survey) ?? [...new Set(wiring.obstacles)].join(', and ')
      const isNeeded = receivers.some((some) => some.includes(survey)) && this.#reasonToLeave(survey) === undefined
      if (reason === '' || isNeeded) this.#taken.set(survey, wiring)
      else leave(survey.program.name, reason)
    }
    for (const { name } of this.#unchosen) leave(name, 'you have named another program')
    const programs = [...this.#surveys.map(({ program }) => program), ...this.#unchosen]
    for (const service of this.#compose.services)
      if (service.isOwn && !programs.some(({ start }) => start?.service === service))
        leave(service.name, 'no program was found for this service of the compose file')
    const lines = [...leftOut].map(([reason, names]) => `Left out, because ${reason}: ${abridged(names, NAMES_SHOWN)}.`)
    this.#findings.push(
      `The test starts ${[...this.#taken.keys()].map(({ program }) => program.name).join(', ')}.`,
      ...lines,
    )
  }

  #reasonToLeave(survey: Survey): string | undefined {
    const { role, program, topics } = survey
    if (this.#feeds.some(({ server }) => server === survey)) return undefined
    if (role === undefined) return 'it does not use Kafka'
    if (role === 'producer') return 'it reads no topic, and no sample goes to a route of it'
    const isActive = (other: Survey) =>
      other.role === 'consumer' && other.program.start?.service?.inactiveProfiles.length === 0
    const isReplaced = ({ to }: Feed) => !topics.read.includes(to) || readersOf(to, this.#surveys).some(isActive)
    if (program.start?.service?.inactiveProfiles.length && this.#feeds.every(isReplaced)) return INACTIVE
    const first = this.#surveys.find((other) => isSameProgram(other.program, program))
    if (first !== survey) return 'it is another instance of a program, and samsa starts those itself'
    const isSideline = (name: string) =>
      namesDeadLetters({ kind: 'topic', name }) && !this.#feeds.some(({ to }) => to === name)
    if (
      program.start === undefined &&
      topics.read.length > 0 &&
      topics.read.every(isSideline) &&
      this.#surveys.some(({ topics }) => !topics.read.every(isSideline))
    )
      return 'it reads only dead letters'
    const isDeployed = (other: Survey) => other.role === 'consumer' && other.program.start?.service !== undefined
    const isNeeded = this.#feeds.some(
      ({ to }) => topics.read.includes(to) && !readersOf(to, this.#surveys).some(isDeployed),
    )
    return program.start === undefined && !isNeeded && this.#surveys.some(isDeployed)
      ? 'the compose file does not start it'
      : undefined
  }

  #serviceOf(survey: Survey, wiring: Wiring) {
    const { program, listener, httpPort } = survey
    const request = this.#feeds.filter(({ server }) => server === survey).map(({ to }) => to)
    const isCalled =
      request.length > 0 ||
      [...this.#taken.values()].some(({ servers }) => servers.some(({ port }) => port === httpPort))
    // On a free port, other programs and a second instance can run beside it.
    if (listener?.variable !== undefined && !isCalled)
      wiring.values.set(listener.variable, listener.value.replace(/\d+$/, '0'))
    for (const [variable, value] of freeMonitoringPorts(survey.settings.filter((each) => each !== listener)))
      wiring.values.set(variable, value)
    const values = [...wiring.values].map(([name, value]) => [name, this.#secrets.without(name, value)] as const)
    const command = secrets.hideInCommand(survey.command)
    if (command.join() !== survey.command.join()) this.#secrets.missing.add(`the command of ${program.name}`)
    this.#findings.push(...wiring.notes)
    return {
      [wiring.obstacles.length > 0 ? WITHHELD_COMMAND : 'command']: [
        ...command,
        ...values.filter(([name]) => name.startsWith('--')).flat(),
      ],
      cwd: program.folder !== this.#home && pathFrom(this.#home, program.folder),
      env: Object.fromEntries(values.filter(([name]) => !name.startsWith('--'))),
      port: wiring.port,
      polls: survey.role === 'relay' && wiring.servers.length > 0,
      dependency: Object.fromEntries(
        wiring.servers.map(({ name, target }) => [name, this.#secrets.without(name, target)]),
      ),
      request,
    }
  }

  #optionsOf(surveys: readonly Survey[]) {
    const feeds = this.#feeds.filter(({ server }) => server === undefined)
    const has = (pattern: RegExp) => surveys.some(({ text }) => pattern.test(text))
    const named = [...new Set(surveys.flatMap(({ topics }) => topics.all))]
    const sized = (topic: string) => (has(READS_ONE_PARTITION) ? topic : `${topic}:2`)
    // A join needs equally many partitions, and Spring parks a record in the partition from which it came.
    const isLikeInput = (name: string) =>
      namesDeadLetters({ kind: 'topic', name }) || surveys.some(({ topics }) => topics.read.includes(name))
    const read = surveys.flatMap(({ topics }) => topics.read)
    for (const { to } of feeds)
      if (!read.includes(to) && read.length > 0)
        this.#findings.push(
          `The code seems to read only ${abridged([...new Set(read)], NAMES_SHOWN)}. If it does not read ${to}, change input.`,
        )
    const schema = feeds.flatMap((feed) => this.#schemaOf(feed, surveys))
    return {
      input: feeds.map(({ to }) => sized(to)),
      sample: this.#feeds.map(({ sample }) => pathFrom(this.#home, sample.path)),
      'sample-format': this.#feeds.map(({ sample }) => sample.options.format).find(Boolean),
      'rename-ids': this.#feeds.some(({ sample }) => sample.options.renameIds),
      schema: schema.length === feeds.length && schema,
      'key-format':
        feeds.length > 0 &&
        ['long', 'int'].find((type) =>
          has(new RegExp(`key.(deserializer|serde).{0,80}\\b${type}(eger)?(Deserializer|Serde)`, 'i')),
        ),
      registry: surveys.some(({ addresses }) => addresses.some(({ kind }) => kind === 'registry')),
      discover: true,
      topic: named
        .filter((name) => !feeds.some(({ to }) => to === name))
        .map((name) => (isLikeInput(name) ? sized(name) : name)),
      settle: has(/outbox/i) && '15s',
    }
  }

  #schemaOf(feed: Feed, surveys: readonly Survey[]): readonly string[] {
    const schemas = schemasOf(feed, readersOf(feed.to, surveys), this.#tree)
    if (schemas?.length === 1) return [pathFrom(this.#home, schemas[0]!)]
    if (schemas !== undefined)
      this.#findings.push(
        `If ${feed.to} has a schema, add it as schema; ${schemas.length === 0 ? 'no file fits the sample' : `these fit the sample: ${abridged(schemas.map(portablePath), NAMES_SHOWN)}`}.`,
      )
    return []
  }
}
