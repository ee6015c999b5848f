/** References to variables, as Docker Compose and the shell write them. samsa's own environment is never used for them. */

import { secrets } from '../real/secrets/secrets.ts'
import { readEnvFile, readText } from './project-files.ts'

export type Variables = Readonly<Record<string, string>>

/** A default may have two further levels of braces. */
const REFERENCE = /\$(?:\$|([A-Za-z_]\w*)|\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*))?\})/g
/** Values that refer to each other could double with each line. */
const VALUE_LENGTH_MAX = 2 ** 16

/** Replaces `$A`, `${A}`, `${A:-default}`, `${A:+other}`, `${A:?error}` and `$$`. An unknown variable is empty. */
export function expanded(text: string, variables: Variables): string {
  return text
    .replace(REFERENCE, (_, ...[bare, name = bare, colon, operator, word = '']: (string | undefined)[]) => {
      if (name === undefined) return '$'
      const value = Object.hasOwn(variables, name) ? variables[name] : undefined
      const isSet = colon ? Boolean(value) : value !== undefined
      if (operator === '+') return isSet ? expanded(word, variables) : ''
      return operator === '-' && !isSet ? expanded(word, variables) : (value ?? '')
    })
    .slice(0, VALUE_LENGTH_MAX)
}

/** Reads an env file as Compose does: a value outside single quotes may refer to earlier lines and to `outer`. */
export function readExpandedEnvFile(path: string | URL, outer: Variables = {}): Variables {
  const quoted = readText(path).matchAll(/^[ \t]*(?:export )?([\w.-]+) *= *'/gm)
  const literal = new Set([...quoted].map(([, name]) => name))
  const own = { ...readEnvFile(path) }
  const known = { ...outer }
  for (const [name, value] of Object.entries(own)) {
    own[name] = literal.has(name) ? value : expanded(value, known)
    known[name] = own[name]
  }
  secrets.learnSettings(own)
  return own
}
