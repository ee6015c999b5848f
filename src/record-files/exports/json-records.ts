/**
 * Splits JSON text into records: the elements of an array, or values that follow each other. It works on the text, because
 * parsing would round 64-bit ids, and because the end of a large file is missing. Only white space between tokens is removed.
 */

import { jsonIn } from '../../world/caught.ts'

/**
 * Returns undefined if the text is not JSON. If `isCut`, the last record may be incomplete, and is then left out. If that would drop
 * most of the text, no records are returned, because the few before it do not stand for the file.
 */
export function jsonRecords(text: string, isCut: boolean): readonly string[] | undefined {
  const records: string[] = []
  const splitter = new JsonSplitter()
  for (const record of splitter.split(text)) {
    if (splitter.hasStrayText || !isJson(record)) return undefined
    records.push(record)
  }
  if (isCut && splitter.pendingLength > text.length / 2) return []
  return !splitter.isOpen || isCut ? records : undefined
}

export class JsonSplitter {
  /** How many arrays have begun at the top level. */
  arrayCount = 0
  /** Whether there was text outside all brackets. */
  hasStrayText = false
  /** Whether the last text ended within a string. */
  endsInString = false
  #record = ''
  #depth = 0
  #isInList = false
  #endsInWord = false

  get isOpen(): boolean {
    return this.#depth > 0
  }

  /** The length of the incomplete record. */
  get pendingLength(): number {
    return this.#record.length
  }

  /** Takes one or more whole lines. It does not validate what it yields, and it yields the whole text if a part of it is stray. */
  *split(text: string): Generator<string> {
    // Two numbers on two lines must not become one.
    let gap = /^\s*[\w.]/.test(text) && this.#endsInWord ? ' ' : ''
    let last = ''
    for (const token of tokensOf(text)) {
      last = token
      if (this.#depth === 0) {
        if (token !== '[' && token !== '{') {
          this.hasStrayText = true
          return yield text
        }
        this.#isInList = token === '['
        if (this.#isInList) this.arrayCount++
      }
      if (token === '[' || token === '{') this.#depth++
      const isSeparator = this.#isInList && this.#depth === 1 && (token === '[' || token === ',' || token === ']')
      if (token === ']' || token === '}') this.#depth--
      if (!isSeparator) this.#record += gap + token
      gap = ''
      this.#endsInWord = !'[]{},:'.includes(token)
      if (this.#record === '' || (!isSeparator && this.#depth > 0)) continue
      yield this.#record
      this.#record = ''
    }
    this.endsInString = last.startsWith('"') && !isJson(last)
  }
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

export function isJson(text: string): boolean {
  return jsonIn(text) !== undefined
}
