/** The questions about the sweep over batch sizes and codecs. Their charts have one panel for each codec. */

import type { ChartSeries } from '../../../render/chart-marks.ts'
import { counted } from '../../../render/figures.ts'
import { type ClusterBenchmark, MINIMAL_PATH, type ThroughputResult } from '../../cluster/cluster-benchmark.ts'
import { pairsOf } from '../../cluster/compare-targets.ts'
import { differenceOf } from '../../figures/statistics.ts'
import { highest, isGeneratorLimit, ratioOf, scaled, sweepOf, timesText, written } from '../results.ts'
import { batchesOf, codecName, listed, ratioText, rough, sizeName, spanText } from '../units.ts'
import {
  byTarget,
  onOneScale,
  type Panel,
  pointOf,
  type Question,
  SIZE_LABEL,
  sizePlace,
  sizePlaces,
  THINGS,
} from './question.ts'

export function throughputQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const answer = throughputAnswer(benchmark)
  if (answer === undefined) return undefined
  const hasFloor = sweepOf(benchmark, MINIMAL_PATH).length > 0
  const panels = byCodec(benchmark, 'linear', (results) =>
    byTarget({ targets: withFloor(benchmark) }, results, (result) =>
      pointOf(sizePlace(result.shape.batchBytes), written(result), isGeneratorLimit(result.generatorBusy)),
    ),
  )
  const floor = ' The minimal path is a server that only verifies the checksum, appends and responds.'
  return {
    title: 'How do batch size and codec affect throughput?',
    answer,
    unit: 'MB/s written, before compression',
    panels,
    note: `Batches are compressed in advance, so this is the capacity of the broker, not of a producer.${hasFloor ? floor : ''}`,
    size: 'full',
  }
}

function throughputAnswer(benchmark: ClusterBenchmark): string | undefined {
  const [first = ''] = benchmark.targets
  const [plainCodec = 'none', ...others] = benchmark.settings.codecs
  const plain = sweepOf(benchmark, first, plainCodec)
  const smallest = plain[0]
  const best = highest(plain, (result) => written(result).median)
  if (smallest === undefined || best === undefined) return undefined
  const at = (result: ThroughputResult, size = batchesOf) =>
    `${rough(written(result).median)} MB/s in ${size(result.shape.batchBytes)}`
  const sizes = listed([...new Set([smallest, best])].map((result) => at(result)))
  const peaks = others
    .flatMap((codec) => highest(sweepOf(benchmark, first, codec), (result) => written(result).median) ?? [])
    .sort((a, b) => written(b).median - written(a).median)
    .map(
      (result, index) =>
        `${rough(written(result).median)}${index === 0 ? ' MB/s' : ''} with ${codecName(result.shape.codec)}`,
    )
  return `With ${codecName(plainCodec)}, ${first} writes ${sizes}${peaks.length === 0 ? '' : `; it reaches ${listed(peaks)}`}.`
}

export function comparisonQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const [first = '', second] = benchmark.targets
  const ratiosIn = (results: readonly ThroughputResult[]) =>
    pairsOf(results, first, second).flatMap(([mine, theirs]) => {
      const ratio = ratioOf(mine.produceRecords, theirs.produceRecords)
      const isLimited = [mine, theirs].some(({ generatorBusy }) => isGeneratorLimit(generatorBusy))
      return ratio === undefined ? [] : [{ shape: mine.shape, ratio, isLimited }]
    })
  const all = ratiosIn(sweepOf(benchmark))
  const ends = [highest(all, ({ ratio }) => -ratio.median), highest(all, ({ ratio }) => ratio.median)]
  const range = [...new Set(ends)].flatMap((end) =>
    end === undefined
      ? []
      : `${ratioText(end.ratio.median)} (${sizeName(end.shape.batchBytes)}, ${codecName(end.shape.codec)})`,
  )
  if (range.length === 0) return undefined
  const verdicts = (['faster', 'slower', 'no difference', 'too few runs'] as const).flatMap((verdict) => {
    const count = all.filter(({ ratio }) => differenceOf(ratio) === verdict).length
    return count === 0 ? [] : `${VERDICTS[verdict]} at ${count}`
  })
  const panels = byCodec(benchmark, 'logarithmic', (results) => {
    const points = ratiosIn(results).flatMap(({ shape, ratio, isLimited }) =>
      pointOf(sizePlace(shape.batchBytes), ratio, isLimited),
    )
    return points.length === 0 ? [] : [{ name: `${first} / ${second}`, thing: 0, points }]
  })
  return {
    title: `Where is ${first} faster than ${second}?`,
    answer: `Of ${counted(all.length, 'point')}, ${first} is ${listed(verdicts)}; the ratio ${range.length > 1 ? 'goes from' : 'is'} ${range.join(' to ')}.`,
    unit: 'Ratio of the write rates, on a logarithmic scale',
    panels: panels.map((panel) => ({ ...panel, reference: 1 })),
    note: `Above the dashed line ${first} is faster. A point whose whisker crosses the line shows no difference.`,
    size: 'full',
  }
}

