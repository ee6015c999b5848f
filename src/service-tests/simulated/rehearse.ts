/**
 * Runs an application once without faults, before its campaign. That shows which steps it takes and for how long, so that
 * faults can be placed on them. It also finds the mistakes that would make every run meaningless.
 */

import { reasonOfFailedStart } from '../../render/problems.ts'
import { CAN_BE_SIMULATED } from '../../sim/facts/violation.ts'
import type { Host } from '../../sim/loop/host.ts'
import { parsePlan } from '../../sim/parse/parse.ts'
import { NO_EFFECT_ADVICE } from '../judge/comparison/expectation.ts'
import { isCertain } from '../judge/needs/next-need.ts'
import type { Application, ApplicationRun } from './application.ts'
import { ApplicationError, NotTested, UnmetNeed } from './application-error.ts'
import { checkHealthy } from './compare/healthy-runs.ts'
import { runLengths } from './compare/late-effects.ts'
import { type SearchOptions, searchOf } from './compare/site-search.ts'
import { definedProfile, REHEARSAL_QUIET_MS } from './defined-profile.ts'
import { type NextStep, nextStepOf } from './evidence/next-step.ts'
import { INSERT } from './inputs/rows.ts'
import { FEEDER } from './inputs/samples.ts'
import { idleMistakes, type Mistake, START_IT } from './limits/idle-mistakes.ts'
import type { Participation } from './limits/participation.ts'
import { generateApplicationPlan, rehearsalPlan } from './plans/application-plan.ts'
import type { ApplicationProfile } from './plans/profile.ts'
import { NEVER_STARTS } from './run/failed-starts.ts'
import { withOrigins } from './sandbox/call-origins.ts'
import { slowTimersOf } from './sandbox/time/timers.ts'
import { describeExit } from './story/process-journal.ts'
import { outputBefore } from './story/process-story.ts'

/** In later runs it counts as idle this long after its longest pause. Consumers wait up to 5 s for a fetch by default. */
const QUIET_MARGIN_MS = 6000
/** For how long faults are drawn if it never stops working. */
const ENDLESS_BUSY_MS = 20_000
/** More different steps than this are a sign of names that contain data. */
const STEPS_MAX = 100
const ERRORS_MAX = 4
/** An idle process gets this many runs with faults to show that it waits for one. */
const WAKING_SEEDS = 8

/** @throws {ApplicationError} */
export async function rehearse(
  application: Application,
  host: Host,
  { only, lastSeed, ...accepted }: SearchOptions = {},
): Promise<ApplicationProfile> {
  const { file } = application
  const simulation = await application.definition()
  const defined = definedProfile(simulation, file)
  const plan = rehearsalPlan(defined)
  const parsed = parsePlan(plan)
  if ('problem' in parsed) throw new ApplicationError(`${file}: the cluster is invalid: ${parsed.problem}`)
  const run = await application.run(plan, host, { isRehearsal: true })
  const { versions } = application.databases
  const profile = observedProfile(
    Object.keys(versions).length === 0 ? defined : { ...defined, databases: versions },
    run,
  )
  const mistake = mistakeIn(run, application) ?? (await idleMistakeIn(run, profile, application, host))
  const recorded = () => application.run(plan, host, { isRehearsal: true, record: true })
  const nextStep = async (run: ApplicationRun) => {
    const step = simulation.compare ? await nextStepOf(application, run) : undefined
    // Only a costly run knows the lines of code to change.
    if (step?.need.kind !== 'code') return step
    return await nextStepOf(application, await withOrigins((path) => application.code.files.isOwn(path), recorded))
  }
  if (mistake === undefined) {
    return await withSearch({ ...profile, ...accepted }, run, { application, host, only, lastSeed }).catch(
      async (error: unknown) => {
        if (!(error instanceof ApplicationError)) throw error
        const failed = await recorded()
        const next = error instanceof NotTested ? await nextStep(failed) : undefined
        const message =
          next !== undefined && isCertain(next.need) ? error.message.replace(NO_EFFECT_ADVICE, '') : error.message
        throw refusalOf([message, ...errorsIn(failed), ...(next === undefined ? [] : [next.evidence])], next)
      },
    )
  }
  const { message, process } = withItsCause(mistake, run.running.participation)
  const failed = mistake.isOfStuckRun || process !== undefined ? await recorded() : undefined
  const log = process === undefined ? [] : logOf(process, failed!)
  const step = failed && (await nextStep(failed))
  // The message has the error of a failed start already.
  const evidence = step === undefined || step.need.kind === 'package' ? [] : [step.evidence]
  const topics = run.running.participation.describeMissingTopics().map((clause) => `${clause}.`)
  const warnings = run.warnings.lines.filter((line) => !line.includes(message))
  const heading = simulation.compare ? new NotTested(message).message : message
  throw refusalOf([heading, ...log, ...topics, ...warnings, ...evidence], step)
}

