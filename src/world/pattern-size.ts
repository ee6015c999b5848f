/** Limits the patterns that clients send, before they are compiled. */

/** The largest pattern that a broker compiles. */
export const PATTERN_SIZE_MAX = 1000

/** The size of a pattern: its characters, counted as often as `{n}` repeats them. The cost of matching grows with it. */
export function patternSize(pattern: string): number {
  if (pattern.length > PATTERN_SIZE_MAX) return pattern.length
  const mayIgnoreCase = /\(\?[a-zA-Z]*i/.test(pattern)
  /** The sizes of the open groups, outermost first. */
  const open = [0]
  /** The size of what a repetition would repeat. */
  let operand = 0
  for (const [token, least, most] of pattern.matchAll(TOKEN)) {
    let added = token.length
    if (least !== undefined) added = operand * (Math.max(Number(least), Number(most ?? 0), 1) - 1)
    else if (token === ')' && open.length > 1) added = open.pop()! + 1
    else if (mayIgnoreCase && token.startsWith('[')) added += FOLDED_RANGE_SIZE * (token.match(WIDE_RANGE)?.length ?? 0)
    operand = least !== undefined || KEEPS_OPERAND.test(token) ? operand + added : added
    if (operand > Number.MAX_SAFE_INTEGER) return operand
    if (token === '(') open.push(0)
    else open[open.length - 1]! += added
  }
  return open.reduce((sum, size) => sum + size)
}

/** Quoted text, flags, an escape, a class, a repetition with its bounds, or a character. */
const TOKEN =
  /\\Q.*?(?:\\E|$)|\(\?[a-zA-Z-]*\)|\\[xpP]\{[^}]*\}|\\.|\[\^?\]?(?:\\.|\[:\^?\w+:\]|[^\]\\])*\]|\{(\d+)(?:,(\d*))?\}|./gsu
/** A repetition after one of these tokens still repeats what came before the token. */
const KEEPS_OPERAND = /^(?:[*+?]|\(\?.*\)|\\Q\\E)$/
/** A range that may end beyond ASCII. To ignore case, the compiler visits each of its characters, which takes up to 5 ms. */
const WIDE_RANGE = /-(?:\\x\{|[^\0-\x7f])/g
const FOLDED_RANGE_SIZE = 200
