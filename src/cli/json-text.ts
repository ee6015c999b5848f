/**
 * Diagnostics for hand-written JSON: the line and cause of a syntax error, and the line of a value. `JSON.parse` does
 * not report these in terms that help the author.
 */

import { type JSONVisitor, printParseErrorCode, visit } from 'jsonc-parser'
import { unlessThrown } from '../world/caught.ts'
import type { JsonPath } from '../world/problem.ts'

export type ParsedJson = { readonly value: unknown } | { readonly problem: string }

/** Returns the value of a JSON text, or the line and cause of its syntax error. */
export function parseJson(text: string): ParsedJson {
  try {
    return { value: JSON.parse(text) as unknown }
  } catch {
    return { problem: wholeProblem(text) ?? stopProblem(text, firstStop(text)) }
  }
}

/** The line, counted from 1, on which the value at `path` begins. If the value is missing, that of its nearest ancestor. */
export function lineOfValue(text: string, path: JsonPath): number {
  let nearest = { depth: 0, line: 0 }
  const onValue = (_at: number, _length: number, line: number, _column: number, pathOf: () => JsonPath) => {
    const place = pathOf()
    const isOnTheWay = place.every((key, index) => key === path[index])
    if (isOnTheWay && place.length >= nearest.depth) nearest = { depth: place.length, line }
    return isOnTheWay
  }
  // Without the handlers for ends, the visitor would not resume after a value that it has skipped.
  walk(text, {
    onObjectBegin: onValue,
    onArrayBegin: onValue,
    onLiteralValue: (_value, ...place) => onValue(...place),
    onObjectEnd: () => undefined,
    onArrayEnd: () => undefined,
  })
  return nearest.line + 1
}

/** The first field that occurs twice in one object of a valid JSON text. `JSON.parse` would silently keep the last value. */
export function repeatedField(text: string): { readonly path: JsonPath; readonly line: number } | undefined {
  /** The names seen so far in each open object. */
  const seen: Set<string>[] = []
  let found: { readonly path: JsonPath; readonly line: number } | undefined
  walk(text, {
    onObjectBegin: () => void seen.push(new Set()),
    onObjectEnd: () => seen.pop(),
    onObjectProperty(name, _at, _length, line, _column, pathOf) {
      if (seen.at(-1)?.has(name)) found ??= { path: [...pathOf(), name], line: line + 1 }
      seen.at(-1)?.add(name)
    },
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
  readonly hasControlCharacter?: boolean
  readonly wants: Wanted
}

function stopProblem(text: string, stop: Stop | undefined): string {
  if (stop === undefined) return 'it has thousands of brackets inside each other; check that it is the right file'
  const { at, wants, hasControlCharacter } = stop
  const before = text.slice(0, at).trimEnd()
  const rest = text.slice(at)
  const line = `line ${lineAt(text, at)}`
  if (hasControlCharacter) return `a string in it has a control character in ${line}, which JSON does not allow`
  if (rest === '') return `the text ends too early, in ${line}; a part of it is missing`
  if (/^(\/\/|\/\*|#)/.test(rest)) return `${line} has a comment, which JSON does not allow; delete it`
  if (before.endsWith(',') && /^[}\]]/.test(rest)) {
    return `line ${lineAt(text, before.length)} has a comma before the closing ${rest[0]}, which JSON does not allow; delete it`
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

/** Returns undefined if the first error comes after more levels of nesting than the stack allows. */
function firstStop(text: string): Stop | undefined {
  /** What follows a comma in each open object or array. */
  const open: Wanted[] = []
  let wants: Wanted = 'a value'
  let stop: Stop | undefined
  const expect = (next: Wanted) => {
    wants = next
  }
  const begin = (element: Wanted) => {
    open.push(element)
    expect(element)
  }
  const afterValue = () => expect(open.length === 0 ? 'the end' : 'a comma')
  const end = () => {
    open.pop()
    afterValue()
  }
  walk(text, {
    onObjectBegin: () => begin('a name in double quotes'),
    onArrayBegin: () => begin('a value'),
    onObjectEnd: end,
    onArrayEnd: end,
    onObjectProperty: () => expect('a colon'),
    onSeparator: (mark) => expect(mark === ',' ? open.at(-1)! : 'a value'),
    onLiteralValue(value, at, length) {
      // `5s` and `007` are wrong values, not numbers that lack a comma.
      if (typeof value === 'number' && /[\w.]/.test(text.charAt(at + length))) stop ??= { at, wants }
      afterValue()
    },
    onError(code, at) {
      // The scanner takes `true;` for one unknown word.
      const keyword = wants === 'a value' ? /^(true|false|null)(?![\w.])/.exec(text.slice(at, at + 6))?.[0] : undefined
      if (keyword !== undefined) afterValue()
      stop ??= {
        at: at + (keyword?.length ?? 0),
        wants,
        hasControlCharacter: printParseErrorCode(code) === 'InvalidCharacter',
      }
    },
  })
  return stop
}

/** The visitor is recursive, so it ends early in a text with thousands of levels. */
function walk(text: string, visitor: JSONVisitor): void {
  unlessThrown(RangeError, () => visit(text, visitor, { disallowComments: true }))
}
