/**
 * Rewrites what reads the real clock and is syntax, so that it cannot be redefined in the server:
 *
 *     CURRENT_TIMESTAMP      →  "current_timestamp"()        a function of `overrides.ts`, which gives its column the same name
 *     'now'::timestamptz     →  samsa_time('now')::timestamptz
 *     SET lock_timeout = 50  →  SET samsa.lock_timeout = 50  a setting that the server only stores
 *
 * It also rewrites the bodies of functions, but not SQL that they build at run time.
 */

import { OWNER } from '../protocol/backend.ts'
import { outlineOf, type Token, tokensOf } from './tokens.ts'

export const timeouts = [
  'statement_timeout',
  'lock_timeout',
  'transaction_timeout',
  'idle_in_transaction_session_timeout',
  'idle_session_timeout',
] as const

export type Timeout = (typeof timeouts)[number]

/** The settings that would start a real timer. */
export const timerSettings: readonly string[] = [...timeouts, 'deadlock_timeout']

/** With the type of each. */
export const timeKeywords: ReadonlyMap<string, string> = new Map([
  ['current_timestamp', 'timestamptz'],
  ['localtimestamp', 'timestamp'],
  ['current_time', 'timetz'],
  ['localtime', 'time'],
  ['current_date', 'date'],
])

const TIME_TEXT = /^(now(\(\))?|today|tomorrow|yesterday)$/i
const TIME_TYPE = /^(date|time(stamp)?(tz)?)$/
const CAST_TO_TIME = /^(:: text (\) )?)?(::|as) (date|time(stamp)?(tz)?) /
/** Clients know the one database under any name. */
const BEFORE_DATABASE = /\b(alter|(comment|all|privileges|connect|create|temp|temporary) on) database $/
/** A pattern looks at this many tokens on each side. */
const CONTEXT = 5

export interface Findings {
  /** The timeouts that it mentions, each with the literal that it assigns, if any. */
  readonly timeouts: Map<string, string | undefined>
  /** Its own tokens, and those of each function's body. */
  readonly code: (readonly Token[])[]
  /** What is not simulated faithfully. */
  readonly warnings: string[]
}

export function rewrite(sql: string, findings: Findings, tokens = tokensOf(sql)): string {
  findings.code.push(tokens)
  let [result, end] = ['', 0]
  for (const [index, { at, text, kind }] of tokens.entries()) {
    const replacement = kind === 'other' ? undefined : replacementOf(tokens, index, findings)
    if (replacement === undefined) continue
    result += sql.slice(end, at) + replacement
    end = at + text.length
  }
  return result + sql.slice(end)
}

function replacementOf(tokens: readonly Token[], index: number, findings: Findings): string | undefined {
  const { kind, value, text } = tokens[index]!
  const [previous, next] = [tokens[index - 1], tokens[index + 1]]
  const follows = (pattern: RegExp) => pattern.test(outlineOf(tokens.slice(Math.max(0, index - CONTEXT), index)))
  if (timerSettings.includes(value)) {
    const isOfFunction = kind === 'string' && follows(/\b(set_config|current_setting) \( $/)
    if (!isOfFunction && (!follows(/\b(set( local| session)?|reset|show) $/) || follows(/\bupdate [^;]*$/)))
      return undefined
    findings.timeouts.set(value, ['=', 'to', ','].includes(next?.value ?? '') ? tokens[index + 2]?.value : undefined)
    return isOfFunction ? `'samsa.${value}'` : `samsa.${value}`
  }
  if (kind !== 'string') {
    if (previous?.value === 'database' && follows(BEFORE_DATABASE)) return OWNER
    if (isTypedTime(tokens[index], next)) return ''
    if (kind === 'name' || !timeKeywords.has(value) || follows(/(\bas|\.) $/)) return undefined
    return next?.text === '(' ? `"${value}"` : `"${value}"()`
  }
  if (TIME_TEXT.test(value)) {
    if (isTypedTime(previous, tokens[index])) return `samsa_time(${text})::${previous!.value}`
    if (CAST_TO_TIME.test(outlineOf(tokens.slice(index + 1, index + 1 + CONTEXT)))) return `samsa_time(${text})`
    findings.warnings.push(`the text '${value}'; as a time it is read from the real clock, so use now() or a cast`)
  }
  if (previous?.kind !== 'word' || /^e/i.test(text) || !follows(/\b(as|do( language \S+)?) $/)) return undefined
  const body = rewrite(value, findings)
  if (body === value) return undefined
  const quote = text.slice(0, text.indexOf('$', 1) + 1)
  return text[0] === '$' ? quote + body + quote : `'${body.replaceAll("'", "''")}'`
}

/** `timestamp 'now'`. */
function isTypedTime(type: Token | undefined, literal: Token | undefined): boolean {
  return (
    literal?.kind === 'string' && type?.kind === 'word' && TIME_TYPE.test(type.value) && TIME_TEXT.test(literal.value)
  )
}
