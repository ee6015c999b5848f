/** Compares the effects of each pass with those of the healthy passes. A pass is compared again only if it has changed. */

import { assert } from '../../../world/assert.ts'
import type { CompareOptions } from '../comparison/compare-options.ts'
import { type Difference, type Judgement, together } from '../comparison/difference.ts'
import { compare } from '../comparison/differences.ts'
import { type Expectation, learnFrom } from '../comparison/expectation.ts'
import type { HealthyRun } from '../outcome/outcome.ts'
import type { Span } from '../outcome/times.ts'
import { type Effect, fixedNameOf, outcomeOf, type PassInput, restoring, withoutNumbers } from './pass.ts'

export interface PassJudgement extends Judgement {
  /** The records that are repeated, if that is allowed. */
  readonly repeats: readonly Difference[]
  readonly excused: readonly PassInput[]
}

const CHANGED_LATER = 'rows of inputs were changed or deleted after their round had passed'

export class OwnEffects {
  /** Undefined until `learn`. */
  expectation: Expectation | undefined
  readonly #passes: readonly (readonly PassInput[])[]
  /** The span of the test so far. */
  readonly #clock: () => Span
  /** The runs from which `expectation` was learned. The first is serial. */
  #runs: readonly HealthyRun[] = []
  /** By pass. An effect of inputs of several passes is listed under each. */
  #effects = new Map<number, Effect[]>()
  /** By pass. An entry is removed when the pass's effects or the expectation change, and is stale if its inputs' `state` has. */
  readonly #judgements = new Map<number, { readonly state: string; readonly judgement: PassJudgement }>()

  /** The caller adds to `passes`. */
  constructor(passes: readonly (readonly PassInput[])[], wallMs: () => number) {
    const fromMs = wallMs()
    this.#passes = passes
    this.#clock = () => ({ fromMs, toMs: wallMs() })
  }

  update(effects: readonly Effect[]): void {
    const earlier = this.#effects
    this.#effects = new Map()
    for (const effect of effects)
      for (const pass of new Set(effect.inputs.map((input) => input.pass)))
        this.#effects.getOrInsert(pass, []).push(effect)
    for (const pass of this.#judgements.keys()) {
      const before = earlier.get(pass) ?? []
      const now = this.effectsOf(pass)
      if (now.length !== before.length || now.some(({ item }, at) => item !== before[at]?.item))
        this.#judgements.delete(pass)
    }
  }

  effectsOf(pass: number): readonly Effect[] {
    return this.#effects.get(pass) ?? []
  }

  /** Takes each pass of these inputs as a healthy run. */
  learn(serial: readonly PassInput[], batched: readonly PassInput[], options: CompareOptions): Expectation {
    // A pass alone does not show that one of its items is that of a whole batch.
    const isJoined = batched.some(({ pass }) =>
      this.effectsOf(pass).some(({ inputs }) => inputs.some((other) => other.pass !== pass)),
    )
    return this.#learnFrom(
      [...this.#runsOf(serial), ...this.#runsOf(batched, isJoined ? undefined : 'batches')],
      options,
    )
  }

  /**
   * The passes of `control` had no fault. Values vary by themselves if one of those differs although an earlier one was right, or if
   * all of them have values that none of the suspects has, such as the id of a new process.
   */
  learnVariation(control: readonly PassInput[], suspects: readonly PassInput[]): Expectation {
    const kindsOf = ({ pass }: PassInput) => [...new Set(this.judge(pass).differences.map(({ kind }) => kind))].join()
    const wrongValuesOf = ({ pass }: PassInput) =>
      this.judge(pass).differences.flatMap(({ item, changes }) => {
        const fixed = withoutNumbers({ item, inputs: this.#inputsOf(pass) })
        return [...(changes?.keys() ?? [])].map((field) => `${field} ${fixed.get(field)}`)
      })
    const known = new Set(suspects.flatMap(wrongValuesOf))
    const right = control.findIndex((input) => kindsOf(input) === '')
    const isNew = (input: PassInput) => !wrongValuesOf(input).some((value) => known.has(value))
    const varied = (right < 0 ? control.filter(isNew) : control.slice(right)).filter(
      (input) => kindsOf(input) === 'changed',
    )
    const [first, ...others] = this.#runs
    assert(first !== undefined && this.expectation !== undefined, 'variation is learned after the warm-up')
    return this.#learnFrom([first, ...this.#runsOf(varied), ...others], this.expectation.options)
  }

  judge(pass: number): PassJudgement {
    const state = this.#inputsOf(pass)
      .map(({ fate, invalidFate, odd, hasPassed }) => `${fate} ${invalidFate} ${odd} ${hasPassed}`)
      .join()
    const known = this.#judgements.get(pass)
    if (known?.state === state) return known.judgement
    const judgement = this.#compare(pass)
    this.#judgements.set(pass, { state, judgement })
    return judgement
  }

  #inputsOf(pass: number): readonly PassInput[] {
    const inputs = this.#passes[pass]
    assert(inputs !== undefined, 'only a pass that was fed is judged')
    return inputs
  }

  #runsOf(inputs: readonly PassInput[], variation?: HealthyRun['variation']): readonly HealthyRun[] {
    return [...Map.groupBy(inputs, ({ pass }) => pass)].map(([pass, own]) => {
      return { outcome: outcomeOf(own, this.effectsOf(pass), this.#clock()), before: [], variation }
    })
  }

  #learnFrom(runs: readonly HealthyRun[], options: CompareOptions): Expectation {
    this.#runs = runs
    this.#judgements.clear()
    this.expectation = { ...learnFrom(runs, options), hadOneProcess: true }
    return this.expectation
  }

  #compare(pass: number): PassJudgement {
    const inputs = this.#inputsOf(pass)
    if (this.expectation === undefined || inputs.some(({ fate }) => fate === 'excused'))
      return { ...together([]), repeats: [], excused: inputs }
    const { differences, repeats, excused, ...notes } = compare(
      this.expectation,
      outcomeOf(inputs, this.effectsOf(pass), this.#clock()),
    )
    const restore = restoring(inputs, this.#clock())
    // The warm-up is too short to show that a service expires or deletes old rows.
    const isLate = ({ kind, place, targets }: Difference) =>
      inputs[0]?.hasPassed === true &&
      (place.kind === 'table' || targets !== undefined) &&
      (kind === 'lost' || kind === 'changed')
    const parts = differences.map((each) =>
      isLate(each)
        ? { unjudged: [{ name: each.place.name, reason: CHANGED_LATER }] }
        : { differences: [restore(each)] },
    )
    return {
      ...together([notes, ...parts]),
      repeats: repeats.map(restore),
      excused: inputs.filter((input) => excused.has(fixedNameOf(input))),
    }
  }
}
