/**
 * Turns V8's block coverage of a compiled module into the lines of its source.
 *
 * Only lines with code count: no comments, types, imports or lone brackets. A line is executed if its first word is.
 */

import type { Profiler } from 'node:inspector'
import { SourceMap } from 'node:module'
import { compile, type Source } from './build.ts'

/** Line numbers start at 1 and are sorted. */
export interface LineCoverage {
  readonly lines: readonly number[]
  readonly unexecuted: readonly number[]
  /** Executed lines with a part that was not, such as the `return` of `if (isStale) return`. */
  readonly partial: readonly number[]
}

/** Each of `processes` is V8's coverage of `compile(source).code` in one process that loaded the module. */
export function lineCoverage(
  source: Source,
  ...processes: readonly (readonly Profiler.FunctionCoverage[])[]
): LineCoverage {
  const { code, map } = compile(source)
  const executed = processes.map((functions) => executedCharacters(code, functions))

  const sourceMap = new SourceMap(JSON.parse(map))
  const wordsByLine = new Map<number, boolean[]>()
  let offset = 0
  for (const [row, text] of code.split('\n').entries()) {
    for (const { index } of text.startsWith('import ') ? [] : text.matchAll(/(?!else\b)\b\w+/g)) {
      const entry = sourceMap.findEntry(row, index)
      if (!('originalLine' in entry) || entry.generatedLine !== row) continue
      const line = entry.originalLine + 1
      wordsByLine.set(line, [...(wordsByLine.get(line) ?? []), executed.some((each) => each[offset + index] === 1)])
    }
    offset += text.length + 1
  }
  const lines = [...wordsByLine.keys()].sort((a, b) => a - b)
  return {
    lines,
    unexecuted: lines.filter((line) => !wordsByLine.get(line)![0]),
    partial: lines.filter((line) => wordsByLine.get(line)![0] && wordsByLine.get(line)!.includes(false)),
  }
}

function executedCharacters(code: string, functions: readonly Profiler.FunctionCoverage[]): Uint8Array {
  const isExecuted = new Uint8Array(code.length)
  // Ranges nest, and the innermost one decides.
  const ranges = functions.flatMap((each) => each.ranges)
  ranges.sort((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset)
  for (const { startOffset, endOffset, count } of ranges) isExecuted.fill(Math.min(count, 1), startOffset, endOffset)
  return isExecuted
}

/** The unexecuted lines as ranges, such as `12-15, 40`. Lines without code do not end a range. */
export function unexecutedRanges({ lines, unexecuted }: LineCoverage): string {
  const ranges: number[][] = []
  for (const line of unexecuted) {
    const last = ranges.at(-1)
    if (last !== undefined && last.at(-1) === lines[lines.indexOf(line) - 1]) last[1] = line
    else ranges.push([line])
  }
  return ranges.map((range) => range.join('-')).join(', ')
}
