/**
 * Diagnostics for hand-written JSON: the line and cause of a syntax error, and the line of a value. `JSON.parse` does
 * not report these on every version of Node.
 */

import type { JsonPath } from '../sim/checks/checks.ts'

export type ParsedJson = { readonly value: unknown } | { readonly problem: string }

/** Returns the value of a JSON text, or the line and cause of its syntax error. */
export function parseJson(text: string): ParsedJson {
  try {
    return { value: JSON.parse(text) as unknown }
  } catch {
    return {
      problem:
        wholeProblem(text) ??
        stopProblem(
          text,
          walk(text, () => undefined),
        ),
    }
  }
}

/** The line, counted from 1, on which the value at `path` begins. If the value is missing, that of its nearest ancestor. */
export function lineOfValue(text: string, path: JsonPath): number {
  let nearest = { depth: 0, at: 0 }
  walk(text, (place, at) => {
    const isOnTheWay = place.length <= path.length && place.every((key, index) => key === path[index])
    if (isOnTheWay && place.length >= nearest.depth) nearest = { depth: place.length, at }
  })
  return lineAt(text, nearest.at)
}

/** The first field that occurs twice in one object of a valid JSON text. `JSON.parse` would silently keep the last value. */
export function repeatedField(text: string): { readonly path: JsonPath; readonly line: number } | undefined {
  /** For each depth, the names seen so far in the object that is open there. */
  const seen: (Set<string> | undefined)[] = []
  let found: { readonly path: JsonPath; readonly line: number } | undefined
  walk(text, (path, at) => {
    seen.length = path.length
    const name = path.at(-1)
    if (typeof name !== 'string' || found !== undefined) return
    const names = seen[path.length - 1] ?? new Set()
    if (names.has(name)) found = { path: [...path], line: lineAt(text, at) }
    seen[path.length - 1] = names.add(name)
  })
  return found
}

/** Recognises files that are not JSON at all. */
function wholeProblem(text: string): string | undefined {
  const start = text.trimStart()
  const line = lineAt(text, text.length - start.length)
  if (start === '') return 'the file is empty'
  if (/^<(!doctype|html|head|body|\?xml)/i.test(start)) return `line ${line} begins an HTML page; save the file itself`
  if (start.startsWith('```')) return `line ${line} is a Markdown fence; delete the lines that begin with \`\`\``
  return undefined
}

/** The position of a syntax error. */
interface Stop {
  readonly at: number
  /** The last valid token, if it was a bracket, comma or colon. Undefined after a value or at the start. */
  readonly before: { readonly mark: string; readonly at: number } | undefined
  readonly wants: Wanted
}

function stopProblem(text: string, stop: Stop | undefined): string {
  // This is the only error that `walk` accepts and `JSON.parse` rejects.
  if (stop === undefined) return 'a string in it has a control character, which JSON does not allow'
  const { at, before, wants } = stop
  const rest = text.slice(at)
  const line = `line ${lineAt(text, at)}`
  if (rest === '') return `the text ends too early, in ${line}; a part of it is missing`
  if (/^(\/\/|\/\*|#)/.test(rest)) return `${line} has a comment, which JSON does not allow; delete it`
  if (before?.mark === ',' && /^[}\]]/.test(rest)) {
    return `line ${lineAt(text, before.at)} has a comma before the closing ${rest[0]}, which JSON does not allow; delete it`
  }
  if (/^['‘’‚“”„«]/.test(rest)) return `${line} has ${rest[0]} where JSON has a straight double quote (")`
  if (/^(<{7}|={7}|>{7})/.test(rest)) return `${line} is a merge conflict marker; resolve the conflict`
  if (rest.startsWith('```')) return `${line} is a Markdown fence; delete the lines that begin with \`\`\``
  if (wants === 'the end') return `${line} continues after the end of the JSON value`
  const found = /^(?:[\w.+-]+|.)/su.exec(rest)?.[0] ?? ''
  return `${line} has ${JSON.stringify(found.slice(0, 40))} where ${wants} belongs`
}

/** Lines are counted from 1. */
function lineAt(text: string, at: number): number {
  return text.slice(0, at).split(/\r\n|\r|\n/).length
}

type Wanted = 'a value' | 'a name in double quotes' | 'a colon' | 'a comma' | 'the end'

const SPACE = /[ \t\r\n]*/y
const TOKEN = /[{}[\],:]|(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\w.])/y
const STRING_PART = /[^"\\\t\r\n]+|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y

/** Scans a text and calls `onValue` at the start of each value. Returns the first syntax error, if there is one. */
function walk(text: string, onValue: (path: JsonPath, at: number) => void): Stop | undefined {
  /** The current name or index in each open object or array. */
  const path: (string | number)[] = []
  let wants: Wanted = 'a value'
  let before: Stop['before']
  let at = 0
  for (;;) {
    at += matchAt(SPACE, text, at).length
    const token = text[at] === '"' ? stringAt(text, at) : matchAt(TOKEN, text, at)
    const last = path.at(-1)
    const closes = typeof last === 'number' ? ']' : '}'
    const isClosing =
      last !== undefined && token === closes && (wants === 'a comma' || before?.mark === opening(closes))
    if (token === '') return wants === 'the end' && at === text.length ? undefined : { at, before, wants }
    if (isClosing) {
      path.pop()
      wants = path.length === 0 ? 'the end' : 'a comma'
    } else if (wants === 'a value' && !/^[}\],:]/.test(token)) {
      onValue(path, at)
      if (token === '{' || token === '[') path.push(token === '{' ? '' : 0)
      if (token === '{') wants = 'a name in double quotes'
      else if (token !== '[') wants = path.length === 0 ? 'the end' : 'a comma'
    } else if (wants === 'a name in double quotes' && token.startsWith('"')) {
      path[path.length - 1] = JSON.parse(token) as string
      wants = 'a colon'
    } else if (wants === 'a colon' && token === ':') wants = 'a value'
    else if (wants === 'a comma' && token === ',') {
      if (typeof last === 'number') path[path.length - 1] = last + 1
      wants = typeof last === 'number' ? 'a value' : 'a name in double quotes'
    } else return { at, before, wants }
    before = /^[{}[\],:]/.test(token) ? { mark: token, at } : undefined
    at += token.length
  }
}

/** The string that starts at `at`, with its quotes; empty if it is invalid. A single pattern would overflow the stack on many escapes. */
function stringAt(text: string, at: number): string {
  let end = at + 1
  for (let part = matchAt(STRING_PART, text, end); part !== ''; part = matchAt(STRING_PART, text, end))
    end += part.length
  return text[end] === '"' ? text.slice(at, end + 1) : ''
}

function opening(closing: string): string {
  return closing === ']' ? '[' : '{'
}

/** The match of a sticky pattern at this position, or an empty string. */
function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at
  return pattern.exec(text)?.[0] ?? ''
}
