/**
 * The cause of a failed case.
 *
 * A call of `ensure` has no name, and its message has the values of one case. So its clause is the constant text of that call in the
 * source, which stays the same when the code around it changes or is bundled.
 */

import { readFileSync } from 'node:fs'
import { type Token, tokenizer, tokTypes } from 'acorn'
import { withoutParticulars } from '../../campaign/violation-cause.ts'
import type { Cause } from '../../search/ledger/cause.ts'
import { type Description, Violation } from './property.ts'

const FRAME = /^ +at (?:async )?(?:(?<callee>[^(]+) \()?(?<file>.+):(?<line>\d+):(?<column>\d+)\)?$/gm
/** The functions that check on behalf of their callers. A bundler may number their names. */
const CHECKING = /(^|[.#])(ensure\w*|differ\d*)$/
const CALL_LINES_MAX = 40
const CLAUSE_LENGTH_MAX = 200

/** By the places of the calls, because shrinking meets one of them hundreds of times. */
const clauses = new Map<string, string>()

/** The properties of one part share their checks, so the part stands for them all. */
export function failureCause(error: unknown, { name, parts }: Description): Cause {
  if (!(error instanceof Violation))
    return { check: 'a part does not throw', clause: withoutParticulars(String(error)) }
  if (error.identity !== undefined) return error.identity
  const frames = [...(error.stack ?? '').matchAll(FRAME)].map(({ groups }) => groups!)
  const { file, line, column } = frames.find(({ callee = '' }) => !CHECKING.test(callee))!
  const place = `${file}:${line}:${column}`
  if (!clauses.has(place)) clauses.set(place, wordingOf(sourceFrom(file!, Number(line), Number(column))))
  return { check: `the model of ${parts[0] ?? name}`, clause: clauses.get(place)! }
}

function sourceFrom(file: string, line: number, column: number): string {
  const lines = readFileSync(file.startsWith('file:') ? new URL(file) : file, 'utf8').split('\n')
  return lines
    .slice(line - 1, line + CALL_LINES_MAX)
    .join('\n')
    .slice(column - 1)
}

/** The phrases in the call with which the source begins. A call without any is known by its names. */
function wordingOf(source: string): string {
  const phrases: string[] = []
  const names: string[] = []
  let depth = 0
  for (const { type, value } of tokenizer(source, { ecmaVersion: 'latest' }) as Iterable<Token & { value: string }>) {
    if (type === tokTypes.parenL) depth++
    else if (type === tokTypes.parenR && --depth <= 0) break
    else if (type === tokTypes.name) names.push(value.replace(/\d+$/, ''))
    else if ((type === tokTypes.string || type === tokTypes.template) && /\w | \w/.test(value))
      phrases.push(value.trim())
  }
  return ([...new Set(phrases)].join(' … ') || names.join(' ')).slice(0, CLAUSE_LENGTH_MAX)
}