const VERDICTS = {
  faster: 'faster',
  slower: 'slower',
  'no difference': 'within the noise',
  'too few runs': 'measured too briefly',
}

export function resourceQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const [first = '', second] = benchmark.targets
  const costs = sweepOf(benchmark, first).flatMap(({ cpuSecondsPerGigabyte: cpu }) => (cpu ? scaled(cpu).median : []))
  if (costs.length === 0) return undefined
  const times = timesText(benchmark, ({ cpuSecondsPerGigabyte }) => cpuSecondsPerGigabyte, `as much as ${second}`)
  const compared = times === undefined ? '' : `, on average ${times}`
  const panels = byCodec(benchmark, 'logarithmic', (results) =>
    byTarget({ targets: withFloor(benchmark) }, results, ({ shape, cpuSecondsPerGigabyte: cpu }) =>
      pointOf(sizePlace(shape.batchBytes), cpu && scaled(cpu)),
    ),
  )
  return {
    title: 'What does writing cost the broker?',
    answer: `${first} uses ${spanText(costs, rough)} CPU seconds per GB${compared}.${memoryText(benchmark)}`,
    unit: 'CPU seconds per GB written, on a logarithmic scale',
    panels,
    note: `Lower is better. CPU time covers all threads, and depends less on other work on the machine than a rate does. Memory is the resident size, without the page cache. ${floorSentence(benchmark) ?? ''}`.trim(),
    size: 'full',
  }
}

/** A JVM fills the heap that it is given, so a second broker's memory is quoted only with that setting. */
function memoryText(benchmark: ClusterBenchmark): string {
  const sentences = benchmark.targets.flatMap((target, index) => {
    const sizes = sweepOf(benchmark, target).flatMap(({ residentBytes }) => residentBytes ?? [])
    const heap = benchmark.setups?.find((each) => each.target === target)?.heapOptions
    if (sizes.length === 0 || (index > 0 && heap === undefined)) return []
    const reason =
      heap === undefined
        ? ''
        : `, which follows from its heap (${heap.join(' ') || 'the JVM’s default'}) and is not what it needs`
    return ` ${target} held up to ${rough(Math.max(...sizes) / 1e6)} MB of memory${reason}.`
  })
  return sentences.join('')
}

/** The first target's CPU time for a batch, divided by that of the minimal path. Undefined if either is unknown. */
export function floorSentence({ throughput, targets: [first = ''] }: ClusterBenchmark): string | undefined {
  const ratios = pairsOf(throughput, first, MINIMAL_PATH).flatMap(
    ([mine, least]) => ratioOf(mine.cpuMicrosecondsPerBatch, least.cpuMicrosecondsPerBatch)?.median ?? [],
  )
  if (ratios.length === 0) return undefined
  return `An uncompressed batch costs ${first} ${spanText(ratios, ratioText)} times the CPU time of the minimal path.`
}

/** The targets, with the minimal path at the index of its colour. */
function withFloor({ targets }: ClusterBenchmark): readonly string[] {
  return [...Array.from({ length: THINGS.minimalPath }, (_, index) => targets[index] ?? ''), MINIMAL_PATH]
}

function byCodec(
  benchmark: ClusterBenchmark,
  scale: 'linear' | 'logarithmic',
  seriesOf: (results: readonly ThroughputResult[]) => readonly ChartSeries[],
): readonly Panel[] {
  const places = sizePlaces(sweepOf(benchmark))
  return onOneScale(
    benchmark.settings.codecs.map((codec) => {
      return {
        yLabel: codecName(codec),
        xLabel: SIZE_LABEL,
        isLogarithmic: scale === 'logarithmic',
        places,
        series: seriesOf(sweepOf(benchmark, undefined, codec)),
      }
    }),
  )
}
