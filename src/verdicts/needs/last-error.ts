/** The text of an error that a process has logged. */

import type { LogMessage } from '../../render/log-reader.ts'

const CAUSE = /^\s*(caused by: |\[?cause\]?: )|^[\w.$]*(Error|Exception)\b/i

/** Its first line with its innermost cause, which usually says what is missing. */
export function errorTextOf({ what, details = [] }: Pick<LogMessage, 'what' | 'details'>): string {
  const cause = details.findLast((line) => CAUSE.test(line)) ?? (what.endsWith(':') ? details[0] : undefined)
  return cause === undefined ? what : `${what} ${cause.trim()}`
}
