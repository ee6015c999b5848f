/**
 * The inputs of a test, and which of them a text names.
 *
 * Every input has a number of seven digits, so no key is a prefix of another. A service may give an input a UUID of its own. If that is
 * the key of an output or the id of a row, it names the input too.
 */

import { UUID } from '../../../record-files/ids/id-forms.ts'
import { FIRST_NUMBER } from '../../../record-files/sample-lines.ts'
import { abridged } from '../../../render/figures.ts'
import type { PassInput } from '../../judge/passes/pass.ts'

const DIGITS = 7
const ALIASES_MAX = 100_000
/** The UUID of a sample, in any version, without its hyphens. */
const BARE_UUID = /^a\d{7}0000[\da-f]00080{14}a$/i
const NAMES_SHOWN = 4

export interface Input extends PassInput {
  /** Undefined for a request. */
  readonly topic: string | undefined
  /** Undefined until its record is acknowledged. */
  place?: { readonly partition: number; readonly offset: number }
  /** Whether the service has accepted its request. */
  isAccepted: boolean
  outputs: number
}

export class Ledger {
  readonly inputs: Input[] = []
  readonly passes: Input[][] = []
  /** Whether a dead letter of this input in this topic follows from nothing but a kill. */
  isCausedByKill: ((input: Input, topic: string) => boolean) | undefined
  /** Empty for a UUID that several inputs share, such as that of a customer. */
  readonly #aliases = new Map<string, readonly Input[]>()
  /** By their own numbers, and by those of their entities and renamed ids. */
  readonly #byNumber = new Map<number, Input[]>()
  #nextNumber = FIRST_NUMBER
  #skipped: ReadonlySet<number> = new Set()

  get parked(): readonly Input[] {
    return this.inputs.filter(({ fate }) => fate === 'parked')
  }

  get aliasCount(): number {
    return this.#aliases.size
  }

  get nextNumber(): number {
    return this.#nextNumber
  }

  /** Later inputs get the numbers from `first` on, except the skipped ones. */
  numberFrom(first: number, skipped: ReadonlySet<number>): void {
    this.#skipped = skipped
    this.#nextNumber = first
    while (skipped.has(this.#nextNumber)) this.#nextNumber++
  }

  /** Returns `nextNumber`, which no later input gets. */
  takeNumber(): number {
    const number = this.#nextNumber
    this.numberFrom(number + 1, this.#skipped)
    return number
  }

  /** Adds the input with `nextNumber`. */
  add(
    name: string,
    line: number,
    topic?: string,
    origin: Pick<Input, 'pass' | 'entity' | 'entityIndex' | 'ids' | 'lane' | 'json' | 'nowMs'> = { pass: 0 },
  ): Input {
    const input = {
      name,
      number: this.takeNumber(),
      line,
      topic,
      ...origin,
      isAccepted: false,
      hasPassed: false,
      outputs: 0,
    }
    this.inputs.push(input)
    this.passes[input.pass] ??= []
    this.passes[input.pass]!.push(input)
    this.#byNumber.set(input.number, [input])
    if (input.entity !== undefined) this.#byNumber.getOrInsert(input.entity, []).push(input)
    for (const id of input.ids?.values() ?? []) this.#byNumber.getOrInsert(id, []).push(input)
    return input
  }

  /** These inputs are among the dead letters in this topic or table. */
  park(inputs: readonly Input[], place: string): void {
    for (const input of inputs) {
      if (this.isCausedByKill?.(input, place)) input.invalidFate = 'parked'
      else input.fate ??= 'parked'
    }
  }

  /** `text` is the key or the id of something that belongs to these inputs. */
  noteAlias(text: string, inputs: readonly Input[]): void {
    const [uuid] = text.toLowerCase().match(UUID) ?? []
    if (uuid === undefined || inputs.length === 0 || this.#aliases.size === ALIASES_MAX) return
    const known = this.#aliases.get(uuid) ?? inputs
    const owners = new Set([...known, ...inputs].map(({ entity, number }) => entity ?? number))
    this.#aliases.set(uuid, owners.size === 1 ? known : [])
  }

  excuseAll(): void {
    for (const input of this.inputs) if (input.fate !== 'refused') input.fate = 'excused'
  }

  /** The inputs that the first of these texts with any names, or else those whose generated UUID it has. */
  ownersOf(texts: readonly string[]): readonly Input[] {
    const firstBy = (find: (text: string) => readonly Input[]) => texts.map(find).find(({ length }) => length > 0)
    const aliasedIn = (text: string) =>
      (text.toLowerCase().match(UUID) ?? []).flatMap((uuid) => this.#aliases.get(uuid) ?? [])
    return firstBy((text) => this.namedIn(text)) ?? [...new Set(firstBy(aliasedIn))]
  }

  /** The inputs whose number, entity or key is in the text. */
  namedIn(text: string): readonly Input[] {
    const named = new Set<Input>()
    const hasControlBytes = /[^\P{Cc}\s]/u.test(text)
    for (const { 0: digits, index } of text.matchAll(/\d{7,}/g)) {
      for (let at = 0; at + DIGITS <= digits.length; at++) {
        const number = digits.slice(at, at + DIGITS)
        const inputs = this.#byNumber.get(Number(number)) ?? []
        const hasKey = inputs.some(
          ({ name }) =>
            name !== number && name.includes(number) && text.startsWith(name, index + at - name.indexOf(number)),
        )
        // In Avro and Protobuf, the bytes after a string may look like digits. Longer numbers in text are timestamps and the like.
        const isBinary = at === 0 && digits.length <= DIGITS + 2 && hasControlBytes
        const isUuid = at === 0 && BARE_UUID.test(text.substring(index - 1, index + 31))
        if (digits === number || hasKey || isBinary || isUuid) for (const input of inputs) named.add(input)
      }
    }
    return [...named]
  }
}

export function namesOf(inputs: readonly Input[]): string {
  return abridged([...new Set(inputs.map(({ name }) => name))], NAMES_SHOWN)
}
