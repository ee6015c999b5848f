/** The questions about the sweep over batch sizes and codecs. The first has a panel for each broker, the others one for each codec. */

import type { ChartSeries } from '../../../render/chart-marks.ts'
import { counted, duration } from '../../../render/figures.ts'
import { type ClusterBenchmark, MINIMAL_PATH, type ThroughputResult } from '../../cluster/cluster-benchmark.ts'
import { pairsOf } from '../../cluster/compare-targets.ts'
import { bestOf, quotable, sweepOf } from '../../cluster/sweep-results.ts'
import { isVague } from '../../figures/estimate.ts'
import { differenceOf } from '../../figures/statistics.ts'
import { isFair } from '../fairness.ts'
import { timesText } from '../ratios.ts'
import { highest, isGeneratorLimit, quotedSpan, ratioOf, scaled, written } from '../results.ts'
import { batchesOf, codecName, listed, ratioText, rough, sizeName } from '../units.ts'
import {
  byTarget,
  CODEC_LOOKS,
  onOneScale,
  type Panel,
  pointOf,
  type Question,
  SIZE_LABEL,
  sizePlace,
  sizePlaces,
  THINGS,
} from './question.ts'

const PLOT_HEIGHT = 250

export function throughputQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const { targets, settings } = benchmark
  const places = sizePlaces(sweepOf(benchmark))
  const seriesOf = (target: string) =>
    settings.codecs.flatMap((codec) => {
      const points = sweepOf(benchmark, target, codec).flatMap((result) =>
        pointOf(sizePlace(result.shape.batchBytes), written(result), isGeneratorLimit(result.generatorBusy)),
      )
      return points.length === 0 ? [] : { name: codecName(codec), ...CODEC_LOOKS[codec], points }
    })
  const panels = onOneScale(
    targets.map((target) => ({
      yLabel: target,
      xLabel: SIZE_LABEL,
      places,
      plotHeight: PLOT_HEIGHT,
      series: seriesOf(target),
    })),
  )
  if (panels.length === 0) return undefined
  const points = panels.flatMap(({ series }) => series.flatMap((one) => one.points))
  const note = [
    'Whiskers are 95 % confidence intervals.',
    points.some(({ isFaint }) => isFaint) && 'A faint point has one that is too wide to quote.',
    points.some(({ isHollow }) => isHollow) && 'At a hollow point, the load generator was the limit.',
    'Batches are compressed in advance, so this is the capacity of the broker, not of a producer.',
  ]
  return {
    title: 'How do batch size and codec affect throughput?',
    answer: throughputAnswer(benchmark),
    unit: `MB/s written in bursts of ${duration(settings.measureMs)}, before compression`,
    panels,
    note: note.filter((sentence) => sentence !== false).join(' '),
    size: 'full',
  }
}

