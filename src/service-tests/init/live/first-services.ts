/** Plans a first file of services for a project in Java, Kotlin, Python or Go. It only reads files: it runs nothing, and opens no connection. */

import { dirname, resolve } from 'node:path'
import { type Compose, INACTIVE, readCompose } from '../../../project/compose.ts'
import { isInside, portablePath } from '../../../project/project-files.ts'
import { CONFIG_FILE } from '../../../project/settings/config-files.ts'
import type { Variables } from '../../../project/variables.ts'
import { secrets } from '../../../real/secrets/secrets.ts'
import { FileError } from '../../../record-files/file-error.ts'
import { abridged } from '../../../render/figures.ts'
import { namesDeadLetters } from '../../judge/comparison/telling-names.ts'
import { findPrograms, projectAround } from '../../programs/find-programs.ts'
import { essenceOf, type FoundProgram, pathFrom, SourceTree } from '../../programs/found-program.ts'
import { namesJob } from '../../programs/jobs.ts'
import { ReachedCode } from '../../programs/reached-code.ts'
import { unsetIn } from '../../programs/settings/read-variables.ts'
import { idempotencyKeyAdvice } from '../given-sample.ts'
import { offeredSetup, preparationsOf } from './preparations.ts'
import { freeMonitoringPorts } from './routes.ts'
import { type Feed, feedsOf, readersOf, type Sample, schemasOf, withNamedReader } from './sample-targets.ts'
import { SecretTable } from './secret-table.ts'
import { OFFERED_SETUP, type SwitchedOff, servicesText, WITHHELD_COMMAND } from './services-text.ts'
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
/** For this many programs that are switched off, the file also has the fields. */
const SWITCHED_OFF_MAX = 16
/** A reader of one partition would never get the inputs of another. */
const READS_ONE_PARTITION = /ConsumePartition\([^,]*, 0|\bPartition: +0|assign\(.*, ?0\)/
/** A value with a placeholder for one of samsa's own servers. */
const OWN_ADDRESS = /\{(bootstrap|registry)(\.host|\.port)?\}/
const EXACTLY_ONCE = /processing.guarantee.{0,80}exactly.once/i

/**
 * It takes the programs that begin in the file or folder `entry`. `file` is where the text will be written. `env` wins over the project's
 * variables, and its addresses are redirected like theirs.
 *
 * @throws {FileError}
 */
export function firstServices(
  entry: string,
  file: string,
  samples: readonly Sample[],
  env: Variables = {},
): FirstServices {
  try {
    return new Planner(resolve(entry), dirname(resolve(file)), samples, env).plan()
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
  readonly #env: Variables
  readonly #surveys: readonly Survey[]
  readonly #unchosen: readonly FoundProgram[]
  readonly #feeds: readonly Feed[]
  readonly #secrets: SecretTable
  readonly #taken = new Map<Survey, Wiring>()
  readonly #wirings = new Map<Survey, Wiring>()
  readonly #leftOut: { readonly name: string; readonly reason: string; readonly survey?: Survey }[] = []
  readonly #findings: string[] = []

  constructor(entry: string, home: string, samples: readonly Sample[], env: Variables) {
    this.#env = env
    const folder = projectAround(entry)
    this.#tree = new SourceTree(folder)
    this.#compose = readCompose(folder)
    this.#home = home
    const all = findPrograms(this.#tree, this.#compose)
    this.#unchosen = all.filter(({ sources }) => folder !== entry && !isInside(sources[0]!, entry))
    const unchosen = new Set(this.#unchosen)
    const chosen = all.filter((program) => !unchosen.has(program))
    const code = folder !== entry && chosen.length === 1 ? undefined : new ReachedCode(this.#tree)
    const surveys = withoutParts(chosen.map((program) => this.#surveyOf(program, code?.of(program))))
    this.#surveys = withNamedReader(surveys, samples)
    if (!this.#surveys.some(({ role }) => role !== undefined))
      throw new FileError(
        "no program that uses Kafka was found; run init in the service's folder, or give its command, as in: samsa chaos --input orders --discover -- COMMAND",
      )
    this.#feeds = feedsOf(samples, this.#surveys)
    const { services, files } = this.#compose
    const ofContainers = services.flatMap((service) =>
      Object.entries(service.env).map(([name, value]) => ({ name, value, file: `${files[0]}#${service.name}` })),
    )
    this.#secrets = new SecretTable(home, [
      ...this.#surveys.flatMap(({ settings, alternatives }) => [...settings, ...alternatives]),
      ...ofContainers,
    ])
  }

  plan(): FirstServices {
    for (const { sample, to } of this.#feeds) this.#findings.push(sample.summary, `${sample.path} goes to ${to}.`)
    for (const { sample, server } of this.#feeds) {
      const advice = server && idempotencyKeyAdvice(sample.path, sample.lines[0]!.template, server.text)
      if (advice !== undefined) this.#findings.push(advice)
    }
    for (const { path, topics } of this.#feeds.map(({ sample }) => sample)) {
      const unfed = topics.filter((topic) => !this.#feeds.some(({ to }) => to === topic))
      if (unfed.length > 0 && unfed.length < topics.length)
        this.#findings.push(
          `The records of ${abridged(unfed, NAMES_SHOWN)} in ${path} are not fed. To choose the topics, give --sample TOPIC=FILE for each.`,
        )
    }
    this.#choosePrograms()
    const surveys = [...this.#taken.keys()]
    const services = Object.fromEntries(surveys.map((survey) => [survey.program.name, this.#serviceOf(survey)]))
    for (const { notes } of this.#taken.values()) this.#findings.push(...notes)
    for (const { program } of surveys) this.#findings.push(...(program.image?.notes ?? []).map((note) => `${note}.`))
    const missing = [...this.#secrets.missing]
    const others = this.#switchedOff()
    const servers = [...this.#taken.values()]
      .flatMap((wiring) => wiring.servers)
      .filter(({ port }) => !surveys.some(({ httpPort, routes }) => routes.length > 0 && httpPort === port))
    const fields = {
      ...this.#optionsOf(surveys),
      [OFFERED_SETUP]: offeredSetup(this.#tree, servers, this.#home),
      secrets: Object.fromEntries(this.#secrets.references),
      services,
    }
    const unset = [...this.#taken].flatMap(([{ incomplete }, { values }]) =>
      unsetIn(incomplete, (name) => values.has(name)),
    )
    const preparations = [
      ...preparationsOf(surveys, servers, this.#compose),
      ...new Set(unset.map(({ name, file }) => `Add ${name} to env, because ${file} refers to it without a default.`)),
      ...missing.map((name) => `Add the secret of ${name} to the file, because init copies none.`),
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
    return { text: servicesText(header, fields, others), findings, preparations, obstacles }
  }

  /** A container may choose a file of configuration whose addresses are fixed. The program's own defaults are tried then. */
  #surveyOf(program: FoundProgram, reached: readonly string[] | undefined): Survey {
    const env = Object.fromEntries(Object.entries(this.#env).filter(([, value]) => !OWN_ADDRESS.test(value)))
    const surroundings = { tree: this.#tree, compose: this.#compose, env }
    const survey = surveyOf(program, surroundings, reached)
    const [obstacle] = this.#wiringOf(survey).obstacles
    const isContained = program.start !== undefined || program.image !== undefined
    if (!isContained || program.bindsVariables || program.jobSign || obstacle === undefined) return survey
    const command = program.command.filter(
      (word, at, words) => !CONFIG_FILE.test(word) && !(word.startsWith('-') && CONFIG_FILE.test(words[at + 1] ?? '')),
    )
    const plain = {
      ...surveyOf({ ...program, command, start: undefined, image: undefined }, surroundings, reached),
      program,
    }
    const { obstacles, notes } = this.#wiringOf(plain)
    notes.push(`${program.name} runs without the variables and the files of its container, because ${obstacle}.`)
    return obstacles.length === 0 ? plain : survey
  }

  #wiringOf(survey: Survey): Wiring {
    return this.#wirings.getOrInsertComputed(survey, () => new Wiring(survey))
  }

  /** A program that a sample needs is taken even if it must not start. Its command is then withheld. */
  #choosePrograms(): void {
    const receivers = new Set(this.#feeds.flatMap(({ server, to }) => server ?? readersOf(to, this.#surveys)))
    const instances = Map.groupBy(this.#surveys, ({ program }) => essenceOf(program))
    const deployed = this.#surveys.filter(isDeployed)
    for (const survey of this.#surveys) {
      const { program, doubt } = survey
      const wiring = this.#wiringOf(survey)
      const isFirst = instances.get(essenceOf(program))!.find(({ role }) => role === survey.role) === survey
      const reason = isFirst
        ? this.#reasonToLeave(survey, deployed)
        : 'it is another instance of a program, and samsa starts those itself'
      const isNeeded = receivers.has(survey) && (reason === undefined || reason === doubt)
      if (isNeeded && reason !== undefined) wiring.obstacles.push(`${program.name} may not be the consumer: ${reason}`)
      const why = reason ?? [...new Set(wiring.obstacles)].join(', and ')
      if (why === '' || isNeeded) this.#taken.set(survey, wiring)
      else this.#leftOut.push({ name: program.name, reason: why, ...(isFirst && survey.role && { survey }) })
    }
    for (const { name } of this.#unchosen) this.#leftOut.push({ name, reason: 'you have named another program' })
    const programs = [...this.#surveys.map(({ program }) => program), ...this.#unchosen]
    const started = new Set(programs.map(({ start }) => start?.service))
    for (const { name } of this.#compose.services.filter((each) => each.isOwn && !started.has(each))) {
      const reason = namesJob(name)
        ? 'its name sounds like a job'
        : 'no program was found for this service of the compose file'
      this.#leftOut.push({ name, reason })
    }
    const lines = [...Map.groupBy(this.#leftOut, ({ reason }) => reason)].map(
      ([reason, all]) =>
        `Left out, because ${reason}: ${abridged(
          all.map(({ name }) => name),
          NAMES_SHOWN,
        )}.`,
    )
    this.#findings.push(
      `The test starts ${[...this.#taken.keys()].map(({ program }) => program.name).join(', ')}.`,
      ...lines,
    )
  }

  #switchedOff(): readonly SwitchedOff[] {
    const detailed = new Set(this.#leftOut.flatMap(({ survey }) => survey ?? []).slice(0, SWITCHED_OFF_MAX))
    return this.#leftOut.map(({ name, reason, survey }) => {
      const obstacles =
        survey === undefined ? [] : this.#wiringOf(survey).obstacles.filter((each) => !reason.includes(each))
      return {
        name,
        reason: secrets.hide([reason, ...new Set(obstacles)].join(', and ')),
        service: survey !== undefined && detailed.has(survey) ? this.#serviceOf(survey) : undefined,
      }
    })
  }

  #reasonToLeave(survey: Survey, deployed: readonly Survey[]): string | undefined {
    const { role, doubt, program, topics } = survey
    if (this.#feeds.some(({ server }) => server === survey)) return undefined
    if (role === undefined) return 'it does not use Kafka'
    if (role === 'producer') return doubt ?? 'it reads no topic, and no sample goes to a route of it'
    const isActive = (other: Survey) =>
      other.role === 'consumer' && other.program.start?.service?.inactiveProfiles.length === 0
    const isReplaced = ({ to }: Feed) => !topics.read.includes(to) || readersOf(to, this.#surveys).some(isActive)
    if (program.start?.service?.inactiveProfiles.length && this.#feeds.every(isReplaced)) return INACTIVE
    const isSideline = (name: string) =>
      namesDeadLetters({ kind: 'topic', name }) && !this.#feeds.some(({ to }) => to === name)
    if (
      program.start === undefined &&
      topics.read.length > 0 &&
      topics.read.every(isSideline) &&
      this.#surveys.some(({ topics }) => !topics.read.every(isSideline))
    )
      return 'it reads only dead letters'
    const isNeeded = this.#feeds.some(
      ({ to }) => topics.read.includes(to) && !readersOf(to, this.#surveys).some(isDeployed),
    )
    return program.start === undefined && !isNeeded && deployed.length > 0
      ? `the ${deployed[0]!.program.start!.service === undefined ? 'Procfile' : 'compose file'} does not start it`
      : undefined
  }

  #serviceOf(survey: Survey) {
    const wiring = this.#wiringOf(survey)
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
    // The wiring has redirected the addresses among the user's variables.
    const redirected = survey.addresses.flatMap(({ setting, portSetting }) => [setting.variable, portSetting?.variable])
    for (const [variable, value] of Object.entries(this.#env))
      if (OWN_ADDRESS.test(value) || !redirected.includes(variable)) wiring.values.set(variable, value)
    const values = [...wiring.values].map(([name, value]) => [name, this.#secrets.without(name, value)] as const)
    const command = secrets.hideInCommand(survey.command)
    if (command.join() !== survey.command.join()) this.#secrets.missing.add(`the command of ${program.name}`)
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
    const exact = surveys.filter(({ text }) => EXACTLY_ONCE.test(text))
    if (exact.length > 0 && exact.length < surveys.length)
      this.#findings.push(
        `${exact[0]!.program.name} is set to exactly-once. To test that, run it without the others, and add expect: exactly-once.`,
      )
    const schema = feeds.flatMap((feed) => this.#schemaOf(feed, surveys))
    return {
      input: feeds.map(({ to }) => sized(to)),
      sample: this.#feeds.map(({ sample }) => pathFrom(this.#home, sample.path)),
      'sample-format': this.#feeds.map(({ sample }) => sample.options.format).find(Boolean),
      'rename-ids': this.#feeds.some(({ sample }) => sample.options.renameIds),
      schema: schema.length === feeds.length && schema,
      registry: surveys.some(({ addresses }) =>
        addresses.some(
          ({ kind, setting }) => kind === 'registry' && (!setting.isAlternative || setting.variable !== undefined),
        ),
      ),
      discover: true,
      expect: exact.length === surveys.length && 'exactly-once',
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

/** Whether a compose file or a Procfile starts it as a consumer. Unlike a Dockerfile, these list all programs. */
function isDeployed({ role, program: { start } }: Survey): boolean {
  return role === 'consumer' && start !== undefined && (start.service !== undefined || start.dockerfile === undefined)
}

/** A script that others import is a program only if it is a consumer or a server, and none of those that import it is. */
function withoutParts(surveys: readonly Survey[]): readonly Survey[] {
  const lasts = ({ role, routes }: Survey) => role === 'consumer' || role === 'relay' || routes.length > 0
  const parts = new Set(surveys.filter(lasts).flatMap(({ program }) => program.sources.slice(1)))
  return surveys.filter((each) => !each.program.isImported || (lasts(each) && !parts.has(each.program.sources[0]!)))
}
