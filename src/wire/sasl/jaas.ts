/**
 * Parses Java's JAAS configuration, in which Kafka's users write their credentials.
 *
 *     file    = { name "{" { module } "}" ";" }
 *     module  = class flag { option "=" value } ";"          (also the value of `sasl.jaas.config`)
 *
 * Names and values are words or quoted strings with Java's escapes. Comments are Java's. Problems are reported by line and never
 * quote the text, because a misplaced quote can turn a password into any other token.
 */

/** One login module and its options. */
export interface LoginModule {
  readonly className: string
  readonly options: ReadonlyMap<string, string>
}

/** The login modules of each section of a file. */
export type JaasSections = ReadonlyMap<string, readonly LoginModule[]>

/** Parses the value of `sasl.jaas.config`. Returns its module, or a description of the problem. */
export function parseLoginModule(text: string): LoginModule | string {
  const tokens = new Tokens(text)
  const module = readModule(tokens)
  if (typeof module === 'string') return module
  return tokens.isAtEnd ? module : 'it must have exactly one login module, but there is text after the first semicolon'
}

/** Parses a JAAS file. Returns its sections, or a description of the problem. */
export function parseJaasFile(text: string): JaasSections | string {
  const tokens = new Tokens(text)
  const sections = new Map<string, LoginModule[]>()
  const located = (problem: string): string =>
    tokens.skip('#')
      ? `line ${tokens.line}: a comment starts with //, and a value with # needs quotes`
      : `line ${tokens.line}: ${problem}`
  while (!tokens.isAtEnd) {
    const name = tokens.text()
    if (name === undefined || !tokens.skip('{')) return located('expected a section, such as KafkaServer { … };')
    if (sections.has(name)) return located('an earlier section has the same name')
    const modules: LoginModule[] = []
    while (!tokens.skip('}')) {
      const module = tokens.isAtEnd ? 'the section must end with };' : readModule(tokens)
      if (typeof module === 'string') return located(module)
      modules.push(module)
    }
    if (!tokens.skip(';')) return located('the section must end with };')
    sections.set(name, modules)
  }
  return sections
}

const FLAG = /^(?:required|requisite|sufficient|optional)$/i

function readModule(tokens: Tokens): LoginModule | string {
  const className = tokens.text()
  if (className === undefined) return 'expected the class name of a login module'
  if (!FLAG.test(tokens.text() ?? '')) return 'expected "required" after the class name of the login module'
  const options = new Map<string, string>()
  while (!tokens.skip(';')) {
    if (tokens.isAtEnd || tokens.skip('}')) return 'the options of the login module must end with a semicolon'
    const name = tokens.text()
    const value = name !== undefined && tokens.skip('=') ? tokens.text() : undefined
    if (name === undefined || value === undefined) {
      return `option ${options.size + 1} of the login module is not of the form name="value"`
    }
    options.set(name, value)
  }
  return { className, options }
}

const IGNORED = /(?:\s+|\/\/.*|\/\*[\s\S]*?(?:\*\/|$))?/y
const TEXT = /"((?:[^"\\\r\n]|\\.)*)"|'((?:[^'\\\r\n]|\\.)*)'|([\w$.*\-\u00a1-\ufefe]+)/y
const ESCAPE = /\\([0-3][0-7]{2}|[0-7]{1,2}|.)/g
const ESCAPED: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

/** A position in the text, which is always at the start of a token or at the end. */
class Tokens {
  readonly #source: string
  #at = 0

  constructor(source: string) {
    this.#source = source
    this.#advance(0)
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#source.length
  }

  get line(): number {
    return this.#source
      .slice(0, this.#at)
      .trimEnd()
      .split(/\r\n?|\n/).length
  }

  /** Consumes the character if it is next, and returns whether it was. */
  skip(character: string): boolean {
    const isNext = this.#source[this.#at] === character
    if (isNext) this.#advance(1)
    return isNext
  }

  /** Consumes a word or a quoted string. Returns undefined if something else is next. */
  text(): string | undefined {
    const match = this.#match(TEXT)
    if (match === null) return undefined
    this.#advance(match[0].length)
    const unescaped = (_: string, code: string): string =>
      /^[0-7]/.test(code) ? String.fromCharCode(Number.parseInt(code, 8)) : (ESCAPED[code] ?? code)
    return match[3] ?? (match[1] ?? match[2]!).replace(ESCAPE, unescaped)
  }

  #advance(count: number): void {
    let length = count
    do {
      this.#at += length
      length = this.#match(IGNORED)![0].length
    } while (length > 0)
  }

  #match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at
    return pattern.exec(this.#source)
  }
}