function throughputAnswer(benchmark: ClusterBenchmark): string {
  const [first = ''] = benchmark.targets
  const precise = quotable(sweepOf(benchmark, first), written)
  const [plain, ...others] = benchmark.settings.codecs
    .map((codec) => precise.filter(({ shape }) => shape.codec === codec))
    .filter(({ length }) => length > 0)
  if (plain === undefined) return `No rate of ${first} is precise enough to quote.`
  const at = (result: ThroughputResult) =>
    `${rough(written(result).median)} MB/s in ${batchesOf(result.shape.batchBytes)}`
  const sizes = listed([...new Set([plain[0]!, bestOf(plain)!])].map(at))
  const peaks = others
    .flatMap((results) => bestOf(results) ?? [])
    .sort((a, b) => written(b).median - written(a).median)
    .map(
      (result, index) =>
        `${rough(written(result).median)}${index === 0 ? ' MB/s' : ''} with ${codecName(result.shape.codec)}`,
    )
  return `With ${codecName(plain[0]!.shape.codec)}, ${first} writes ${sizes}${peaks.length === 0 ? '' : `; it reaches ${listed(peaks)}`}.`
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
  if (all.length === 0 || !isFair(benchmark)) return undefined
  const precise = quotable(all, ({ ratio }) => ratio)
  const ends = [highest(precise, ({ ratio }) => -ratio.median), highest(precise, ({ ratio }) => ratio.median)]
  const range = [...new Set(ends)].flatMap((end) =>
    end === undefined
      ? []
      : `${ratioText(end.ratio.median)} (${sizeName(end.shape.batchBytes)}, ${codecName(end.shape.codec)})`,
  )
  const extent = range.length === 0 ? '' : `; the ratio ${range.length > 1 ? 'goes from' : 'is'} ${range.join(' to ')}`
  const verdicts = Object.entries(VERDICTS).flatMap(([verdict, words]) => {
    const count = all.filter(({ ratio }) => (isVague(ratio) ? 'vague' : differenceOf(ratio)) === verdict).length
    return count === 0 ? [] : `${words} at ${count}`
  })
  const panels = byCodec(benchmark, 'logarithmic', (results) => {
    const points = ratiosIn(results).flatMap(({ shape, ratio, isLimited }) =>
      pointOf(sizePlace(shape.batchBytes), ratio, isLimited),
    )
    return points.length === 0 ? [] : [{ name: `${first} / ${second}`, thing: 0, points }]
  })
  return {
    title: `Where is ${first} faster than ${second}?`,
    answer: `Of ${counted(all.length, 'point')}, ${first} is ${listed(verdicts)}${extent}.`,
    unit: 'Ratio of the write rates in bursts, on a logarithmic scale',
    panels: panels.map((panel) => ({ ...panel, reference: 1 })),
    note: `Above the dashed line ${first} is faster. A point whose whisker crosses the line shows no difference.`,
    size: 'full',
  }
}

const VERDICTS = {
  faster: 'faster',
  slower: 'slower',
  'no difference': 'within the noise',
  vague: 'too uncertain to judge',
  'too few runs': 'measured too briefly',
}

export function resourceQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const [first = '', second] = benchmark.targets
  const costs = sweepOf(benchmark, first).flatMap(({ cpuSecondsPerGigabyte: cpu }) => (cpu ? scaled(cpu) : []))
  if (costs.length === 0) return undefined
  const uses = quotedSpan(costs, rough, 'CPU seconds per GB') ?? 'a widely varying amount of CPU time'
  const times = timesText(benchmark, ({ cpuSecondsPerGigabyte }) => cpuSecondsPerGigabyte, `as much as ${second}`)
  const compared = times === undefined ? '' : `, on average ${times}`
  const panels = byCodec(benchmark, 'logarithmic', (results) =>
    byTarget({ targets: withFloor(benchmark) }, results, ({ shape, cpuSecondsPerGigabyte: cpu }) =>
      pointOf(sizePlace(shape.batchBytes), cpu && scaled(cpu)),
    ),
  )
  return {
    title: 'What does writing cost the broker?',
    answer: `${first} uses ${uses}${compared}.${memoryText(benchmark)}${sumText(benchmark)}`,
    unit: 'CPU seconds per GB written, on a logarithmic scale',
    panels,
    note: `Lower is better. CPU time covers all threads, and depends less on other work on the machine than a rate does. Memory is the resident size, without the page cache. ${floorSentence(benchmark) ?? ''}`.trim(),
    size: 'full',
  }
}

/** With several brokers, a reader would take the figures for those of one. */
function sumText({ setups }: ClusterBenchmark): string {
  return setups.some(({ brokers = 1 }) => brokers > 1)
    ? ' CPU time and memory are sums over the brokers of a cluster.'
    : ''
}

/** A JVM fills the heap that it is given, so a second broker's memory is quoted only with that setting. */
function memoryText(benchmark: ClusterBenchmark): string {
  const sentences = benchmark.targets.flatMap((target, index) => {
    const sizes = sweepOf(benchmark, target).flatMap(({ residentBytes }) => residentBytes ?? [])
    const heap = benchmark.setups.find((each) => each.target === target)?.heapOptions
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
  const all = pairsOf(throughput, first, MINIMAL_PATH).flatMap(
    ([mine, least]) => ratioOf(mine.cpuMicrosecondsPerBatch, least.cpuMicrosecondsPerBatch) ?? [],
  )
  const times = quotedSpan(all, ratioText, 'times the CPU time of the minimal path')
  return (
    times &&
    `An uncompressed batch costs ${first} ${times}. That server only verifies the checksum, appends and responds.`
  )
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
