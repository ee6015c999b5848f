/** A user's application, loaded into this thread, and ready to run plans. */

import { realpathSync, statSync } from 'node:fs'
import { url as inspectorUrl } from 'node:inspector'
import { resolve } from 'node:path'
import { learnEnvFiles } from '../../real/secrets/env-files.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import type { Host } from '../../sim/loop/host.ts'
import { canonicalPlan } from '../../sim/plan/canonical.ts'
import { APPLICATION, type Plan, type PlannedApplication, RUN_OPERATION } from '../../sim/plan/plan.ts'
import type { Program } from '../../sim/programs/program.ts'
import { type SimulateOptions, simulate } from '../../sim/run/simulate.ts'
import type { RunResult } from '../../sim/run/verdict.ts'
import { applicationCounter, RUNS_WITHOUT_EFFECTS } from './application-counters.ts'
import { ApplicationError } from './application-error.ts'
import { ApplicationCode } from './code/application-code.ts'
import { Globals } from './code/globals.ts'
import { backlogBaseline } from './compare/backlog-runs.ts'
import type { Baseline } from './compare/comparison.ts'
import { type Learned, learn, type RunManner, type RunUnjudged } from './compare/healthy-runs.ts'
import { definedProfile, REHEARSAL_QUIET_MS } from './defined-profile.ts'
import type { Simulation } from './definition.ts'
import { withExplanation } from './evidence/explain-run.ts'
import { feedingOf } from './inputs/feeder.ts'
import { BuiltIns } from './limits/built-ins.ts'
import { Observations } from './limits/observations.ts'
import { Warnings } from './limits/warnings.ts'
import { Databases } from './outside/databases/databases.ts'
import type { RunningDatabase } from './outside/databases/running-database.ts'
import { loadDefinition, type RunScope } from './run/load-definition.ts'
import { RunningApplication } from './run/running-application.ts'
import { withOrigins } from './sandbox/call-origins.ts'
import { installSandboxes } from './sandbox/install.ts'
import { removeLeftovers } from './sandbox/leftovers.ts'

/** The result of a run, and the application as it was at the end. */
export interface ApplicationRun {
  readonly result: RunResult
  readonly running: RunningApplication
  readonly warnings: Warnings
  readonly outside: unknown
}

export interface ApplicationOptions extends SimulateOptions, RunManner {
  /** Keep the `observations` of the run. Default: no. */
  readonly observe?: boolean
  /** End the run when the start of a process keeps failing. The plan must have no faults. Default: no. */
  readonly isRehearsal?: boolean
  /** Whether `compare` judges the run. Default: yes, unless it is a rehearsal. */
  readonly isJudged?: boolean
  /** What judges the run. Default: the healthy runs that are as long as its plan. */
  readonly baseline?: Baseline
}

/** Enough to reach the user's code through the frames of a client. It is the same in every run, because code can read it. */
const STACK_FRAMES = 12

export class Application {
  /** The simulation's file, as plans and messages name it. */
  readonly file: string
  readonly code: ApplicationCode
  readonly databases: Databases
  /** How each sample was understood. It is empty until `definition` has been called. */
  sampleSummaries: readonly string[] = []
  /** Whether the simulation has `compare`. Undefined until it has been loaded. */
  #compares: boolean | undefined
  /** By the length of the runs, their backlog, and the groups that start with offsets. */
  readonly #learned = new Map<string, Promise<Learned>>()

  private constructor(file: string, code: ApplicationCode) {
    this.file = file
    this.code = code
    this.databases = new Databases(file)
  }

