/** Cuts SQL into tokens as PostgreSQL's lexer does, so that quoted text and comments are never taken for code. */

export interface Token {
  /** A `name` is in double quotes. */
  readonly kind: 'word' | 'name' | 'string' | 'other'
  readonly at: number
  readonly text: string
  /** A word in lower case, or what is between the quotes. */
  readonly value: string
}

const TOKEN = new RegExp(
  [
    /(?<blank>[ \t-\r]+|--[^\n\r]*)/,
    /(?<opening>\/\*|[eE]?'|"|\$(?:[a-zA-Z_\x80-\xff][\w\x80-\xff]*)?\$)/,
    /(?<word>[a-zA-Z_\x80-\xff][\w$\x80-\xff]*)/,
    /::|\$?\d[\d.]*|./,
  ]
    .map(({ source }) => source)
    .join('|'),
  'ys',
)

/** `sql` has one character for each byte. */
export function tokensOf(sql: string): readonly Token[] {
  const tokens: Token[] = []
  for (let at = 0, end = 0; at < sql.length; at = end) {
    TOKEN.lastIndex = at
    const { blank, opening, word } = TOKEN.exec(sql)!.groups!
    end = opening === undefined ? TOKEN.lastIndex : endOf(opening, sql, TOKEN.lastIndex)
    if (blank !== undefined || opening === '/*') continue
    const text = sql.slice(at, end)
    if (opening !== undefined)
      tokens.push({ kind: opening === '"' ? 'name' : 'string', at, text, value: unquoted(text, opening) })
    else if (word === undefined) tokens.push({ kind: 'other', at, text, value: text })
    else tokens.push({ kind: 'word', at, text, value: text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()) })
  }
  return tokens
}

/** Tokens as text that patterns can match, with a space after each. A string is `'`, and a quoted name is `"`. */
export function outlineOf(tokens: readonly Token[]): string {
  return tokens.map(({ kind, value }) => (kind === 'string' ? "' " : kind === 'name' ? '" ' : `${value} `)).join('')
}

function endOf(opening: string, sql: string, from: number): number {
  if (opening[0] === '$') return sql.includes(opening, from) ? sql.indexOf(opening, from) + opening.length : sql.length
  const marks = { '/*': /\/\*|\*\//g, '"': /""?/g, "'": /''?/g }[opening] ?? /\\.|''?/gs
  marks.lastIndex = from
  for (let depth = 1; depth > 0; ) {
    const mark = marks.exec(sql)?.[0]
    if (mark === undefined) return sql.length
    if (mark === '/*') depth++
    else if (mark === '*/' || mark.length === 1) depth--
  }
  return marks.lastIndex
}

function unquoted(text: string, opening: string): string {
  const quote = opening.at(-1)!
  if (quote === '$') return text.slice(opening.length, -opening.length)
  return text.slice(opening.length, -1).replaceAll(quote + quote, quote)
}
