/** Matches many names against a client's pattern, as work for `inSlices`. */

import { PATTERN_SIZE_MAX, patternSize } from '../../world/pattern-size.ts'
import type { Patterns } from '../../world/patterns.ts'

/** The work of one step, as characters of names times pattern size. It takes about a millisecond. */
const STEP_WORK = 50_000

/** Returns the items whose names match, in their order, and yields after each step. */
export type Matcher = <T>(items: readonly T[], nameOf: (item: T) => string) => Generator<void, T[]>

/** Compiles a pattern in RE2's syntax. Returns undefined if it is invalid or too large. */
export function matcherOf(text: string, patterns: Patterns): Matcher | undefined {
  const size = patternSize(text)
  const pattern = size > PATTERN_SIZE_MAX ? undefined : patterns.compile(text)
  if (pattern === undefined || typeof pattern === 'string') return undefined
  return function* <T>(items: readonly T[], nameOf: (item: T) => string) {
    const matched: T[] = []
    let work = 0
    for (const item of items) {
      const name = nameOf(item)
      if (pattern.matches(name)) matched.push(item)
      work += name.length * size
      if (work < STEP_WORK) continue
      work = 0
      yield
    }
    return matched
  }
}