function refusalOf(lines: readonly string[], step: NextStep | undefined): ApplicationError {
  const problem = lines.join('\n')
  return step === undefined ? new ApplicationError(problem) : new UnmetNeed(problem, step.need, step.advice)
}

/** Adds the cells, if the simulation has `compare`. */
async function withSearch(
  profile: ApplicationProfile,
  { running: { comparison, feeder, activity, instances } }: ApplicationRun,
  { application, host, ...needed }: SearchOptions & { readonly application: Application; readonly host: Host },
): Promise<ApplicationProfile> {
  if (comparison === undefined) return profile
  checkHealthy(comparison.observed)
  const isDeclared = (topic: string) => profile.topics.some(({ name }) => name === topic)
  // A group that never commits has no offsets after any deployment. A user's own input may come before it has joined, though.
  const hasOffsets = (group: string) => feeder === undefined || activity.hasCommitted(group)
  const groups = [...comparison.consumers.groups]
    .filter(([group]) => hasOffsets(group))
    .map(([group, topics]) => [group, [...topics].filter(isDeclared).sort()] as const)
  const early = { ...profile, groups: Object.fromEntries(groups.filter(([, topics]) => topics.length > 0)) }
  const { inputs = {} } = await application.definition()
  const fedTables = Object.keys(inputs).flatMap((name) => (name.startsWith(INSERT) ? name.slice(INSERT.length) : []))
  const timers = [...instances.values()].flatMap(({ incarnation, process }) =>
    incarnation?.isAlive && process !== FEEDER ? slowTimersOf(incarnation) : [],
  )
  const lengths = await runLengths({ ...early, ...(fedTables.length > 0 && { fedTables }) }, timers, application, host)
  const learned = await application.learned(lengths.profile, host)
  return { ...lengths.profile, search: await searchOf(learned, lengths, application.unjudged(host), needed) }
}

function observedProfile(defined: ApplicationProfile, { result, running }: ApplicationRun): ApplicationProfile {
  const { lastUs, longestGapUs, sessionMs } = running.activity
  const busyMs = Math.max(0, result.reached.atMs - Math.floor((result.virtualUs - lastUs) / 1000))
  const hasStopped = [...running.instances.values()].every(({ incarnation }) => incarnation?.isAlive !== true)
  const isEndless =
    result.violations.length === 0 && !hasStopped && result.virtualUs - lastUs < REHEARSAL_QUIET_MS * 1000
  const share = isEndless ? Math.min(1, ENDLESS_BUSY_MS / busyMs) : 1
  return {
    ...defined,
    busyMs: isEndless ? ENDLESS_BUSY_MS : busyMs,
    quietMs: isEndless ? 0 : Math.ceil(longestGapUs / 1000) + QUIET_MARGIN_MS,
    sessionMs,
    withThreads: running.participation.parts.flatMap(({ name, hasThreads }) => (hasThreads ? name : [])),
    steps: [...running.steps.values()].map((step) => ({ ...step, count: Math.ceil(step.count * share) })),
  }
}

