/** `samsa bench compare`: compares two saved benchmarks, and fails on a regression. */

import { compareResults } from '../../bench/cluster/compare-results.ts'
import { comparisonLines } from '../../reporters/bench/comparison.ts'
import { counted } from '../../reporters/figures.ts'
import { printable } from '../../reporters/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import type { CompareOptions } from './options.ts'
import { type SavedResult, savedResult } from './result-file.ts'

/** @throws {CommandError} if nothing can be compared, so that such a comparison never passes. */
export function compare(beforePath: string, afterPath: string, { threshold, target }: CompareOptions): ExitCode {
  const [before, after] = [savedResult(beforePath, target), savedResult(afterPath, target)]
  const both = `${before.path} and ${after.path}`
  for (const [name, option] of [
    ['replicas', '--replicas'],
    ['inFlight', '--in-flight'],
  ] as const) {
    if (before[name] === after[name]) continue
    throw wrongUsage(
      `${both} differ in ${option} (${before[name]} and ${after[name]}); measure both with the same options`,
    )
  }
  const comparison = compareResults(before.series, after.series, threshold)
  const changes = new Set(comparison.figures.map(({ change }) => change))
  if (changes.size === 0) throw wrongUsage(`${both} have no point in common; measure both with the same options`)
  if (changes.size === 1 && changes.has('too few runs')) {
    throw wrongUsage(`${both} have too few runs for a confidence interval; measure both with --repeats 4 or more`)
  }
  const lines = [
    `Before: ${before.target} in ${before.path}`,
    `After:  ${after.target} in ${after.path}`,
    ...warnings(before, after),
    '',
    ...comparisonLines(comparison),
  ]
  process.stdout.write(`${lines.map(printable).join('\n')}\n`)
  return changes.has('regression') ? ExitCode.promiseBroken : ExitCode.ok
}

function warnings(before: SavedResult, after: SavedResult): readonly string[] {
  return [
    ...(before.machine === after.machine ? [] : [`the machines differ: ${before.machine}; ${after.machine}`]),
    ...(before.payload === after.payload ? [] : [`the data differs: ${before.payload}; ${after.payload}`]),
    ...[before, after].flatMap(({ path, wasInterrupted, failures }) => [
      ...(wasInterrupted === true ? [`the benchmark in ${path} was interrupted`] : []),
      ...(failures.length > 0 ? [`${path} has ${counted(failures.length, 'failed run')}`] : []),
    ]),
  ].map((warning) => `Warning: ${warning}.`)
}
