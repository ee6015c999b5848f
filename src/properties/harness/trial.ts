/** Runs one property round by round, and keeps what was tried. A round depends only on its seed and the mutant. */

import * as fc from 'fast-check'
import { type Cause, isSameCause } from '../../search/ledger/cause.ts'
import type { Mutant } from '../../sim/mutants/mutant.ts'
import { rulesWith } from '../../sim/mutants/mutant.ts'
import type { Rules } from '../../sim/mutants/rules.ts'
import { allRules } from '../../sim/mutants/rules.ts'
import { type CaseResult, runCase } from './case.ts'
import { failureCause } from './failure-cause.ts'
import type { Property } from './property.ts'
import type { Story } from './story.ts'

/** Shrinking may cost as much as this many rounds, and try at least this many cases. */
const SHRINK_ROUNDS_MAX = 20
const SHRINK_CASES_MIN = 1500

export interface Failure {
  /** The seed of the round. */
  readonly seed: number
  readonly error: unknown
  readonly story: Story
  readonly cause: Cause
  readonly input: unknown
}

export interface TrialOptions {
  /** The seed of the first round. Each further round takes the next one. */
  readonly seed: number
  readonly mutant?: Mutant | undefined
  /** Default: true. */
  readonly shrinks?: boolean
  /** Whether a smaller case must fail for the same cause. Default: any failure will do. */
  readonly keepsCause?: boolean | undefined
  /** Called before each case. */
  readonly onCase?: () => void
}

export class Trial {
  readonly property: Property
  readonly options: TrialOptions
  readonly #rules: Rules
  /** For each named state, the number of cases that reached it. Like `cases`, it leaves out shrinking. */
  readonly reached: Map<string, number>
  rounds = 0
  cases = 0
  failure: Failure | undefined

  constructor(property: Property, options: TrialOptions) {
    this.property = property
    this.options = options
    this.#rules = options.mutant ? rulesWith(options.mutant) : allRules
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
    let shrinksLeft = Math.max(SHRINK_ROUNDS_MAX * cases, SHRINK_CASES_MIN)
    const property = fc.property(inputs, async (input) => {
      if (this.failure !== undefined) return shrinksLeft-- <= 0 || (await this.#run(input, seed)).failure === undefined
      const { states, failure } = await this.#run(input, seed)
      for (const [state, count] of this.reached) if (states.has(state)) this.reached.set(state, count + 1)
      this.cases++
      return failure === undefined
    })
    await fc.assert(property, {
      seed: scattered(seed),
      numRuns: cases,
      endOnFailure: this.options.shrinks === false,
      // The default plugin throws on a failure, which this trial keeps instead.
      noDefaultPlugins: true,
    })
    if (this.failure !== undefined) await this.#run((this.failure as Failure).input, seed, true)
  }

  /** Runs a case of an earlier trial, and leaves this trial as it is. */
  runAgain(input: unknown): Promise<CaseResult> {
    return runCase(this.property, input, { rules: this.#rules, isTold: true })
  }

  async #run(input: unknown, seed: number, isTold = false) {
    this.options.onCase?.()
    const result = await runCase(this.property, input, { rules: this.#rules, isTold })
    if (result.failure === undefined) return result
    const cause = failureCause(result.failure.error, this.property)
    if (this.options.keepsCause && !isSameCause(this.failure?.cause ?? cause, cause))
      return { ...result, failure: undefined }
    this.failure = { seed, cause, input, ...result.failure }
    return result
  }
}

/** fast-check's generator begins with similar numbers for similar seeds. */
function scattered(seed: number): number {
  return Math.imul(seed, 0x9e37_79b1)
}
