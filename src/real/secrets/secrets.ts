/**
 * The one place that hides secrets. Whatever reads a user's input lets it `learn` from that, and whatever shows text lets it `hide`.
 * Text is hidden after it is judged and before it is formatted, so that no verdict changes and JSON stays valid.
 *
 * Replacing each `1` or `postgres` would ruin a report, and give the password away. So it depends on a value where it is hidden:
 *
 *     a few characters, or a well-known default   where a name or a URL marks it
 *     a plain word or a short number              also as a whole word in the output of other programs
 *     any other                                   everywhere: also escaped, in base64, or cut off
 */

import { namedSecretsIn, namedSecretsInCommand, namedSecretsInWord } from './named-secrets.ts'
import { readingsOf, type Span, spansThroughEscapes, withoutSpans } from './spans.ts'

const COMMON =
  /^(.{0,3}|\d{4,5}|postgres(ql)?|mysql|mongo(db)?|redis|kafka|admin|root|user|guest|test|example|pass(word)?|secret|token|default|local(host)?|none|error)$/is
const PLAIN = /^(.{4,5}|\d{6,7}|[A-Za-z][a-z]{5,9})$/s
/** Values are looked up by this many of their first characters. */
const START_LENGTH = 4
/** A start of a value is hidden if it is this long and a mark of a cut follows, or if it is that long. */
const PART_LENGTH_MIN = { cut: 6, any: 32 }
/** A large sample must not crowd out the other secrets. */
const VALUES_OF_TEXT_MAX = 500
const REMEMBERED_MAX = 20_000

export class Secrets {
  readonly #values = new Set<string>()
  readonly #byStart = new Map<string, string[]>()
  /** Each start of a process has nearly the same variables. */
  readonly #learnedSettings = new Set<string>()

  /** Adds a value that is known to be a secret. */
  add(value: string): void {
    for (const form of readingsOf(value).flatMap(formsOf)) {
      if (this.#values.has(form) || this.#values.size === REMEMBERED_MAX) continue
      this.#values.add(form)
      if (!COMMON.test(form)) this.#byStart.getOrInsert(form.slice(0, START_LENGTH), []).push(form)
    }
  }

  /** Adds the secrets that are marked in the text of a file or a script. */
  learn(text: string): void {
    this.#addSpans(text, spansThroughEscapes(text, namedSecretsIn))
  }

  /** Adds the secrets among variables or settings, and those within their values. */
  learnSettings(settings: Readonly<Record<string, unknown>>): void {
    for (const [name, value] of Object.entries(settings)) {
      const word = `${name}=${String(value)}`
      if (this.#learnedSettings.has(word)) continue
      if (this.#learnedSettings.size < REMEMBERED_MAX) this.#learnedSettings.add(word)
      this.#addSpans(word, namedSecretsInWord(word))
    }
  }

  learnCommand(words: readonly string[]): void {
    for (const [at, spans] of namedSecretsInCommand(words).entries()) this.#addSpans(words[at]!, spans)
  }

  /** For samsa's own sentences, which may quote input. Only known values are hidden, so that advice and examples stay whole. */
  hide(text: string): string {
    const find = (view: string) => [
      ...namedSecretsIn(view).filter((span) => this.#values.has(view.slice(...span))),
      ...this.#knownIn(view, false),
    ]
    return this.#values.size === 0 ? text : withoutSpans(text, spansThroughEscapes(text, find))
  }

  /** A copy of plain data, with `hide` applied to each text in it. */
  hideInData<T>(data: T): T {
    if (typeof data === 'string') return this.hide(data) as T
    if (Array.isArray(data)) return data.map((each) => this.hideInData(each)) as T
    if (typeof data !== 'object' || data === null || Object.getPrototypeOf(data) !== Object.prototype) return data
    return Object.fromEntries(Object.entries(data).map(([name, each]) => [name, this.hideInData(each)])) as T
  }

  /** For what another program has written. It may have secrets that samsa was never given. */
  hideInOutput(text: string): string {
    const find = (view: string) => [...namedSecretsIn(view), ...this.#knownIn(view, true)]
    return withoutSpans(text, spansThroughEscapes(text, find))
  }

  hideInCommand(words: readonly string[]): readonly string[] {
    return namedSecretsInCommand(words).map((spans, at) => this.hide(withoutSpans(words[at]!, spans)))
  }

  #addSpans(text: string, spans: readonly Span[]): void {
    const values = new Set(spans.map((span) => text.slice(...span)))
    for (const value of [...values].slice(0, VALUES_OF_TEXT_MAX)) this.add(value)
  }

  #knownIn(text: string, includesWords: boolean): readonly Span[] {
    const spans: Span[] = []
    for (let at = 0; at < text.length && this.#byStart.size > 0; at++) {
      const values = this.#byStart.get(text.slice(at, at + START_LENGTH))
      if (values === undefined) continue
      const end = Math.max(...values.map((value) => endOf(value, text, at, includesWords)))
      if (end === at) continue
      spans.push([at, end])
      at = end - 1
    }
    return spans
  }
}

/** The secrets that this thread has been given. They are global, like the outputs that they must not reach. */
export const secrets = new Secrets()

/** Output is read by line, so each line of a key counts too. So do the pieces into which a URL parser splits a password. */
function formsOf(value: string): readonly string[] {
  const lines = value.split('\n').filter((line) => line.length >= PART_LENGTH_MIN.any)
  const pieces = value.includes('://') ? [] : [...value.split(/[#?@]/), value.split('/')[0]!]
  const longPieces = pieces.filter((piece) => piece.length >= PART_LENGTH_MIN.cut)
  const encoded = COMMON.test(value) ? [] : [Buffer.from(value).toString('base64').replaceAll('=', '')]
  return [value, value.replaceAll(' ', '+'), ...lines, ...longPieces, ...encoded].map((form) => form.trim())
}

/** Where the value ends if the text has it at `start`, and otherwise `start`. */
function endOf(value: string, text: string, start: number, includesWords: boolean): number {
  let length = 0
  while (length < value.length && text[start + length] === value[length]) length++
  const end = start + length
  const isWhole = length === value.length
  if (PLAIN.test(value))
    return includesWords && isWhole && !/[a-z\d]/i.test(text.charAt(start - 1) + text.charAt(end)) ? end : start
  const isCut = /^(…|['"]?\.\.\.)/.test(text.slice(end, end + 4))
  return isWhole || length >= PART_LENGTH_MIN[isCut ? 'cut' : 'any'] ? end : start
}
