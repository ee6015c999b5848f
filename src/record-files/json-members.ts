/** The members of a JSON object as they are written. `JSON.parse` rounds large numbers and drops members with a repeated name. */

export interface JsonMember {
  readonly name: string
  /** The JSON text of the value, without the white space around it. */
  readonly source: string
}

/** Splits an object into its members, in their order. `text` must be valid JSON. */
export function jsonMembers(text: string): readonly JsonMember[] {
  const members: JsonMember[] = []
  let depth = 0
  let nameAt = 0
  let colonAt = -1
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    if (character === '"') at = closingQuote(text, at)
    else if (character === '{' || character === '[') {
      if (++depth === 1) nameAt = at + 1
    } else if (depth > 1) {
      if (character === '}' || character === ']') depth--
    } else if (character === ':') colonAt = at
    else if ((character === ',' || character === '}') && colonAt >= 0) {
      members.push({ name: nameIn(text.slice(nameAt, colonAt)), source: text.slice(colonAt + 1, at).trim() })
      nameAt = at + 1
    }
  }
  return members
}

/** The text must have one. */
export function closingQuote(text: string, openingAt: number): number {
  for (let at = text.indexOf('"', openingAt + 1); ; at = text.indexOf('"', at + 1)) {
    let backslashes = 0
    while (text[at - backslashes - 1] === '\\') backslashes++
    if (backslashes % 2 === 0) return at
  }
}

function nameIn(quoted: string): string {
  return quoted.includes('\\') ? JSON.parse(quoted) : quoted.trim().slice(1, -1)
}
