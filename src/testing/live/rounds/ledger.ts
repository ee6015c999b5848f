/**
 * The inputs of a test, and the outputs that belong to each. It counts outputs, and does not judge their values.
 *
 * Every input has a number of seven digits, so no key is a prefix of another. An output belongs to the inputs that its key names,
 * or else its value, or else its headers, or else the numbers that its schemas encode.
 */

import { createHash } from 'node:crypto'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { FIRST_NUMBER } from '../../../record-files/sample-lines.ts'

const DIGITS = 7
/** How many different outputs of one input are told apart. */
const CONTENTS_MAX = 1000

export interface Input {
  readonly name: string
  /** The index of its line in the sample. */
  readonly line: number
  /** Undefined until it is acknowledged. */
  place?: { readonly partition: number; readonly offset: number }
  outputs: number
  /** Hashes of its outputs. With them, a repeated output cannot hide the loss of another. */
  readonly contents: Set<string>
}

type Output = Pick<ConsumedRecord, 'topic' | 'key' | 'value' | 'headers'>

export class Ledger {
  readonly inputs: Input[] = []
  /** How many outputs named no input. */
  strays = 0
  /** By line of the sample. Empty until `learn`. */
  #expected: readonly { readonly outputs: number; readonly contents: number }[] = []

  get nextNumber(): number {
    return FIRST_NUMBER + this.inputs.length
  }

  get outputsPerLine(): readonly number[] {
    return this.#expected.map(({ outputs }) => outputs)
  }

  /** Adds the input with `nextNumber`. */
  add(name: string, line: number): Input {
    const input = { name, line, outputs: 0, contents: new Set<string>() }
    this.inputs.push(input)
    return input
  }

  /** Counts an output, and returns the inputs that it belongs to. `decoded` has its key and value as a schema shows them. */
  credit({ topic, key, value, headers }: Output, decoded: readonly string[] = []): readonly Input[] {
    const texts = [
      decodeLeniently(key),
      decodeLeniently(value),
      headers.map((header) => decodeLeniently(header.value)).join(' '),
    ]
    const inputs = [...texts, ...decoded].map((text) => this.namedIn(text)).find((named) => named.length > 0) ?? []
    const hash = createHash('sha256').update(`${topic} ${texts[0]} ${texts[1]}`).digest('base64')
    for (const input of inputs) {
      input.outputs++
      if (input.contents.size < CONTENTS_MAX) input.contents.add(hash)
    }
    if (inputs.length === 0) this.strays++
    return inputs
  }

  /** The inputs whose number or key is in the text. */
  namedIn(text: string): readonly Input[] {
    const named = new Set<Input>()
    for (const { 0: digits, index } of text.matchAll(/\d{7,}/g)) {
      for (let at = 0; at + DIGITS <= digits.length; at++) {
        const number = digits.slice(at, at + DIGITS)
        const input = this.inputs[Number(number) - FIRST_NUMBER]
        if (input === undefined) continue
        const hasKey = input.name !== number && text.startsWith(input.name, index + at - input.name.indexOf(number))
        // In Avro and Protobuf, the bytes after a string may look like digits. Longer numbers in text are timestamps and the like.
        const isBinary = at === 0 && digits.length <= DIGITS + 2 && /[^\P{Cc}\s]/u.test(text)
        if (digits === number || hasKey || isBinary) named.add(input)
      }
    }
    return [...named]
  }

  /**
   * Takes the outputs of these inputs as the norm of their lines. Returns two inputs of one line that contradict each other, if
   * there are any. Unless `isExact`, counts may differ as long as none is 0, and one output is then enough.
   */
  learn(inputs: readonly Input[], isExact: boolean): readonly [Input, Input] | undefined {
    const expected = []
    for (const line of new Set(inputs.map((input) => input.line))) {
      const ofLine = inputs.filter((input) => input.line === line).sort((a, b) => a.outputs - b.outputs)
      const fewest = ofLine[0]!
      const most = ofLine.at(-1)!
      const varies = fewest.outputs < most.outputs
      if (varies && (isExact || fewest.outputs === 0)) return [fewest, most]
      const contents = Math.min(...ofLine.map((input) => input.contents.size))
      expected[line] = varies ? { outputs: 1, contents: 1 } : { outputs: fewest.outputs, contents }
    }
    this.#expected = expected
    return undefined
  }

  readonly lacksOutput = ({ line, outputs, contents }: Input): boolean => {
    const expected = this.#expected[line]
    return expected !== undefined && (outputs < expected.outputs || contents.size < expected.contents)
  }

  readonly isRepeated = ({ line, outputs }: Input): boolean => outputs > (this.#expected[line]?.outputs ?? Infinity)

  /** Such as `order-1001002 has 0 instead of 1`. */
  readonly describe = ({ name, line, outputs, contents }: Input): string => {
    const expected = this.#expected[line]!
    return outputs >= expected.outputs && contents.size < expected.contents
      ? `${name} has ${contents.size} different instead of ${expected.contents}`
      : `${name} has ${outputs} instead of ${expected.outputs}`
  }
}

function decodeLeniently(bytes: Uint8Array | null): string {
  return Buffer.from(bytes ?? []).toString()
}
