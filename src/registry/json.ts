/**
 * JSON with nothing lost: numbers keep their digits, objects the order of their names. Schemas are kept and compared as
 * text, and `JSON.parse` would round a default of 2^63 − 1, and move names that look like numbers to the front.
 *
 * A name that comes twice in an object is an error, and so is nesting deeper than `DEPTH_MAX`.
 */

/** A number as it was written. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

export type JsonObject = ReadonlyMap<string, Json>
export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject

/** What is wrong with a schema, in words for the one who wrote it. */
export class SchemaError extends Error {
  override readonly name = 'SchemaError'
}

export const DEPTH_MAX = 200

export function isObject(value: Json | undefined): value is JsonObject {
  return value instanceof Map
}

export function isArray(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value)
}

/** @throws {SchemaError} with the line and what is wrong there. */
export function parseJson(text: string): Json {
  return new Reader(text).whole()
}

/** Without any space. */
export function jsonText(value: Json): string {
  if (value instanceof JsonNumber) return value.text
  if (isArray(value)) return `[${value.map(jsonText).join(',')}]`
  if (!isObject(value)) return JSON.stringify(value)
  return `{${[...value].map(([name, member]) => `${JSON.stringify(name)}:${jsonText(member)}`).join(',')}}`
}

/** The same value for whatever means the same: names in order, numbers by their value. */
export function sortedJson(value: Json): Json {
  if (value instanceof JsonNumber) return new JsonNumber(plainNumber(value.text))
  if (isArray(value)) return value.map(sortedJson)
  if (!isObject(value)) return value
  const names = [...value.keys()].sort()
  return new Map(names.map((name) => [name, sortedJson(value.get(name)!)]))
}

/** Whole numbers with all their digits, others as the nearest double. */
function plainNumber(text: string): string {
  if (/^-?\d+$/.test(text)) return String(BigInt(text))
  const value = Number(text)
  if (!Number.isFinite(value)) return text
  return Number.isSafeInteger(value) ? String(BigInt(value)) : String(value)
}

const SPACE = /[ \t\r\n]*/y
const LITERAL = /(?:true|false|null)(?!\w)/y
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?(?![\w.])/y
const STRING = /"(?:[^"\\\p{Cc}]|[\u007f-\u009f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/uy
const literals: Readonly<Record<string, Json>> = { true: true, false: false, null: null }

/** Goes through a text once. */
class Reader {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  whole(): Json {
    const value = this.#value(0)
    this.#take(SPACE)
    if (this.#at < this.#text.length) this.#fail('the end')
    return value
  }

  #value(depth: number): Json {
    if (depth > DEPTH_MAX) throw new SchemaError(`the JSON is nested deeper than ${DEPTH_MAX} levels`)
    this.#take(SPACE)
    const first = this.#text[this.#at]
    if (first === '{') return this.#object(depth)
    if (first === '[') return this.#array(depth)
    if (first === '"') return this.#string('a text without raw control characters')
    const literal = this.#take(LITERAL)
    if (literal !== '') return literals[literal]!
    const number = this.#take(NUMBER)
    if (number === '') this.#fail('a value')
    return new JsonNumber(number)
  }

  #object(depth: number): JsonObject {
    const members = new Map<string, Json>()
    this.#at++
    if (this.#comes('}')) return members
    do {
      this.#take(SPACE)
      const name = this.#string('a name in double quotes')
      if (members.has(name)) throw new SchemaError(`${this.#line()}: ${JSON.stringify(name)} comes twice in one object`)
      if (!this.#comes(':')) this.#fail('a colon')
      members.set(name, this.#value(depth + 1))
    } while (this.#comes(','))
    if (!this.#comes('}')) this.#fail('a comma or }')
    return members
  }

  #array(depth: number): readonly Json[] {
    const items: Json[] = []
    this.#at++
    if (this.#comes(']')) return items
    do items.push(this.#value(depth + 1))
    while (this.#comes(','))
    if (!this.#comes(']')) this.#fail('a comma or ]')
    return items
  }

  #string(wanted: string): string {
    const token = this.#take(STRING)
    if (token === '') this.#fail(wanted)
    return JSON.parse(token) as string
  }

  /** Takes the mark if it is next. */
  #comes(mark: string): boolean {
    this.#take(SPACE)
    if (this.#text[this.#at] !== mark) return false
    this.#at++
    return true
  }

  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at
    const token = pattern.exec(this.#text)?.[0] ?? ''
    this.#at += token.length
    return token
  }

  #line(): string {
    return `line ${this.#text.slice(0, this.#at).split('\n').length}`
  }

  #fail(wanted: string): never {
    const found = this.#text.slice(this.#at, this.#at + 20)
    const what = found === '' ? 'the text ends' : `there is ${JSON.stringify(found)}`
    throw new SchemaError(`no JSON: in ${this.#line()} ${what} where ${wanted} belongs`)
  }
}
