/**
 * The inputs of a test, and the outputs that belong to each. It counts outputs, and does not judge their values.
 *
 * Every input has a number of seven digits, so no key is a prefix of another. An output belongs to the inputs that its key names,
 * or else its value, or else its headers, or else the numbers that its schemas encode, or else a binary integer as its key or value.
 * A service may give an input a UUID of its own. If that is the key of an output or the id of a row, it names the input too.
 */

import { createHash } from 'node:crypto'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { FIRST_NUMBER } from '../../../record-files/sample-lines.ts'
import { abridged } from '../../../render/figures.ts'
import { getOrInsert } from '../../../world/maps.ts'

const DIGITS = 7
/** How many different outputs of one input are distinguished. */
const CONTENTS_MAX = 1000
const ALIASES_MAX = 100_000
const NAMES_SHOWN = 4
export const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi

export interface Input {
  readonly name: string
  readonly number: number
  /** The index of its line among those of all samples. */
  readonly line: number
  /** The index of its pass through all samples. */
  readonly pass: number
  /** The number that the inputs of its pass share, if its line has `{entity}`. */
  readonly entity?: number
  /** Its topic and key. Inputs of one lane arrive in order. */
  readonly lane?: string
  /** Set if it was written twice on purpose, or followed a record that cannot be decoded. */
  odd?: 'twice' | 'undecodable'
  /** Undefined for a request. */
  readonly topic: string | undefined
  /** Undefined until its record is acknowledged. */
  place?: { readonly partition: number; readonly offset: number }
  /** Whether the service has accepted its request. */
  isAccepted: boolean
  /** Why nothing is expected of it: it is in the dead letters, its request was refused, or a failure has been reported since. */
  fate?: 'parked' | 'refused' | 'excused'
  /** A fate that does not excuse it: it was parked after a mere kill, or refused although a part of it is done. */
  invalidFate?: 'parked' | 'refused'
  /** Whether a round has found all its effects. */
  hasPassed: boolean
  outputs: number
  /** How many of its outputs are in each topic. */
  readonly topics: Map<string, number>
  /** Hashes of its outputs. With them, a repeated output cannot hide the loss of another. */
  readonly contents: Set<string>
}

interface Expected {
  readonly outputs: number
  readonly contents: number
  /** The topics to which every healthy input has led. */
  readonly topics: readonly string[]
  /** Those to which any has, with the number of outputs of one such input. */
  readonly usualTopics: ReadonlyMap<string, number>
}

type Output = Pick<ConsumedRecord, 'topic' | 'key' | 'value' | 'headers'>

export class Ledger {
  readonly inputs: Input[] = []
  /** How many outputs named no input. */
  strays = 0
  /** Whether a dead letter of this input in this topic follows from nothing but a kill. */
  isCausedByKill: ((input: Input, topic: string) => boolean) | undefined
  /** By line of the sample. Empty until `learn`. */
  #expected: readonly Expected[] = []
  /** Null for a UUID that several inputs share, such as that of a customer. */
  readonly #aliases = new Map<string, Input | null>()
  /** By their own numbers, and by those of their entities. */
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

