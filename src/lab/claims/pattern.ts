/**
 * A pattern matches whole words and numbers anywhere in a text, and `*` stands for any text. Case and typography do not count,
 * because a writer types `31-47` for `31–47`, and cannot see that a space is a non-breaking one.
 */

const RANGE = /(\d+)–(\d+)/g

/** Whether the text contains the pattern's words. */
export function matcherOf(pattern: string): (text: string) => boolean {
  const plain = plainOf(pattern).trim()
  // `broker 1` must not match `broker 12`, nor `5 s` match `2.5 s`, but a pattern may begin or end with punctuation.
  const before = /^\d/.test(plain) ? /\b(?<!\d[.,]|\B-)/.source : /^\w/.test(plain) ? '\\b' : ''
  const after = /\d$/.test(plain) ? /\b(?![.,]\d)/.source : /\w$/.test(plain) ? '\\b' : ''
  const expression = new RegExp(`${before}${plain.split('*').map(RegExp.escape).join('.*')}${after}`, 'i')
  return (text) => expression.test(plainOf(text))
}

/** As `matcherOf`, but a number is also found in a range: `processes 28–30` refutes that nothing `processes 29`. */
export function mentionOf(pattern: string): (text: string) => boolean {
  const matches = matcherOf(pattern)
  const numbers = pattern.match(/\d+/g)?.map(Number) ?? []
  const narrowed = (text: string, number: number): string =>
    text.replace(RANGE, (range, first, last) =>
      Number(first) <= number && number <= Number(last) ? `${number}` : range,
    )
  return (text) => matches(text) || numbers.some((number) => matches(narrowed(text, number)))
}

function plainOf(text: string): string {
  return text
    .replace(/\s+/g, ' ')
    .replace(/[\p{Pd}−]/gu, '-')
    .replace(/[‘’]/g, "'")
    .replace(/[“”]/g, '"')
    .replaceAll('→', '->')
}
