/** How fast consumers read: from the beginning of a topic, and at its tail while producers write. */

import type { ClusterBenchmark, ThroughputResult } from '../../cluster/cluster-benchmark.ts'
import { basePoint } from '../../cluster/sweep-points.ts'
import { sweepOf } from '../../cluster/sweep-results.ts'
import { isVague } from '../../figures/estimate.ts'
import { differenceOf } from '../../figures/statistics.ts'
import { byBatching, overallRatio, timesText, withBatches } from '../ratios.ts'
import { isGeneratorLimit, megabytesOf, quotedSpan } from '../results.ts'
import { codecName, ratioText, rough, withInterval } from '../units.ts'
import { byTarget, onOneScale, pointOf, type Question, SIZE_LABEL, sizePlace, sizePlaces } from './question.ts'

export function consumingQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const {
    settings,
    targets: [first = '', second],
    tail,
  } = benchmark
  const { codec, batchBytes } = basePoint(settings).shape
  const results = sweepOf(benchmark, undefined, codec)
  const read = (result: ThroughputResult) => result.consumeRecords && megabytesOf(result.consumeRecords, result)
  const all = sweepOf(benchmark, first, codec).flatMap((result) => read(result) ?? [])
  if (all.length === 0) return undefined
  const rates = quotedSpan(all, rough, 'MB/s')
  const times = timesText(benchmark, ({ consumeRecords }) => consumeRecords, `as fast as from ${second}`, codec)
  const compared = times === undefined ? '' : `, ${times}`
  const isLimited = sweepOf(benchmark, first, codec).every((each) => isGeneratorLimit(each.consumeGeneratorBusy))
  const tails = tail.filter((each) => each.target === first && !isVague(megabytesOf(each.records, each)))
  const following = tails.find(({ shape }) => shape.batchBytes === batchBytes) ?? tails[0]
  const follows =
    following && `; they follow producers at ${rough(megabytesOf(following.records, following).median)} MB/s`
  const cpu = timesText(benchmark, (each) => each.consumeCpuSecondsPerGigabyte, `the CPU time of ${second}`, codec)
  const cost = cpu === undefined ? '' : ` Serving them costs ${first} ${cpu}.`
  const speed = rates === undefined ? 'widely varying rates' : `${isLimited ? 'no less than ' : ''}${rates}`
  const panels = [
    {
      yLabel: 'catching up',
      places: sizePlaces(results),
      series: byTarget(benchmark, results, (each) =>
        pointOf(sizePlace(each.shape.batchBytes), read(each), isGeneratorLimit(each.consumeGeneratorBusy)),
      ),
    },
    {
      yLabel: 'following producers',
      places: sizePlaces(tail),
      hasBars: true,
      series: byTarget(benchmark, tail, (each) =>
        pointOf(
          sizePlace(each.shape.batchBytes),
          megabytesOf(each.records, each),
          isGeneratorLimit(each.generatorBusy),
        ),
      ),
    },
  ]
  return {
    title: 'How fast can consumers read?',
    answer: `Consumers catch up from ${first} at ${speed}${compared}${follows ?? ''}.`,
    unit: `MB/s read in bursts, with ${codecName(codec)}`,
    panels: onOneScale(panels.map((panel) => ({ ...panel, xLabel: SIZE_LABEL }))),
    note: `The data comes from the page cache. Readers verify checksums, but do not decode records.${cost}`,
    size: 'half',
  }
}

/** How the first target's catch-up reads compare with the second's, for the headline. Unlike writing, it has one codec. Empty if there is no ratio to quote. */
export function readingSentence(benchmark: ClusterBenchmark): readonly string[] {
  const { codec } = basePoint(benchmark.settings).shape
  const { main, single } = byBatching(benchmark)
  const ratios = [main, single].flatMap((part) => {
    const ratio = part && overallRatio(part, ({ consumeRecords }) => consumeRecords, codec)
    if (part === undefined || ratio === undefined || isVague(ratio)) return []
    const where = single === undefined ? '' : part === main ? ` ${withBatches(main)}` : ' with one record per batch'
    return { way: WAYS[differenceOf(ratio)], text: `${withInterval(ratio, ratioText)} times as fast${where}` }
  })
  return [...Map.groupBy(ratios, ({ way }) => way)].map(
    ([way, own]) => `Reading with ${codecName(codec)} ${way}: ${own.map(({ text }) => text).join(', and ')}.`,
  )
}

const WAYS = {
  faster: 'is faster',
  slower: 'is slower',
  'no difference': 'is within the noise',
  'too few runs': 'had too few runs to be sure',
} as const
