/**
 * Splits JSON text into records: the elements of an array, or values that follow each other. It works on the text, because
 * parsing would round 64-bit ids, and because the end of a large file is missing. Only white space between tokens is removed.
 */

/** Returns undefined if the text is not JSON. If `isCut`, the last record may be incomplete, and is then left out. */
export function jsonRecords(text: string, isCut: boolean): readonly string[] | undefined {
  const records: string[] = []
  let record = ''
  let depth = 0
  let isInList = false
  for (const token of tokensOf(text)) {
    if (depth === 0) {
      if (token !== '[' && token !== '{') return undefined
      isInList = token === '['
    }
    if (token === '[' || token === '{') depth++
    const isSeparator = isInList && depth === 1 && (token === '[' || token === ',' || token === ']')
    if (token === ']' || token === '}') depth--
    if (!isSeparator) record += token
    if (record === '' || (!isSeparator && depth > 0)) continue
    if (!isJson(record)) return undefined
    records.push(record)
    record = ''
  }
  return depth === 0 || isCut ? records : undefined
}

/** Strings, brackets, commas, and what is between them without the white space around it. */
function* tokensOf(text: string): Generator<string> {
  const next = /["[\]{},:]|[^"[\]{},: \t\r\n][^"[\]{},:]*/g
  for (let found = next.exec(text); found !== null; found = next.exec(text)) {
    if (found[0] === '"') {
      let end = next.lastIndex
      while (end < text.length && text[end] !== '"') end += text[end] === '\\' ? 2 : 1
      next.lastIndex = end + 1
    }
    yield text.slice(found.index, next.lastIndex).trimEnd()
  }
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
