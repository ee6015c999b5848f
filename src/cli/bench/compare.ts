/** `samsa bench compare`: compares two saved benchmarks, and fails on a regression. */

import { type Comparison, compareResults, isRegression, isUndecided } from '../../bench/compare/compare-results.ts'
import type { Figure, Measure } from '../../bench/compare/figure.ts'
import { figuresOf } from '../../bench/compare/figures-of.ts'
import { slowdownOf, withoutSlowdown } from '../../bench/compare/machine-speed.ts'
import { newFailures } from '../../bench/compare/new-failures.ts'
import { comparisonLines } from '../../bench/report/comparison.ts'
import {
  BUSY_SHARE,
  failedRunTroubles,
  otherWorkTroubles,
  type Trouble,
  troubleIf,
} from '../../bench/verdict/verdict.ts'
import { counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import type { CompareOptions } from './options.ts'
import { type SavedResult, savedResult } from './result-file.ts'

/** The rates of a benchmark's headline. A comparison passes only if it rules out a loss in them. */
const HEADLINE: readonly Measure[] = ['produce', 'catch-up read']

const NO_YARDSTICK = "Warning: without figures of codecs, a change in the machine's speed cannot be noticed."

/** @throws {CommandError} if nothing can be compared, so that such a comparison never passes. */
export function compare(beforePath: string, afterPath: string, options: CompareOptions): ExitCode {
  const before = savedResult(beforePath, options.target)
  const after = savedResult(afterPath, options.target)
  const first = figuresOf(before, after)
  const second = figuresOf(after, before)
  const comparison = compareResults(first, second, options.threshold)
  const failures = newFailures(before, after)
  const figures = comparison.measures.flatMap((measure) => measure.figures)
  const isBroken = failures.length > 0 || figures.some(({ change }) => change === 'missing')
  const problem = settingsProblem(before, after) ?? (isBroken ? undefined : figuresProblem(comparison))
  if (problem !== undefined) throw wrongUsage(`${before.path} and ${after.path} ${problem}`)
  const hasRegressed = figures.some(isRegression)
  const handicap = hasRegressed ? handicapOf(after, before) : handicapOf(before, after)
  const slowdown = slowdownOf(first, second)
  const excuse = handicap ?? driftOf(comparison, { first, second, slowdown }, options)
  const doubts = [...(excuse === undefined ? [] : [excuse]), ...doubtsOf(comparison, options.require ?? [])]
  const hasFailed = isBroken || (hasRegressed && excuse === undefined)
  const missing = figures.filter(({ change }) => change === 'missing').length
  const troubles = [
    ...failedRunTroubles(failures, false),
    ...troubleIf(missing > 0, 'errors', `The second benchmark lacks ${counted(missing, 'figure')}.`),
    ...[before, after].flatMap(conditionTroubles),
  ]
  const lines = [
    `Before: ${before.target} in ${before.path}`,
    `After:  ${after.target} in ${after.path}`,
    '',
    ...comparisonLines(comparison, failures, troubles),
    ...warnings(before, after).map((warning) => `Warning: ${warning}.`),
    ...(slowdown === undefined ? [NO_YARDSTICK] : []),
    ...doubts.map((doubt) => `${hasFailed ? 'Warning' : 'Inconclusive'}: ${doubt}.`),
  ]
  process.stdout.write(`${lines.map(printable).join('\n')}\n`)
  if (hasFailed) return ExitCode.promiseBroken
  return doubts.length > 0 ? ExitCode.noProgress : ExitCode.ok
}

function conditionTroubles(result: SavedResult): readonly Trouble[] {
  const { path, benchmark, target } = result
  return [
    ...troubleIf(isThrottled(result), 'throttled', `A quota throttled ${target} in ${path}.`),
    ...otherWorkTroubles(benchmark.conditions.otherCpuShare, `the rates in ${path} are too low`),
  ]
}

/** Why `one` may look worse than it is. That can feign a regression in the second benchmark, or hide one in the first. */
function handicapOf(one: SavedResult, other: SavedResult): string | undefined {
  if (isThrottled(one) && !isThrottled(other)) return `only ${one.path} was throttled; measure it without the quota`
  const shareOf = ({ benchmark }: SavedResult): number => benchmark.conditions.otherCpuShare ?? 0
  if (shareOf(one) - shareOf(other) < BUSY_SHARE) return undefined
  return `${one.path} was measured beside more other work; measure it again on a quiet machine`
}

interface BothFigures {
  readonly first: readonly Figure[]
  readonly second: readonly Figure[]
  readonly slowdown: number | undefined
}

/** A verdict must also hold if the change in the machine's speed is taken out of the second benchmark. */
function driftOf(measured: Comparison, { first, second, slowdown }: BothFigures, options: CompareOptions) {
  if (slowdown === undefined) return undefined
  const verdictOf = (comparison: Comparison) => {
    if (comparison.measures.some(({ figures }) => figures.some(isRegression))) return 'regression'
    return doubtsOf(comparison, options.require ?? []).length > 0 ? 'open' : 'pass'
  }
  const corrected = second.map((figure) => withoutSlowdown(figure, slowdown))
  const verdict = verdictOf(measured)
  if (verdict === 'open' || verdict === verdictOf(compareResults(first, corrected, options.threshold))) return undefined
  const change = `${Math.round(Math.abs(slowdown - 1) * 100)} % ${slowdown > 1 ? 'more' : 'less'} CPU time`
  return `the machine's speed can explain this result: the codecs took ${change} in the second benchmark; measure both again, or at once with --against`
}

function isThrottled({ benchmark, target }: SavedResult): boolean {
  return benchmark.conditions.throttled.some((each) => each.target === target)
}

function settingsProblem(...results: readonly SavedResult[]): string | undefined {
  for (const [name, option] of [
    ['replicas', '--replicas'],
    ['inFlight', '--in-flight'],
  ] as const) {
    // Results of commit 2582f0b have no replication factor.
    const [before, after] = results.map(({ benchmark }) => benchmark.settings[name] ?? 1)
    if (before !== after) return `differ in ${option} (${before} and ${after}); measure both with the same options`
  }
  return undefined
}

/** Only the main sweeps count, because the others do not depend on all options. */
function figuresProblem({ measures }: Comparison): string | undefined {
  const rates = measures
    .flatMap(({ name, figures }) => (name === 'produce' || name === 'tail read' ? figures : []))
    .filter(({ detail }) => detail === undefined)
  if (rates.length === 0) return 'have no point in common; measure both with the same options'
  if (rates.some(({ change }) => change !== 'too few runs')) return undefined
  return 'have too few runs for a confidence interval; measure both with --repeats 4 or more'
}

/** The reasons why a comparison without a regression does not pass. */
function doubtsOf({ measures, thresholdPercent }: Comparison, required: readonly string[]): readonly string[] {
  const short = measures.flatMap(({ figures }) => figures).filter(({ change }) => change === 'too few runs').length
  const compared = HEADLINE.filter((wanted) => measures.some(({ name }) => name === wanted))
  const headline = compared.length > 0 ? compared : ['tail read']
  return [
    ...(short === 0 ? [] : [`too few runs for ${counted(short, 'figure')}; measure both with --repeats 4 or more`]),
    ...[...new Set([...headline, ...required])].flatMap((wanted) => {
      const figures = measures.find(({ name }) => name === wanted)?.figures
      if (figures === undefined) return `${wanted} is required, but was not compared`
      const means = figures.filter(({ point }) => point === undefined)
      const isOpen = (means.length > 0 ? means : figures).some(isUndecided)
      if (!isOpen) return []
      return `${wanted} may be more than ${thresholdPercent} % worse; measure both with more --repeats and --seconds, or raise --threshold`
    }),
  ]
}

function warnings(before: SavedResult, after: SavedResult): readonly string[] {
  const differing = (what: string, show: (benchmark: SavedResult['benchmark']) => string) => {
    const first = show(before.benchmark)
    const second = show(after.benchmark)
    return first === second ? [] : [`${what}: ${first}; ${second}`]
  }
  const others = before.benchmark.targets.filter(
    (name) => name !== before.target && after.benchmark.targets.includes(name),
  )
  return [
    ...differing('the machines differ', ({ machine }) => machine.machine),
    ...differing('the data differs', ({ payload }) => payload?.name ?? 'generated events'),
    ...others.map((name) => `both results also have ${name}, which is compared only with --target`),
    ...[before, after].flatMap(({ path, benchmark: { wasInterrupted, failures } }) => [
      ...(wasInterrupted === true ? [`the benchmark in ${path} was interrupted`] : []),
      ...(failures.length > 0 ? [`${path} has ${counted(failures.length, 'failed run')}`] : []),
    ]),
  ]
}
