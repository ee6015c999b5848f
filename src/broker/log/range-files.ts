/**
 * Files in a partition's directory that are about a range of its offsets. Kafka ignores them.
 *
 * ```
 * 00000000000000000010.log.40.kept        the offsets [10, 40)
 * 00000000000000000010.log.40.1.kept      another file about the same offsets
 * ```
 */

import { offsetFileName, unusedName } from './files.ts'

/** The offsets `[from, until)`. */
export interface OffsetRange {
  readonly from: number
  readonly until: number
}

export interface RangeFile extends OffsetRange {
  readonly name: string
}

/** See `kept-records.ts` and `undecided-offsets.ts`. */
type RangeFileKind = 'kept' | 'undecided'

/** Names a file that is not among the `taken` names. */
export function newRangeFile({ from, until }: OffsetRange, kind: RangeFileKind, taken: readonly string[]): RangeFile {
  return { name: unusedName(`${offsetFileName(from, 'log')}.${until}`, kind, taken), from, until }
}

/** The files of this kind among the names. */
export function rangeFilesOf(names: Iterable<string>, kind: RangeFileKind): RangeFile[] {
  return [...names].flatMap((name) => {
    const [, from, until, found] = /^(\d{20})\.log\.(\d+)(?:\.\d+)?\.(\w+)$/.exec(name) ?? []
    return found === kind ? [{ name, from: Number(from), until: Number(until) }] : []
  })
}
