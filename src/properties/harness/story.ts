/** A failed case in words: its setup, who did what, what was expected, and what happened. A story is plain data. */

import { counted } from '../../render/figures.ts'
import { Violation } from './property.ts'

export interface Story {
  readonly setup: readonly string[]
  readonly steps: readonly StoryStep[]
  readonly expected: string
  readonly happened: string
  /** The name of the simulator's invariant, if one has judged the case. */
  readonly invariant?: string
  /** Only a crash has one. */
  readonly stack?: string
}

export interface StoryStep {
  /** What a client, a neighbour or a fault does. */
  readonly action: string
  /** What the part does as a result. */
  readonly effects: readonly string[]
}

/** A step can have many effects. The first ones follow from its action, and the last ones are nearest to the failure. */
const FIRST_EFFECTS_MAX = 4
const LAST_EFFECTS_MAX = 8

/** What a running case has said so far. */
export class Transcript {
  readonly #setup: string[] = []
  readonly #start = { action: 'everything starts', effects: [] as string[] }
  readonly #steps: { readonly action: string; readonly effects: string[] }[] = []

  /** The lines of the setup and the actions, in their order. Two runs with the same lines are taken for the same case. */
  readonly told: string[] = []

  readonly setUp = (text: string): void => {
    this.#setup.push(text)
    this.told.push(text)
  }
  readonly tell = (action: string): void => {
    this.#steps.push({ action, effects: [] })
    this.told.push(action)
  }
  readonly note = (text: string): void => void (this.#steps.at(-1) ?? this.#start).effects.push(text)

  /** `statement` is what was expected, unless the violation is more exact. The start is shown only if it fails. */
  storyOf(error: unknown, statement: string): Story {
    const told = this.#steps.length > 0 ? this.#steps : [this.#start]
    const steps = told.map(({ action, effects }) => ({ action, effects: abridged(effects) }))
    const story = { setup: [...this.#setup], steps, expected: statement }
    if (error instanceof Violation) {
      const { expected = statement, message: happened, invariant } = error
      return { ...story, expected, happened, ...(invariant !== undefined && { invariant }) }
    }
    const { stack } = error instanceof Error ? error : {}
    return { ...story, happened: `the code crashes with ${error}`, ...(stack !== undefined && { stack }) }
  }
}

export function storyLines({ setup, steps, expected, happened, invariant, stack }: Story): string[] {
  const width = String(steps.length).length
  const stepLines = steps.flatMap(({ action, effects }, at) => [
    `  ${String(at + 1).padStart(width)}. ${action}`,
    ...effects.map((effect) => `  ${' '.repeat(width)}    ${effect}`),
  ])
  return [
    ...(setup.length > 0 ? ['Setup:', ...setup.map((line) => `  ${line}`)] : []),
    ...(steps.length > 0 ? ['Steps:', ...stepLines] : []),
    `Expected: ${expected}${invariant === undefined ? '' : ` (${invariant})`}`,
    `Happened: ${happened}`,
    ...(stack?.split('\n').filter((line) => /^\s+at /.test(line)) ?? []),
  ]
}

function abridged(effects: readonly string[]): string[] {
  const lines = effects.flatMap((effect, at) => {
    if (effect === effects[at - 1]) return []
    let times = 1
    while (effects[at + times] === effect) times++
    return times === 1 ? effect : `${effect} (${times} times)`
  })
  const omitted = lines.length - FIRST_EFFECTS_MAX - LAST_EFFECTS_MAX
  return omitted < 2 ? lines : lines.toSpliced(FIRST_EFFECTS_MAX, omitted, `… ${counted(omitted, 'more line')} …`)
}
