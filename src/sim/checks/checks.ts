/** The checks that several parts of a plan share. They apply the limits of a plan. */

import { anyText, type Check, integer, MILLISECONDS, mapOf, problemOf } from '../../world/checks.ts'
import { planLimits } from './limits.ts'

/** A time or duration within a run. */
export const milliseconds = integer(0, planLimits.timeMs, MILLISECONDS)
/** The id of an operation or a fault. */
export const itemId = integer(0, planLimits.id)

/** A short string, such as a name. */
export const text: Check<string> = { ...anyText, maxLength: planLimits.textLength }

/** Settings of a broker or topic. Their names and meaning are checked elsewhere. */
export const settingsShape: Check = { ...mapOf(text, text), maxProperties: planLimits.settings }

export function orNull(check: Check): Check {
  return { rule: (value, at) => (value === null ? undefined : problemOf(check, value, at)) }
}
