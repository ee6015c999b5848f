/** Env files as Docker Compose reads them, in its usual format and in the raw one. */

import { ProjectError } from '../project-error.ts'
import { placeOf, portablePath, readText } from '../project-files.ts'
import { interpolated, type Scope } from '../variables.ts'

/** As that of a `Scope`. `place` says where the reference is. */
export type StandIn = (name: string, written: string, place: string) => string | undefined

export interface EnvFileOptions {
  readonly standIn?: StandIn
  /** The variables from outside the file. For a reference, they win over those of the file. */
  readonly outer: Scope['lookUp']
  /** Whether a line without `=` may have anything, as in a script for the shell. */
  readonly skipsOtherLines?: boolean
  /** Whether a dollar sign is part of the value unless a brace or the name of a known variable follows. */
  readonly keepsDollars?: boolean
  /** Receives the file and the line of each variable. */
  readonly places?: Map<string, string>
}

const BLANK = '[ \\t\\v\\f\\r\\x85\\xa0]*'
const GAP = /(?:[^\S\ufeff]|\x85|#[^\n]*)*/y
const NAME = new RegExp(
  `(?:export(?=[ \\t])${BLANK})?([\\p{L}\\p{N}_.[\\]-]+)${BLANK}(?:([=:])${BLANK}|(?=\\n|$))`,
  'uy',
)
const VALUE = /"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|(?!["'])([^\n]*)/sy
const OTHER_LINE = /[^\n=]*(?=\n|$)/y
const ESCAPE = /\\([abfnrtv$"\\]|0\d{0,3})/g

/** Adds the file's variables to `variables`, to which its references may refer. @throws {ProjectError} */
export function addComposeEnv(path: string, variables: Map<string, string>, options: EnvFileOptions): void {
  const text = textOf(path)
  let at = 0
  let start = 0
  const take = (pattern: RegExp) => {
    pattern.lastIndex = at
    const match = pattern.exec(text)
    if (match !== null) at = pattern.lastIndex
    return match
  }
  const place = () => placeOf(path, text.slice(0, start).split('\n').length)
  const refuse = (problem: string): never => {
    throw new ProjectError(`${place()}: ${problem}`)
  }
  const scope = {
    refuse,
    keepsDollars: options.keepsDollars === true,
    lookUp: (name: string) => options.outer(name) ?? variables.get(name),
    standIn: (name: string, written: string) => options.standIn?.(name, written, portablePath(path)),
  }
  for (take(GAP); at < text.length; take(GAP)) {
    start = at
    const [, name, sign] = take(NAME) ?? []
    if (name === undefined && options.skipsOtherLines && take(OTHER_LINE)) continue
    if (name === undefined) refuse('this is not NAME=VALUE; correct it, or begin the line with #')
    // Compose takes a last line without a line end for a value without a name.
    const inherited = sign === undefined && at < text.length ? options.outer(name!) : undefined
    const value =
      sign === undefined ? inherited : valueAfterSign(take(VALUE) ?? refuse('a quote is not closed; close it'), scope)
    if (value?.includes('\ufffd')) refuse(NOT_UTF8)
    if (value === undefined) continue
    variables.set(name!, value)
    options.places?.set(name!, place())
  }
}

/** For `format: raw`: all that follows the first `=` is the value. @throws {ProjectError} */
export function addRawEnv(path: string, variables: Map<string, string>, { outer, places }: EnvFileOptions): void {
  for (const [at, line] of textOf(path).split('\n').entries()) {
    const statement = line.replace(/\r$/, '').trimStart()
    if (statement === '' || statement.startsWith('#')) continue
    const [, name, written] = /^([^= \t]+)(?:=(.*))?$/s.exec(statement) ?? []
    if (name === undefined || statement.includes('\ufffd')) {
      const problem = name === undefined ? 'this is not NAME=VALUE; the raw format allows no space in a name' : NOT_UTF8
      throw new ProjectError(`${placeOf(path, at + 1)}: ${problem}`)
    }
    const value = written ?? outer(name)
    if (value === undefined) continue
    variables.set(name, value)
    places?.set(name, placeOf(path, at + 1))
  }
}

export const NOT_UTF8 = 'a value is not text in UTF-8; save the file as UTF-8'

function textOf(path: string): string {
  const text = readText(path)
  if (!text.includes('\n') && text.trim().includes('\r'))
    throw new ProjectError(`${placeOf(path, 1)}: the lines end with CR alone; save the file with LF or CRLF`)
  return text
}

function valueAfterSign([, double, single, plain]: RegExpExecArray, scope: Scope & { keepsDollars: boolean }): string {
  if (single !== undefined) return single.replace(/\\(.)/gs, (whole, next) => (next === "'" ? next : whole))
  const written = double ?? plain!.split(' #', 1)[0]!.trimEnd()
  const doubled = (whole: string, name = '') => (scope.lookUp(name) === undefined ? `$${whole}` : whole)
  const dollars = double === undefined ? /\$(?!\{)(\w+)?/g : /(?<!\\)\$(?!\{)(\w+)?/g
  const text = scope.keepsDollars ? written.replace(dollars, doubled) : written
  return interpolated(double === undefined ? text : text.replace(ESCAPE, unescaped), scope)
}

function unescaped(_: string, code: string): string {
  if (code === '$') return '$$'
  if (!code.startsWith('0')) return controlCharacter(code)
  return /^0[0-3][0-7]{2}$/.test(code) ? String.fromCharCode(Number.parseInt(code, 8)) : `\\${code.slice(1)}`
}

/** What a letter after a backslash means in C. Any other character stands for itself. */
export function controlCharacter(letter: string): string {
  return '\x07\b\f\n\r\t\v'['abfnrtv'.indexOf(letter)] ?? letter
}
