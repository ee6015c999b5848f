/**
 * The findings of a benchmark as sentences: the headline with its advice, and the answer to each question. A difference is
 * claimed only if its confidence interval supports it.
 */

import { counted } from '../../render/figures.ts'
import type { ClusterBenchmark, ThroughputResult } from '../cluster/cluster-benchmark.ts'
import { pairsOf } from '../cluster/compare-targets.ts'
import { differenceOf } from '../figures/statistics.ts'
import { boundOf, type Trouble, troubleIf, type Verdict, verdictOf } from '../verdict/verdict.ts'
import { adviceSentence } from './advice.ts'
import { codecQuestion } from './questions/codecs.ts'
import { consumingQuestion } from './questions/consuming.ts'
import { loadQuestion } from './questions/latency.ts'
import type { Question } from './questions/question.ts'
import { replicationQuestion } from './questions/replication.ts'
import { comparisonQuestion, floorSentence, resourceQuestion, throughputQuestion } from './questions/throughput.ts'
import { transactionQuestion } from './questions/transactions.ts'
import { precisionOf, reliabilityOf, roundTroubles, warningsOf } from './reliability.ts'
import {
  byBatching,
  highest,
  isGeneratorLimit,
  overallRatio,
  ratioOf,
  sweepOf,
  withBatches,
  written,
} from './results.ts'
import { batchesOf, codecName, listed, ratioText, rough } from './units.ts'

/** Returns at least one finding. The first is the headline, which ends in advice. */
export function benchFindings(benchmark: ClusterBenchmark): readonly string[] {
  return [
    [benchVerdict(benchmark).headline, adviceSentence(benchmark) ?? []].flat().join(' '),
    ...warningsOf(benchmark),
    ...questionsOf(benchmark).map(({ answer }) => answer),
    ...[floorSentence(benchmark) ?? []].flat(),
    ...precisionOf(benchmark),
    ...reliabilityOf(benchmark),
  ]
}

/** The questions that the results answer, in the order of the page. */
export function questionsOf(benchmark: ClusterBenchmark): readonly Question[] {
  return [
    ...[throughputQuestion, comparisonQuestion, resourceQuestion, codecQuestion, consumingQuestion],
    ...[replicationQuestion, transactionQuestion, loadQuestion],
  ].flatMap((ask) => ask(benchmark) ?? [])
}

export function benchVerdict(benchmark: ClusterBenchmark): Verdict {
  return verdictOf(troublesOf(benchmark), [mainFinding(benchmark)])
}

function troublesOf(benchmark: ClusterBenchmark): readonly Trouble[] {
  const limited = benchmark.targets.filter((target) => isGeneratorLimit(bestOf(benchmark, target)?.generatorBusy))
  const sentence = `The load generator was the limit for the best rate of ${listed(limited)}.`
  return [...roundTroubles(benchmark), ...troubleIf(limited.length > 0, 'generator', sentence)]
}

function bestOf(benchmark: ClusterBenchmark, target: string): ThroughputResult | undefined {
  return highest(sweepOf(benchmark, target), (result) => written(result).median)
}

/** How the two targets compare, or else the best rate of the first. */
export function mainFinding(benchmark: ClusterBenchmark): string {
  const [first = 'the broker'] = benchmark.targets
  const best = bestOf(benchmark, first)
  if (best === undefined) return 'There is no result.'
  const { main, single } = byBatching(benchmark)
  const comparisons =
    single === undefined
      ? comparisonOf(main, '')
      : [...comparisonOf(main, ` ${withBatches(main)}`), ...comparisonOf(single, ' with one record per request')]
  if (comparisons.length > 0) return comparisons.map((text, at) => `${at === 0 ? first : 'It'} ${text}.`).join(' ')
  const { batchBytes, codec } = best.shape
  return `${first} writes ${boundOf(troublesOf(benchmark))} ${rough(written(best).median)} MB/s, in ${batchesOf(batchBytes)} with ${codecName(codec)}.`
}

/** What the first target does beside the second, as one clause. Empty if they have no point in common. */
function comparisonOf(benchmark: ClusterBenchmark, setting: string): readonly string[] {
  const [first = '', second] = benchmark.targets
  const ratio = overallRatio(benchmark, ({ produceRecords }) => produceRecords)
  if (ratio === undefined) return []
  const pairs = pairsOf(sweepOf(benchmark), first, second)
  const difference = differenceOf(ratio)
  const times = `writes ${ratioText(ratio.median)} times as fast as ${second}${pairs.length > 1 ? ' on average' : ''}${setting}`
  if (difference === 'too few runs') return [`${times}; too few runs to be sure`]
  const interval = `95 % interval: ${ratioText(ratio.low)} to ${ratioText(ratio.high)}`
  const noise = difference === 'no difference' ? ', which is within the noise' : ''
  const exceptions = pairs.flatMap(([mine, theirs]) => {
    const own = ratioOf(mine.produceRecords, theirs.produceRecords)
    const way = own && differenceOf(own)
    return (way === 'faster' || way === 'slower') && way !== difference ? [{ way, size: mine.shape.batchBytes }] : []
  })
  const counts = [...new Set(exceptions.map(({ way }) => way))].map(
    (way) => `${way} at ${exceptions.filter((each) => each.way === way).length}`,
  )
  const but = counts.length === 0 ? '' : `, but is ${listed(counts)} of ${counted(pairs.length, 'point')}`
  const sizes = [...new Set(exceptions.map(({ size }) => size))]
  return [`${times} (${interval})${noise}${but}${sizes.length === 1 ? `, with ${batchesOf(sizes[0]!)}` : ''}`]
}