  /** Opens the simulation in a file, and replaces Node's APIs in this thread. @throws {ApplicationError} */
  static async open(file: string): Promise<Application> {
    const path = resolve(file)
    if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) {
      throw new ApplicationError(`${file} is not a file; give the file whose default export is defineSimulation({ … })`)
    }
    secrets.learnSettings(process.env)
    learnEnvFiles('.')
    installSandboxes()
    return new Application(file, new ApplicationCode(realpathSync.native(path), inspectorUrl() !== undefined))
  }

  /** @throws {ApplicationError} if the file does not define a simulation */
  async definition(): Promise<Simulation<unknown>> {
    const { file, code } = this
    const { simulation, samples } = await inScope(code, (scope) =>
      loadDefinition({ scope, code, file, seed: 0, nowUs: () => 0 }),
    )
    this.sampleSummaries = [...new Set(samples.flatMap(({ summary }) => summary ?? []))]
    return simulation
  }

  /**
   * What the healthy runs show. It is not part of a plan, because a saved plan must judge the code as it is today.
   * @throws {ApplicationError}
   */
  learned({ busyMs, quietMs, timerMs, backlog, groups }: PlannedApplication, host: Host): Promise<Learned> {
    return this.#learned.getOrInsertComputed(JSON.stringify([busyMs, timerMs, backlog, groups]), async () => {
      const simulation = await this.definition()
      // A service that is never idle gets time instead.
      const waits =
        quietMs === 0
          ? { busyMs: busyMs + REHEARSAL_QUIET_MS, quietMs }
          : { busyMs, quietMs: Math.max(quietMs, REHEARSAL_QUIET_MS) }
      const known = { ...waits, ...(timerMs && { timerMs }), ...(backlog && { backlog }), ...(groups && { groups }) }
      const { versions: databases } = this.databases
      const profile = { ...definedProfile(simulation, this.file), ...known, ...(simulation.databases && { databases }) }
      return await learn(simulation, profile, this.unjudged(host))
    })
  }

  /** Returns a function that runs a plan only to observe it. The simulation must have `compare`. */
  unjudged(host: Host): RunUnjudged {
    return async (plan, manner) => {
      const { result, running } = await this.run(plan, host, { isJudged: false, ...manner })
      return { result, comparison: running.comparison! }
    }
  }

  /** Runs a plan. Runs must not overlap. @throws {ApplicationError} if the file cannot be loaded */
  async run(plan: Plan, host: Host, given: ApplicationOptions = {}): Promise<ApplicationRun> {
    const { isJudged = given.isRehearsal !== true, baseline, ...options } = given
    if (baseline !== undefined) return await this.#run(plan, host, options, baseline)
    if (isJudged) this.#compares ??= Boolean((await this.definition()).compare)
    if (!isJudged || !this.#compares) return await this.#run(plan, host, options, undefined)
    // The breakpoints of a debugger must be reached in the user's plan first, and not in the healthy runs.
    if (inspectorUrl() !== undefined && this.#learned.size === 0) await this.#run(plan, host, options, undefined)
    const { backlog, ...usual } = plan.application!
    const { baseline: ofUsual } = await this.learned(usual, host)
    const judge =
      backlog === undefined ? ofUsual : await backlogBaseline(usual, ofUsual, this.learned(plan.application!, host))
    if (typeof judge !== 'string') return await this.#run(plan, host, options, judge)
    const run = await this.#run({ ...plan, application: usual, faults: [] }, host, options, ofUsual)
    const excluded = applicationCounter('excluded', `${usual.cell} ${secrets.hide(judge)}`)
    return { ...run, result: { ...run.result, coverage: new Map([...run.result.coverage, [excluded, 1]]) } }
  }

  async #run(
    plan: Plan,
    host: Host,
    given: ApplicationOptions,
    baseline: Baseline | undefined,
  ): Promise<ApplicationRun> {
    const {
      observe = false,
      isRehearsal = false,
      feeding = feedingOf(plan.application),
      alone = [],
      ...options
    } = given
    const { file, code } = this
    const run = await inScope(code, async (scope) => {
      let nowUs = (): number => 0
      let running: RunningApplication | undefined
      const observations = observe ? new Observations(() => nowUs()) : undefined
      const definition = await loadDefinition({
        scope,
        code,
        file,
        seed: canonicalPlan(plan).seed,
        nowUs: () => nowUs(),
      })
      const programWith = (databases: readonly RunningDatabase[]): Program => ({
        name: APPLICATION,
        operationKinds: [RUN_OPERATION],
        needs: { records: true, durableCluster: true },
        start(context) {
          nowUs = context.nowUs
          running = new RunningApplication(context, {
            code,
            definition,
            databases,
            observations,
            isRehearsal,
            baseline,
            feeding,
            alone,
          })
          return running
        },
      })
      const play = async (): Promise<RunResult> => {
        const played = await this.databases.during(plan, definition, (databases) =>
          simulate(plan, host, { ...options, programs: [programWith(databases)] }),
        )
        running?.learnSecrets()
        return baseline && running ? withExplanation(played, { plan, running, baseline, code }) : played
      }
      const result = await (options.record && baseline ? withOrigins((path) => code.files.isOwn(path), play) : play())
      observations?.add('outside', definition.outside)
      observations?.add('the failure', result.violations[0]?.message ?? 'none')
      const texts = secrets.hideInData({ violations: result.violations, timeline: result.timeline })
      return {
        result: { ...result, ...texts, observations: observations?.all },
        running: running!,
        warnings: scope.warnings,
        outside: definition.outside,
      }
    })
    return { ...run, result: { ...run.result, coverage: coverageOf(run, plan) } }
  }
}

/** Adds the counters from which reports make their warnings. A run that was cut short says nothing about what is idle. */
function coverageOf(
  { result, running, warnings }: ApplicationRun,
  { application, faults }: Plan,
): RunResult['coverage'] {
  const cell = faults.every(({ id }) => result.reached.faults.includes(id)) ? application?.cell : undefined
  const isSafe = result.violations.every(({ kind }) => kind === 'liveness')
  const [hidden] = running.participation.parts.flatMap(({ hiddenError }) => hiddenError ?? [])
  const ofCell =
    hidden === undefined ? applicationCounter('cell', String(cell)) : applicationCounter('hidden', `${cell} ${hidden}`)
  const counters = [
    ...(cell === undefined ? [] : [ofCell]),
    ...warnings.all.map((warning) => applicationCounter('warning', secrets.hide(warning))),
    ...([...running.steps.values()].some(({ step }) => step === 'effect') ? [] : [RUNS_WITHOUT_EFFECTS]),
    ...(running.comparison?.remarkCounters() ?? []),
    ...(isSafe ? running.participation.describe() : []).map((clause) => applicationCounter('idle', clause)),
    ...(isSafe ? running.describeUnused() : []).map((clause) => applicationCounter('unused', clause)),
  ]
  return new Map([...result.coverage, ...counters.map((counter) => [counter, 1] as const)])
}

/** Undoes what the work has done to shared objects, so that no run depends on the runs before it. */
async function inScope<T>(code: ApplicationCode, work: (scope: RunScope) => Promise<T>): Promise<T> {
  const warnings = new Warnings(code)
  const builtIns = new BuiltIns()
  const globals = new Globals(() => code.isOwnCodeCalling())
  Error.stackTraceLimit = STACK_FRAMES
  try {
    return await work({ warnings, builtIns, globals })
  } finally {
    for (const warning of globals.close()) warnings.add(warning)
    for (const name of builtIns.restore()) {
      warnings.add(`${name} is shared by all processes and survives kills, which can hide a bug; keep it in a module`)
    }
    removeLeftovers()
    performance.clearMarks()
    performance.clearMeasures()
  }
}
