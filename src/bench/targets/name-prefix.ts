/** The start of the names of a benchmark's topics, groups and transactional ids. */

import { randomInt } from 'node:crypto'

export const USUAL_PREFIX = 'samsa-bench'
export const PREFIX_RULE = 'up to 100 letters, digits, . _ and -, and does not start with . or -'

/** The name of a changelog topic contains the prefix twice, and has at most 249 characters. */
export function isPrefix(text: string): boolean {
  return /^\w[\w.-]{0,99}$/.test(text)
}

/** A name that no other benchmark uses, even if it starts at the same time in another container. */
export function uniqueName(prefix = USUAL_PREFIX): string {
  return `${prefix}-${Date.now().toString(36)}-${randomInt(36 ** 7).toString(36)}`
}
