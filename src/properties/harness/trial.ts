/** Runs one property round by round, and keeps what was tried. A round depends only on its seed and the mutant. */

import { setImmediate } from 'node:timers/promises'
import fc from 'fast-check'
import type { Mutant } from '../../sim/mutants/mutant.ts'
import { allRules, type Rules } from '../../sim/mutants/rules.ts'
import { type Case, type Property, Violation } from './property.ts'
import { cpuSeconds } from './watchdog.ts'

/** Shrinking may cost as much as this many rounds, and try at least this many cases. */
const SHRINK_ROUNDS_MAX = 20
const SHRINK_CASES_MIN = 1500
/** A case does no real I/O, so it needs tasks only to let promises settle. */
const TASKS_MAX = 200_000

export interface Failure {
  /** The seed of the round. */
  readonly seed: number
  readonly error: unknown
  readonly story: readonly string[]
}

export interface TrialOptions {
  /** The seed of the first round. Each further round takes the next one. */
  readonly seed: number
  readonly mutant?: Mutant | undefined
  /** Default: true. */
  readonly shrinks?: boolean
}

export class Trial {
  readonly property: Property
  readonly options: TrialOptions
  readonly #rules: Rules
  /** For each named state, the number of cases that reached it. Like `cases` and `cpuSeconds`, it leaves out shrinking. */
  readonly reached: Map<string, number>
  rounds = 0
  cases = 0
  cpuSeconds = 0
  failure: Failure | undefined

  constructor(property: Property, options: TrialOptions) {
    this.property = property
    this.options = options
    this.#rules = options.mutant?.replace(allRules) ?? allRules
    this.reached = new Map(property.states.map((state) => [state, 0]))
  }

  get unreached(): string[] {
    return [...this.reached].filter(([, cases]) => cases === 0).map(([state]) => state)
  }

  /** Does nothing after a failure. */
  async runRound(): Promise<void> {
    if (this.failure !== undefined) return
    const { inputs, cases } = this.property
    const seed = this.options.seed + this.rounds++
    const startSeconds = cpuSeconds() - this.cpuSeconds
    let shrinksLeft = Math.max(SHRINK_ROUNDS_MAX * cases, SHRINK_CASES_MIN)
    const property = fc.asyncProperty(inputs, async (input) => {
      if (this.failure !== undefined) return shrinksLeft-- <= 0 || this.#holds(input, seed, new Set())
      const states = new Set<string>()
      const holds = await this.#holds(input, seed, states)
      for (const [state, count] of this.reached) if (states.has(state)) this.reached.set(state, count + 1)
      this.cases++
      this.cpuSeconds = cpuSeconds() - startSeconds
      return holds
    })
    await fc.check(property, { seed: scattered(seed), numRuns: cases, endOnFailure: this.options.shrinks === false })
  }

  async #holds(input: unknown, seed: number, states: Set<string>): Promise<boolean> {
    const story: string[] = []
    const context: Case = {
      rules: this.#rules,
      reach: (state) => void states.add(state),
      tell: (text) => void story.push(text),
      note: (text) => void story.push(`  ${text}`),
    }
    let failure: Failure | undefined
    const fail = (error: unknown): void => {
      failure ??= { seed, error, story: [...story] }
    }
    Violation.onCreated = fail
    // The part's own promises can fail too, and Node reports that only in its next task.
    process.on('unhandledRejection', fail)
    let hasEnded = false
    const check = async () => this.property.check(input, context)
    void check()
      .catch(fail)
      .then(() => {
        hasEnded = true
      })
    for (let tasks = 0; !hasEnded && tasks < TASKS_MAX; tasks++) await setImmediate()
    process.off('unhandledRejection', fail)
    Violation.onCreated = undefined
    if (!hasEnded) fail(new Violation('the case waits for a promise that never settles'))
    this.failure = failure ?? this.failure
    return failure === undefined
  }
}

/** fast-check's generator begins with similar numbers for similar seeds. */
function scattered(seed: number): number {
  return Math.imul(seed, 0x9e37_79b1)
}
