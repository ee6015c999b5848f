/** The files of one directory by extension and offset. A log has many files and changes few, so only new names are parsed. */

import { countWhile } from '../../world/binary-search.ts'

export interface FileName {
  readonly name: string
  /** What follows the last dot. */
  readonly extension: string
  /** The offset in a name of the form `<offset>.<extension>`. Otherwise it is -1. */
  readonly offset: number
}

type Entries = readonly { readonly name: string }[]

/** The number of digits of the offset in a file name. */
const DIGITS = 20
const NO_FILES: readonly FileName[] = []

export class Listing {
  #entries: Entries = []
  readonly #byExtension = new Map<string, FileName[]>()

  /** Ascending by offset. The next update changes the list in place. */
  withExtension(extension: string): readonly FileName[] {
    return this.#byExtension.get(extension) ?? NO_FILES
  }

  /** Applies the difference to the previous entries. Both lists are sorted by name. */
  update(entries: Entries): void {
    const before = this.#entries
    if (entries === before) return
    this.#entries = entries
    let old = 0
    for (const entry of entries) {
      while (old < before.length && before[old] !== entry && before[old]!.name < entry.name)
        this.#remove(before[old++]!.name)
      if (old < before.length && before[old]!.name === entry.name) old++
      else this.#add(entry.name)
    }
    while (old < before.length) this.#remove(before[old++]!.name)
  }

  #add(name: string): void {
    const file = parseFileName(name)
    const files = this.#byExtension.get(file.extension)
    if (files === undefined) this.#byExtension.set(file.extension, [file])
    else files.splice(firstFileFrom(files, file.offset + 1), 0, file)
  }

  #remove(name: string): void {
    const { extension, offset } = parseFileName(name)
    const files = this.#byExtension.get(extension)!
    let at = firstFileFrom(files, offset)
    while (files[at]!.name !== name) at++
    files.splice(at, 1)
  }
}

export function parseFileName(name: string): FileName {
  const dot = name.lastIndexOf('.')
  return { name, extension: name.slice(dot + 1), offset: dot === DIGITS ? offsetOf(name) : -1 }
}

/** The index of the first file at or above the offset, or the number of files if there is none. */
export function firstFileFrom(files: readonly FileName[], offset: number): number {
  return countWhile(files, (file) => file.offset < offset)
}

/** Returns -1 if the name does not begin with digits. */
function offsetOf(name: string): number {
  let offset = 0
  for (let index = 0; index < DIGITS; index++) {
    const digit = name.charCodeAt(index) - 0x30
    if (digit < 0 || digit > 9) return -1
    offset = offset * 10 + digit
  }
  return offset
}
