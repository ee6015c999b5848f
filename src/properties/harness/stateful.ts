/** A model-based property: the part is the real code, and its neighbours are commands that fast-check chooses. */

import fc from 'fast-check'
import type { Case, Context, Description, Property } from './property.ts'
import { type DrawnStep, Steps } from './steps.ts'

/** The choices of one command. They shrink to the lowest number, the first item and `false`. */
export interface Step {
  /** Both bounds are included. */
  integer(min: number, max: number): number
  /** Returns undefined if there are no items. */
  pick<Item>(items: readonly Item[]): Item | undefined
  /** At most `count` distinct items, in any order. */
  some<Item>(items: readonly Item[], count: number): Item[]
  oneIn(count: number): boolean
  /** Says what the command does, before it does so. A command that does not apply says nothing. */
  say(text: string): void
}

export interface Command<System> {
  readonly weight: number
  /** If it returns a promise, the next step waits for it. */
  run(system: System, step: Step): unknown
}

export type Commands<System> = Readonly<Record<string, Command<System>>>

interface Definition<Setup, System, State extends string> extends Description<State> {
  /** Plain data, such as settings and sizes. A failure prints it. */
  readonly setup: fc.Arbitrary<Setup>
  readonly stepsMax: number
  start(setup: Setup, context: Context<State>): System | Promise<System>
  readonly commands: Commands<NoInfer<System>>
  /** Checks what must hold after every step. */
  afterStep?(system: System): unknown
  /** Ends all faults, and checks that the part recovers. */
  finish?(system: System, setup: Setup): unknown
}

export function stateful<Setup, System, const State extends string>(
  definition: Definition<Setup, System, State>,
): Property<[readonly DrawnStep[], Setup], State> {
  const { setup, stepsMax, start, commands, afterStep, finish, ...description } = definition
  const weights = new Map(Object.entries(commands).map(([name, { weight }]) => [name, weight]))
  return {
    ...description,
    inputs: fc.tuple(new Steps(weights, stepsMax), fc.noBias(setup)),
    async check([steps, given], context) {
      context.tell(`start with ${JSON.stringify(given)}`)
      const system = await start(given, context)
      for (const { command, choices } of steps) {
        const ran = commands[command]!.run(system, stepOf(choices, context))
        if (ran instanceof Promise) await ran
        const checked = afterStep?.(system)
        if (checked instanceof Promise) await checked
      }
      if (finish === undefined) return
      context.tell('nothing fails any more')
      await finish(system, given)
    },
  }
}

/** Multiplies the weights. */
export function scaled<System>(commands: Commands<System>, factor: number): Commands<System> {
  return Object.fromEntries(
    Object.entries(commands).map(([name, { weight, run }]) => [name, { weight: weight * factor, run }]),
  )
}

/** Lehmer's generator, which stays at 0 if it starts there. */
function stepOf(choices: number, { tell }: Pick<Case, 'tell'>): Step {
  const modulus = 2 ** 31 - 1
  let state = choices
  const below = (count: number): number => {
    state = (state * 48_271) % modulus
    return Math.floor((state / modulus) * count)
  }
  return {
    integer: (min, max) => min + below(max - min + 1),
    pick: (items) => items[below(items.length)],
    some: ([...left], count) => Array.from({ length: count }).flatMap(() => left.splice(below(left.length), 1)),
    oneIn: (count) => below(count) === count - 1,
    say: tell,
  }
}