  get outputsPerLine(): readonly number[] {
    return this.#expected.map(({ outputs }) => outputs)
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
    origin: Pick<Input, 'pass' | 'entity' | 'lane'> = { pass: 0 },
  ): Input {
    const effects = { outputs: 0, topics: new Map<string, number>(), contents: new Set<string>() }
    const input = {
      name,
      number: this.takeNumber(),
      line,
      topic,
      ...origin,
      isAccepted: false,
      hasPassed: false,
      ...effects,
    }
    this.inputs.push(input)
    this.#byNumber.set(input.number, [input])
    if (input.entity !== undefined) getOrInsert(this.#byNumber, input.entity, () => []).push(input)
    return input
  }

  /** Counts an output, and returns the inputs that it belongs to. `decoded` has its key and value as a schema shows them. */
  credit(output: Output, decoded: readonly string[] = []): readonly Input[] {
    const { topic, key, value } = output
    const inputs = this.#ownersOf(output, decoded)
    this.noteAlias(decodeLeniently(key), inputs)
    const hash = createHash('sha256')
      .update(`${topic} ${decodeLeniently(key)} ${decodeLeniently(value)}`)
      .digest('base64')
    for (const input of inputs) {
      input.outputs++
      input.topics.set(topic, (input.topics.get(topic) ?? 0) + 1)
      if (input.contents.size < CONTENTS_MAX) input.contents.add(hash)
    }
    if (inputs.length === 0) this.strays++
    return inputs
  }

  /** As `credit`, for a dead letter. */
  park(output: Output, decoded: readonly string[] = []): readonly Input[] {
    const inputs = this.#ownersOf(output, decoded)
    for (const input of inputs) {
      if (this.isCausedByKill?.(input, output.topic)) input.invalidFate = 'parked'
      else input.fate ??= 'parked'
    }
    return inputs
  }

  /** `text` is the key or the id of something that belongs to these inputs. */
  noteAlias(text: string, [input, other]: readonly Input[]): void {
    const [uuid] = text.toLowerCase().match(UUID) ?? []
    if (uuid === undefined || input === undefined || this.#aliases.size === ALIASES_MAX) return
    const known = this.#aliases.get(uuid)
    this.#aliases.set(uuid, other === undefined && (known === undefined || known === input) ? input : null)
  }

  /** The inputs whose generated UUID is in the text. */
  aliasedIn(text: string): readonly Input[] {
    return [...new Set((text.toLowerCase().match(UUID) ?? []).flatMap((uuid) => this.#aliases.get(uuid) ?? []))]
  }

  excuseAll(): void {
    for (const input of this.inputs.filter(mayBeRepeated)) input.fate = 'excused'
  }

  #ownersOf({ key, value, headers }: Output, decoded: readonly string[]): readonly Input[] {
    const texts = [
      decodeLeniently(key),
      decodeLeniently(value),
      headers.map((header) => decodeLeniently(header.value)).join(' '),
      ...decoded,
      ...[key, value].map(integerIn),
    ]
    const firstBy = (find: (text: string) => readonly Input[]) => texts.map(find).find(({ length }) => length > 0)
    return firstBy((text) => this.namedIn(text)) ?? firstBy((text) => this.aliasedIn(text)) ?? []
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
        if (digits === number || hasKey || isBinary) for (const input of inputs) named.add(input)
      }
    }
    return [...named]
  }

  /**
   * Takes the outputs of these inputs as the norm of their lines. Returns two inputs of one line that contradict each other, if
   * there are any. Unless `isExact`, counts may differ as long as none is 0, and one output is then enough.
   */
  learn(inputs: readonly Input[], isExact: boolean): readonly [Input, Input] | undefined {
    const expected: Expected[] = []
    for (const line of new Set(inputs.map((input) => input.line))) {
      const ofLine = inputs.filter((input) => input.line === line).sort((a, b) => a.outputs - b.outputs)
      const fewest = ofLine[0]!
      const most = ofLine.at(-1)!
      const varies = fewest.outputs < most.outputs
      if (varies && (isExact || fewest.outputs === 0)) return [fewest, most]
      const contents = Math.min(...ofLine.map((input) => input.contents.size))
      const usualTopics = new Map(ofLine.flatMap((input) => [...input.topics]))
      const topics = [...usualTopics.keys()].filter((topic) => ofLine.every((input) => input.topics.has(topic)))
      const counts = varies ? { outputs: 1, contents: 1 } : { outputs: fewest.outputs, contents }
      expected[line] = { ...counts, topics, usualTopics }
    }
    this.#expected = expected
    return undefined
  }

  readonly lacksOutput = (input: Input): boolean => {
    const expected = this.#expected[input.line]
    if (expected === undefined || input.fate !== undefined) return false
    return (
      input.outputs < expected.outputs ||
      input.contents.size < expected.contents ||
      this.#missedTopic(input) !== undefined
    )
  }

  readonly isRepeated = (input: Input): boolean =>
    mayBeRepeated(input) && input.outputs > (this.#expected[input.line]?.outputs ?? Infinity)

  /** How many more outputs it has in the topic than a healthy input from its line. */
  surplusIn({ line, topics }: Input, topic: string): number {
    return (topics.get(topic) ?? 0) - (this.#expected[line]?.usualTopics.get(topic) ?? 0)
  }

  /** Such as `order-1001002 has 0 instead of 1`. */
  readonly describe = (input: Input): string => {
    const { name, line, outputs, contents } = input
    const expected = this.#expected[line]!
    const missed = expected.topics.length > 1 ? this.#missedTopic(input) : undefined
    if (missed !== undefined && outputs > 0) return `${name} has none in ${missed}`
    return outputs >= expected.outputs && contents.size < expected.contents
      ? `${name} has ${contents.size} different instead of ${expected.contents}`
      : `${name} has ${outputs} instead of ${expected.outputs}`
  }

  /** An output in a topic that healthy inputs never reach, such as one for errors, may stand for another. */
  #missedTopic({ line, topics }: Input): string | undefined {
    const expected = this.#expected[line]!
    const isDiverted = [...topics.keys()].some((topic) => !expected.usualTopics.has(topic))
    return isDiverted ? undefined : expected.topics.find((topic) => !topics.has(topic))
  }
}

/** Whether too many effects count against it. A dead letter excuses only too few. */
export function mayBeRepeated({ fate }: Input): boolean {
  return fate === undefined || fate === 'parked'
}

export function namesOf(inputs: readonly Input[]): string {
  return abridged([...new Set(inputs.map(({ name }) => name))], NAMES_SHOWN)
}

/** Java's Integer or Long as text. Kafka Streams appends one or two times to the key of a window. */
function integerIn(bytes: Uint8Array | null): string {
  const buffer = Buffer.from(bytes ?? [])
  if ([8, 16, 24].includes(buffer.length)) return String(buffer.readBigInt64BE())
  return [4, 12, 20].includes(buffer.length) ? String(buffer.readInt32BE()) : ''
}

function decodeLeniently(bytes: Uint8Array | null): string {
  return Buffer.from(bytes ?? []).toString()
}
