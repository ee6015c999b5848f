/** A user's application, loaded into this thread, and ready to run plans. */

import { statSync } from 'node:fs'
import { url as inspectorUrl } from 'node:inspector'
import { resolve } from 'node:path'
import type { Host } from '../sim/loop/host.ts'
import { APPLICATION, type Plan, RUN_OPERATION } from '../sim/plan/plan.ts'
import type { Program } from '../sim/programs/program.ts'
import { type SimulateOptions, simulate } from '../sim/run/simulate.ts'
import type { RunResult } from '../sim/run/verdict.ts'
import { ApplicationError } from './application-error.ts'
import { ApplicationCode } from './code/application-code.ts'
import { bundle } from './code/bundle.ts'
import type { Simulation } from './definition.ts'
import { loadDefinition } from './run/load-definition.ts'
import { RunningApplication } from './run/running-application.ts'
import { installSandboxes } from './sandbox/install.ts'

/** The result of a run, and the application as it was at the end. */
export interface ApplicationRun {
  readonly result: RunResult
  readonly running: RunningApplication
}

/** Enough to reach the user's code through the frames of a client. It is the same in every run, because code can read it. */
const STACK_FRAMES = 12

export class Application {
  /** The simulation's file, as plans and messages name it. */
  readonly file: string
  readonly code: ApplicationCode

  private constructor(file: string, code: ApplicationCode) {
    this.file = file
    this.code = code
  }

  /** Compiles the simulation in a file, and replaces Node's APIs in this thread. @throws {ApplicationError} */
  static async open(file: string): Promise<Application> {
    const path = resolve(file)
    if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) {
      throw new ApplicationError(`${file} is not a file; give the file whose default export is defineSimulation({ … })`)
    }
    const bundled = await bundle(path)
    installSandboxes()
    return new Application(file, new ApplicationCode(path, bundled, inspectorUrl() !== undefined))
  }

  /** @throws {ApplicationError} if the file does not define a simulation */
  async definition(): Promise<Simulation<unknown>> {
    const { file, code } = this
    return await keepingGlobals(async () => (await loadDefinition({ code, file, seed: 0, nowUs: () => 0 })).simulation)
  }

  /** Runs a plan. Runs must not overlap. @throws {ApplicationError} if the file cannot be loaded */
  run(plan: Plan, host: Host, options: SimulateOptions = {}): Promise<ApplicationRun> {
    const { file, code } = this
    return keepingGlobals(async () => {
      let nowUs = (): number => 0
      let running: RunningApplication | undefined
      const definition = await loadDefinition({ code, file, seed: plan.seed, nowUs: () => nowUs() })
      const program: Program = {
        name: APPLICATION,
        operationKinds: [RUN_OPERATION],
        needs: { records: true, durableCluster: true },
        start(context) {
          nowUs = context.nowUs
          running = new RunningApplication(context, code, definition)
          return running
        },
      }
      const result = await simulate(plan, host, { ...options, programs: [program] })
      return { result, running: running! }
    })
  }
}

/** Undoes what the work has done to global variables, so that no run depends on the runs before it. */
async function keepingGlobals<T>(work: () => Promise<T>): Promise<T> {
  const before = new Map(
    Reflect.ownKeys(globalThis).map((key) => [key, Reflect.getOwnPropertyDescriptor(globalThis, key)!]),
  )
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = STACK_FRAMES
  try {
    return await work()
  } finally {
    Error.stackTraceLimit = stackTraceLimit
    for (const key of Reflect.ownKeys(globalThis)) if (!before.has(key)) Reflect.deleteProperty(globalThis, key)
    // Node replaces many of its getters by their values on first use.
    for (const [key, descriptor] of before)
      if ('value' in descriptor) Reflect.defineProperty(globalThis, key, descriptor)
  }
}
