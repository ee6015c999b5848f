/**
 * The format of `java.util.Properties`, which Kafka's configuration files use. Each line is `name=value`, `name: value`
 * or `name value`. Comments begin with `#` or `!`, and a trailing backslash continues a line. `\t`, `\n`, `\r`, `\f`
 * and `\uXXXX` are escapes; any other character after a backslash stands for itself.
 */

export interface Property {
  readonly name: string
  readonly value: string
  /** The line on which the property begins, counted from 1. */
  readonly line: number
}

/** The text is malformed. Java rejects it too. */
export class PropertiesError extends Error {
  override readonly name = 'PropertiesError'
  readonly line: number

  constructor(line: number, message: string) {
    super(message)
    this.line = line
  }
}

/** Returns all properties in the order of the text, including those with a repeated name. @throws {PropertiesError} */
export function parseProperties(text: string): readonly Property[] {
  return logicalLines(text).map(({ content, line }) => {
    // The name ends at the first unescaped white space, `=` or `:`.
    const [, name, value] = /^((?:\\[\s\S]|[^\\=: \t\f])*)(?:[ \t\f]*[=:])?[ \t\f]*([\s\S]*)$/.exec(content)!
    return { name: unescaped(name!, line), value: unescaped(value!, line), line }
  })
}

interface LogicalLine {
  readonly content: string
  readonly line: number
}

/** Joins continued lines, and drops comments and blank lines. */
function logicalLines(text: string): readonly LogicalLine[] {
  const lines: LogicalLine[] = []
  let open: LogicalLine | undefined
  for (const [index, natural] of text.split(/\r\n|\r|\n/).entries()) {
    const trimmed = natural.replace(/^[ \t\f]+/, '')
    if (open === undefined && /^([#!]|$)/.test(trimmed)) continue
    const { content, line }: LogicalLine = open ?? { content: '', line: index + 1 }
    const isContinued = /(^|[^\\])(\\\\)*\\$/.test(trimmed)
    const whole = { content: content + (isContinued ? trimmed.slice(0, -1) : trimmed), line }
    // A line with only a backslash does not start a property.
    open = isContinued && whole.content !== '' ? whole : undefined
    if (!isContinued) lines.push(whole)
  }
  return open === undefined ? lines : [...lines, open]
}

const CHARACTERS: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' }

function unescaped(text: string, line: number): string {
  return text.replace(/\\(u[0-9a-fA-F]{4}|[\s\S]|$)/g, (_, escaped: string) => {
    if (escaped === 'u') {
      throw new PropertiesError(line, '\\u takes four hexadecimal digits; write a literal backslash as \\\\')
    }
    if (escaped.length > 1) return String.fromCharCode(Number.parseInt(escaped.slice(1), 16))
    return CHARACTERS[escaped] ?? escaped
  })
}
