/**
 * One set of a user's settings. It remembers which were read, so that none is ignored silently. A value is shown only if it was
 * read as a number or a choice, so no password reaches an output.
 */

import { printable } from '../../render/printable.ts'
import { type Gap, gap, type Reach } from '../gap.ts'
import { type Part, partWords, WhatIfError, type WhatIfSettings } from '../options.ts'
import { type Premise, premiseWords } from './premises.ts'

/**
 * What became of a setting. An `irrelevant` one cannot change an answer. The others are not modelled
 * unless they are `applied`: an `assumed` one matters only if it breaks a premise of the search, and a `notModelled` one is a gap.
 */
export interface SettingUse {
  readonly part: Part
  readonly name: string
  readonly use: 'applied' | 'irrelevant' | 'assumed' | 'notModelled'
  /** Why it is not modelled, or what is assumed. */
  readonly reason?: string
}

const INT_MAX = 2 ** 31 - 1

export class Given {
  readonly part: Part
  /** The names that were looked up, whether or not they are set. */
  readonly known = new Set<string>()
  readonly #values: ReadonlyMap<string, string>
  readonly #uses = new Map<string, SettingUse>()
  readonly #reaches = new Map<string, Reach>()
  readonly #taken = new Set<string>()

  constructor(part: Part, settings: WhatIfSettings = {}) {
    this.part = part
    this.#values = new Map(Object.entries(settings).map(([name, value]) => [name, String(value).trim()]))
  }

  get names(): readonly string[] {
    return [...this.#values.keys()]
  }

  /** The names about which nothing has been decided. */
  get unread(): readonly string[] {
    return this.names.filter((name) => !this.#uses.has(name))
  }

  get uses(): readonly SettingUse[] {
    return this.names.flatMap((name) => this.#uses.get(name) ?? [])
  }

  /** The names of the settings that are applied. */
  get applied(): readonly string[] {
    return this.names.filter((name) => this.#uses.get(name)?.use === 'applied')
  }

  /** The values that were read. They give the same runs as all values do. */
  get taken(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#values].filter(([name]) => this.#taken.has(name)))
  }

  /** The settings that are not modelled. Those with the same reason and reach share a gap. */
  get gaps(): readonly Gap[] {
    const left = this.uses.filter(({ use }) => use === 'notModelled')
    const keyOf = ({ name, reason }: SettingUse): string => JSON.stringify([reason, this.#reaches.get(name)])
    return [...new Set(left.map(keyOf))].map((key) => {
      const alike = left.filter((use) => keyOf(use) === key)
      const { name, reason } = alike[0]!
      const names = alike.map((use) => use.name).join(', ')
      return gap(`Not modelled: ${names} of the ${partWords[this.part]} (${reason}).`, this.#reaches.get(name))
    })
  }

  /** The value, without counting the setting as applied. */
  peek(name: string): string | undefined {
    return this.#values.get(name)
  }

  /** `names` are aliases, of which the last one that is set counts. Returns that name too. */
  take(...names: readonly string[]): { readonly name: string; readonly value: string } | undefined {
    for (const name of names) this.known.add(name)
    const present = this.names.filter((name) => names.includes(name))
    const name = present.at(-1)
    for (const each of present) {
      this.#taken.add(each)
      this.#note(each, each === name ? 'applied' : 'irrelevant')
    }
    return name === undefined ? undefined : { name, value: this.#values.get(name)! }
  }

  /** @throws {WhatIfError} */
  integer(names: string | readonly string[], min: number, max = INT_MAX): number | undefined {
    const taken = this.take(...[names].flat())
    if (taken === undefined) return undefined
    const number = /^[+-]?\d{1,19}$/.test(taken.value) ? Number(taken.value) : Number.NaN
    if (number >= min && number <= max) return Math.min(number, INT_MAX)
    throw this.invalid(taken.name, `an integer ${max > INT_MAX ? `of at least ${min}` : `from ${min} to ${max}`}`)
  }

  /** Case is ignored. @throws {WhatIfError} */
  choice<const T>(names: string | readonly string[], choices: Readonly<Record<string, T>>): T | undefined {
    const taken = this.take(...[names].flat())
    if (taken === undefined) return undefined
    const word = taken.value.toLowerCase()
    if (Object.hasOwn(choices, word)) return choices[word]
    throw this.invalid(taken.name, `one of ${Object.keys(choices).join(', ')}`)
  }

  /** @throws {WhatIfError} */
  flag(name: string): boolean | undefined {
    return this.choice(name, { true: true, false: false })
  }

  /** Whether it has a value, such as an id. */
  isSet(name: string): boolean {
    return (this.take(name)?.value ?? '') !== ''
  }

  /** Marks these as irrelevant. */
  ignore(...names: readonly string[]): void {
    for (const name of names) this.#note(name, 'irrelevant')
  }

  /** Marks it as harmless under this premise. */
  assume(name: string, premise: Premise): void {
    this.#note(name, 'assumed', premiseWords[premise])
  }

  /** Marks it as not modelled, unless its value is empty, which asks for nothing. */
  leaveOut(name: string, reason: string, reach: Reach = {}): void {
    if (this.peek(name) === '') return this.ignore(name)
    this.#note(name, 'notModelled', reason)
    this.#reaches.set(name, reach)
  }

  #note(name: string, use: SettingUse['use'], reason?: string): void {
    if (this.#values.has(name)) this.#uses.set(name, { part: this.part, name, use, ...(reason && { reason }) })
  }

  invalid(name: string, expected: string): WhatIfError {
    // What follows the first word may be another setting, with a password.
    const value = this.#values
      .get(name)!
      .replace(/^([\w.+-]{0,20})(.*)$/s, (_, word, rest) => (rest === '' ? word : `${word}…`))
    return this.refusal(name, `${name} takes ${expected}, not "${value}"`)
  }

  refusal(name: string, message: string): WhatIfError {
    return new WhatIfError(printable(message), { part: this.part, name })
  }
}
