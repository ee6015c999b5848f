/** The result of one check of `samsa doctor`, and its text and JSON forms. */

import { printable } from '../../render/printable.ts'

/** A `note` is worth knowing, but clients can work. Only `wrong` makes the command fail. */
export type Result = 'ok' | 'note' | 'wrong'

export interface Finding {
  /** What was checked, such as `broker 1` or `port`. */
  readonly check: string
  readonly result: Result
  /** What was observed, without a final full stop. It may contain text from the network. */
  readonly message: string
  /** What to do about it. */
  readonly next?: string
}

/** Formats a finding as one line. Control characters from the network are escaped. */
export function lineOf({ check, result, message, next }: Finding): string {
  const advice = next === undefined ? '' : `; ${next}`
  return `${result.padEnd(5)}  ${printable(`${check}: ${message}${advice}`)}`
}

/**
 * Formats all findings as one JSON object. Everything except printable ASCII is escaped, including the C1 control
 * characters.
 */
export function jsonOf(findings: readonly Finding[]): string {
  const isOk = findings.every(({ result }) => result !== 'wrong')
  return JSON.stringify({ ok: isOk, checks: findings }).replace(/[^ -~]/g, escaped)
}

function escaped(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
}
