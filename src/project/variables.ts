/** References to variables, as Docker Compose and the shell write them. */

export type Variables = Readonly<Record<string, string>>

/** What references are replaced with. */
export interface Scope {
  readonly lookUp: (name: string) => string | undefined
  /** Stands in for a variable that is unset and has no default. `written` is the reference. */
  readonly standIn?: (name: string, written: string) => string | undefined
  /** Receives a clause that says what is wrong and what to do. If it returns, the result is not exact. */
  readonly refuse: (problem: string) => void
}

/** Values that refer to each other could double with each line. Linux passes no longer variable to a program. */
export const VALUE_LENGTH_MAX = 2 ** 17
export const TOO_LONG = 'a value grows beyond 128 KiB; shorten it'
const DEPTH_MAX = 20
const REFERENCE = /\$(?:(\$)|([A-Za-z_]\w*)|\{(?:([A-Za-z_]\w*)(?:\}|(:?)([-+?])))?)/g

/** Replaces `$A`, `${A}`, `${A:-default}`, `${A:+other}`, `${A:?error}`, these without the colon, and `$$`, as Compose does. */
export function interpolated(text: string, scope: Scope, depth = 0): string {
  const references = new RegExp(REFERENCE)
  let result = ''
  let at = 0
  for (let match = references.exec(text); match !== null; match = references.exec(text)) {
    const [written, dollar, bare, name = bare, colon, operator] = match
    result += text.slice(at, match.index)
    const end = operator === undefined ? references.lastIndex : closingBrace(text, references.lastIndex) + 1
    if (dollar === undefined && (name === undefined || end === 0 || depth > DEPTH_MAX)) {
      scope.refuse('a reference to a variable is malformed; close its brace, or write $$ for a dollar sign')
      return result + text.slice(match.index)
    }
    const word = () => interpolated(text.slice(references.lastIndex, end - 1), scope, depth + 1)
    result += dollar ?? replacement({ name: name!, written, operator, emptyIsUnset: colon === ':', word }, scope)
    if (result.length > VALUE_LENGTH_MAX) {
      scope.refuse(TOO_LONG)
      return ''
    }
    at = end
    references.lastIndex = end
  }
  return result + text.slice(at)
}

/** For a word of a command that a shell would run. An unknown variable is empty, and what is no reference stays. */
export function expanded(text: string, variables: Variables): string {
  return interpolated(text, { lookUp: (name) => valueIn(variables, name), refuse: () => undefined })
}

/** Never returns what every object inherits, such as `constructor`. */
export function valueIn(variables: Variables, name: string): string | undefined {
  return Object.hasOwn(variables, name) ? variables[name] : undefined
}

interface Reference {
  readonly name: string
  readonly written: string
  readonly operator: string | undefined
  readonly emptyIsUnset: boolean
  readonly word: () => string
}

function replacement({ name, written, operator, emptyIsUnset, word }: Reference, scope: Scope): string {
  const counts = (value: string | undefined) => value !== undefined && !(emptyIsUnset && value === '')
  const own = scope.lookUp(name)
  if (operator === '+') return counts(own) ? word() : ''
  if (operator === '-') return counts(own) ? own! : word()
  const value = own ?? scope.standIn?.(name, operator === undefined ? written : '')
  if (operator === '?' && !counts(value))
    scope.refuse(`the variable ${name} is required, but has no value; set it in .env or in your shell`)
  return value ?? ''
}

/** Returns -1 if the line has none. Compose skips the character after an opening brace, and takes the last brace if none matches. */
function closingBrace(text: string, start: number): number {
  let open = 1
  let at = start
  for (; at < text.length && text[at] !== '\n'; at++) {
    if (text[at] === '}' && --open === 0) return at
    if (text[at] !== '{') continue
    open++
    if (text[at + 1] !== '\n') at++
  }
  const last = text.lastIndexOf('}', at)
  return last < start ? -1 : last
}
