/** Finds parts of a text through the escapes of URLs, JSON, HTML and shells, and replaces them. */

/** `[start, end)` in a text. */
export type Span = readonly [start: number, end: number]

const HIDDEN = '***'
/** A URL in JSON in a line of JSON has three. */
const LAYERS_MAX = 3
/** Each kind is undone on its own, because a password may look like an escape of another kind. */
const ESCAPES = [
  /%[0-7][\da-f]|%[c-f][\da-f](?:%[89ab][\da-f]){1,3}/gi,
  /\\(?:u[\dA-Fa-f]{4}|[nrt]|[^\w\n])/g,
  /&(?:#\d{1,6}|#x[\da-f]{1,5}|amp|lt|gt|quot|apos);/gi,
  /'\\''/g,
]
const CHARACTERS: Readonly<Record<string, string>> = {
  '&amp;': '&',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&apos;': "'",
  '\\n': '\n',
  '\\r': '\r',
  '\\t': '\t',
}

/** The text itself, and what it stands for in each kind of escapes. */
export function readingsOf(text: string): readonly string[] {
  return [...new Set([text, ...ESCAPES.map((kind) => text.replace(kind, characterOf))])]
}

/** What `find` finds in the text as it is, and under each layer of escapes. */
export function spansThroughEscapes(text: string, find: (text: string) => readonly Span[]): readonly Span[] {
  /** How many layers were left when each reading was searched. */
  const searched = new Map<string, number>()
  const search = (reading: string, layers: number): readonly Span[] => {
    if (layers <= (searched.get(reading) ?? -1)) return []
    searched.set(reading, layers)
    const below = ESCAPES.flatMap((kind) => {
      const spans = search(reading.replace(kind, characterOf), layers - 1)
      const origins = spans.length === 0 ? [] : originsIn(reading, kind)
      return spans.map(([start, end]): Span => [origins[start]!, origins[end]!])
    })
    return [...find(reading), ...below]
  }
  return search(text, LAYERS_MAX)
}

/** The text with `***` for the spans, which may overlap. */
export function withoutSpans(text: string, spans: readonly Span[]): string {
  let shown = ''
  let at = 0
  for (const [start, end] of spans.toSorted(([a], [b]) => a - b)) {
    const before = text.slice(at, start)
    const isJsonNumber = /\w": ?$/.test(before) && /^\d+[,}]$/.test(text.slice(start, end + 1))
    if (start > at || shown === '') shown += before + (isJsonNumber ? `"${HIDDEN}"` : HIDDEN)
    at = Math.max(at, end)
  }
  return shown + text.slice(at)
}

/** For each position in the unescaped text, including its end, the position in this one. */
function originsIn(text: string, kind: RegExp): readonly number[] {
  const origins: number[] = []
  let at = 0
  for (const { 0: sequence, index } of text.matchAll(kind)) {
    while (at < index) origins.push(at++)
    for (let left = characterOf(sequence).length; left > 0; left--) origins.push(index)
    at += sequence.length
  }
  while (at <= text.length) origins.push(at++)
  return origins
}

function characterOf(sequence: string): string {
  if (sequence.startsWith('%')) return Buffer.from(sequence.replaceAll('%', ''), 'hex').toString()
  const [, hex, decimal] = /^(?:\\u|&#x)([\da-f]+)|^&#(\d+)/i.exec(sequence) ?? []
  if (hex === undefined && decimal === undefined) return CHARACTERS[sequence.toLowerCase()] ?? sequence.at(-1)!
  return String.fromCodePoint(Number(decimal ?? `0x${hex}`))
}