function mistakeIn({ result, running }: ApplicationRun, { code, file }: Application): Mistake | undefined {
  const [violation] = result.violations
  const { mistake } = running.listeners
  // That nobody listens is often the result of a failed start, which says more.
  if (violation?.invariant === CAN_BE_SIMULATED && ![mistake?.message, NEVER_STARTS].includes(violation.message))
    return { message: violation.message }
  const workers = new Set([...running.steps.values()].map(({ process }) => process))
  const { failing } = running
  for (const { name, process, exits } of failing === undefined ? running.instances.values() : [failing]) {
    const exit = exits.at(-1)
    if (exit === undefined || exit.code === 0 || workers.has(process)) continue
    return {
      process,
      isOfStuckRun: true,
      message: `${name} fails before it has done anything, although no fault was injected: it ${describeExit(exit, code)}`,
    }
  }
  if (mistake !== undefined) return mistake
  const [topic] = running.records.unknownTopics
  if (topic !== undefined && violation?.kind !== 'safety') {
    return {
      message: `${file}: a check reads the topic ${topic}, which does not exist; correct its name, or add it to cluster.topics`,
    }
  }
  const [unread] = running.unreadChecks
  if (unread !== undefined && violation?.kind !== 'safety') {
    return { message: `${file}: ${unread}; correct the query, or create what it needs in \`schema\` or \`migrate\`` }
  }
  if ([...running.steps.values()].filter(({ access }) => access === undefined).length > STEPS_MAX) {
    return {
      message: `${file}: effects have more than ${STEPS_MAX} names; name what an effect does, such as 'charge', and leave ids out`,
    }
  }
  if (running.steps.size > 0 || violation !== undefined) return undefined
  const idle = running.participation.idle[0]
  const message = `${file}: no process has sent a record, committed an offset or called an effect, so the checks would pass without testing anything`
  const advice = idle?.isConsumer === false ? `as for ${idle.name}, ${START_IT}` : 'add a process that sends the input'
  return { process: idle?.name, isOfStuckRun: true, message: `${message}; ${advice}` }
}

/** A failing check says more than an idle process does, so it is left to the campaign. */
async function idleMistakeIn(
  { result, running }: ApplicationRun,
  profile: ApplicationProfile,
  application: Application,
  host: Host,
): Promise<Mistake | undefined> {
  if (result.violations.length > 0) return undefined
  const alive = [...running.instances.values()].filter(({ incarnation }) => incarnation?.isAlive)
  let mistakes = idleMistakes(running.participation, profile, new Set(alive.map(({ process }) => process)))
  for (let seed = 1; seed <= WAKING_SEEDS && mistakes.length > 0; seed++) {
    const { participation } = (
      await application.run(generateApplicationPlan(seed, profile, null), host, { isJudged: false })
    ).running
    mistakes = mistakes.filter(({ process }) => {
      const { sources, isCalled, hasActed } = participation.of(process!)
      const rehearsed = running.participation.of(process!)
      const hasInput = isCalled || sources.size > rehearsed.sources.size
      return !hasInput && (!hasActed || rehearsed.isConsumer || rehearsed.hasActed)
    })
  }
  return mistakes[0]
}

/** A request that the brokers do not support explains why nothing works, so any other advice would mislead. */
function withItsCause(mistake: Mistake, { parts }: Participation): Mistake {
  const refused = parts.find(({ unsupported }) => unsupported !== undefined)
  if (refused === undefined || mistake.isOfStuckRun !== true) return mistake
  return { process: refused.name, message: refused.unsupported! }
}

/** What a process has logged before its last exit, or so far if it has not exited. */
function logOf(process: string, { result: { timeline }, running }: ApplicationRun): readonly string[] {
  const own = timeline.filter(({ who }) => running.instances.get(who)?.process === process)
  const exit = own.findLast(({ exitCode = 0 }) => exitCode !== 0) ?? own.findLast(({ type }) => type === 'Exit')
  const output = exit === undefined ? own.filter(({ type }) => type === 'Log') : outputBefore(exit, own)
  // Its instances log the same lines.
  const distinct = [...new Map(output.map((entry) => [[entry.what, entry.details].join(), entry])).values()]
  return reasonOfFailedStart(distinct).flatMap(({ what, details = [] }) => [
    `  ${process} ${what}`,
    ...details.map((line) => `    ${line}`),
  ])
}

/** The first errors that the processes have logged or received, which often say why the input has no effect. */
export function errorsIn({ result: { timeline }, running }: ApplicationRun): readonly string[] {
  const own = timeline.filter(({ who }) => running.instances.has(who))
  const errors = own.filter(
    ({ what }) =>
      /error|fail|invalid|exception|responds with [45]/i.test(what) && !/coordinator|leadership/i.test(what),
  )
  const distinct = Map.groupBy(errors, ({ what }) => what.replace(/\d+/g, ''))
  return [...distinct.values()].slice(0, ERRORS_MAX).map(([entry]) => `  ${entry!.who} ${entry!.what.slice(0, 400)}`)
}
