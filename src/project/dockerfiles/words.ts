/** The words of `ENV`, `ARG` and `FROM`: their quotes, escapes and references. They resemble those of a shell. */

import { TOO_LONG, VALUE_LENGTH_MAX } from '../variables.ts'
import type { Instruction } from './instructions.ts'

const NAME = /\d+|[@*#?$!-]|[\p{L}\p{Nd}_]*/uy
const OPERATOR = /\}|:?[-+?]|##?|%%?|\/\/?|/y
/** The time to match a pattern grows with a power of their number. */
const STARS_MAX = 2
const DEPTH_MAX = 20

/** The words keep their quotes and escapes. */
export function splitWords({ rest, escapeCharacter }: Instruction): readonly string[] {
  const mark = escapeCharacter === '`' ? '`' : '\\\\'
  return rest.match(new RegExp(`(?:"(?:[^"${mark}]|${mark}.)*"?|'[^']*'?|${mark}.|\\S)+`, 'gs')) ?? []
}

/** `onUnset` receives each variable that has neither a value nor a default. @throws {ProjectError} */
export function wordValue(
  word: string,
  { escapeCharacter, refuse }: Instruction,
  lookUp: (name: string) => string | undefined,
  onUnset?: (name: string) => void,
): string {
  let at = 0
  let depth = 0
  const take = (pattern: RegExp) => {
    pattern.lastIndex = at
    const [taken] = pattern.exec(word)!
    at += taken.length
    return taken
  }
  /** Reads up to `end`, which is undefined for the end of the word. */
  const textUntil = (end: string | undefined): string => {
    let text = ''
    for (let next = word[at++]; next !== end; next = word[at++]) {
      if (next === undefined) return refuse('a quote or a brace is not closed; close it')
      if (end === "'") text += next
      else if (next === '$') text += reference()
      else if (end !== '"' && (next === '"' || next === "'")) text += textUntil(next)
      else if (next !== escapeCharacter) text += next
      else text += end === '"' && !`"$${escapeCharacter}`.includes(word[at] ?? '') ? next : (word[at++] ?? '')
      if (text.length > VALUE_LENGTH_MAX) refuse(TOO_LONG)
    }
    return text
  }
  const reference = (): string => {
    const isBraced = take(/\{?/y) !== ''
    const name = take(NAME)
    const operator = isBraced ? take(OPERATOR) : '}'
    if (name === '' && !isBraced) return '$'
    if (name === '' || operator === '' || ++depth > DEPTH_MAX)
      refuse(`a reference to a variable is malformed; correct it, or write ${escapeCharacter}$ for a dollar sign`)
    const value = lookUp(name)
    if (value === undefined && !/[-+?]/.test(operator)) onUnset?.(name)
    const start = at
    const pattern = operator.startsWith('/') ? textUntil('/') : undefined
    const argument = operator === '}' ? '' : textUntil('}')
    depth--
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined
    if (operator.endsWith('+')) return isSet ? argument : ''
    if (operator.endsWith('-')) return isSet ? value! : argument
    if (operator.endsWith('?') && !isSet) refuse(`the argument ${name} is required, but has no value; give it one`)
    if (!/[#%/]/.test(operator)) return value ?? ''
    const isPlain = !/[\\`$]/.test(word.slice(start, at)) && (pattern ?? argument).split('*').length <= STARS_MAX + 1
    if (!isPlain || pattern === '' || /^[#%]/.test(argument) || (operator === '//' && pattern!.includes('*')))
      refuse('samsa does not read this pattern; write the value out')
    return edited(value ?? '', operator, pattern ?? argument, argument)
  }
  return textUntil(undefined)
}

/** `#` and `%` remove the shortest start or end that matches, and the longest if they are doubled. `/` replaces one match, `//` all. */
function edited(value: string, operator: string, pattern: string, replacement: string): string {
  const reversed = (text: string) => [...text].reverse().join('')
  if (operator.startsWith('%'))
    return reversed(edited(reversed(value), operator.replaceAll('%', '#'), reversed(pattern), ''))
  const source = pattern
    .replace(/[[\]{}.+()|^$/]/g, '\\$&')
    .replaceAll('?', '.')
    .replaceAll('*', operator === '#' ? '.*?' : '.*')
  if (operator.startsWith('#')) return value.replace(new RegExp(`^${source}`, 'u'), '')
  return value.replace(new RegExp(source, operator === '//' ? 'gu' : 'u'), () => replacement)
}
