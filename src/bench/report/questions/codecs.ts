/** What each codec saves in the batches that the traffic fills, and what it costs in CPU time at the base batch size. */

import { isSameCoding } from '../../advice/producer-config.ts'
import type { ClusterBenchmark, ThroughputResult } from '../../cluster/cluster-benchmark.ts'
import { basePoint, codecBatchBytes } from '../../cluster/sweep-points.ts'
import { quotable, sweepOf } from '../../cluster/sweep-results.ts'
import type { Interval } from '../../figures/statistics.ts'
import { scaled } from '../results.ts'
import { batchesOf, clientName, codecName, listed, percent, rough } from '../units.ts'
import { byTarget, pointOf, type Question, THINGS } from './question.ts'

export function codecQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const { settings, targets, codecs } = benchmark
  const { batchBytes } = basePoint({ ...settings, batchBytes: codecBatchBytes(settings) }).shape
  const results = sweepOf(benchmark).filter(({ shape }) => shape.batchBytes === batchBytes)
  const own = results.filter(({ target, shape }) => target === targets[0] && shape.codec !== 'none')
  if (own.length === 0) return undefined
  const producerCpu = ({ shape }: ThroughputResult) => {
    const found = codecs.find((each) => each.shape.codec === shape.codec && each.shape.batchBytes === batchBytes)
    return found && scaled(found.compressCpuSecondsPerGigabyte)
  }
  const brokerCpu = ({ cpuSecondsPerGigabyte: cpu }: ThroughputResult) => cpu && scaled(cpu)
  const { where, shares } = savingsOf(benchmark, own)
  const saved = shares.map(({ codec, share }) => ({ x: codec, y: Math.max(0, 1 - share) * 100 }))
  const savings = saved.map(({ x, y }, at) => `${x} ${at === 0 ? 'saves ' : ''}${percent(y / 100)}`)
  const producing = costText(own, producerCpu)
  const writing = costText(
    [...own, ...results.filter(({ target, shape }) => target === targets[0] && shape.codec === 'none')],
    brokerCpu,
  )
  const sentences = [
    savings.length > 0 && `In ${where}, ${listed(savings)} of the bytes.`,
    producing !== '' && `Compressing takes a producer ${producing}.`,
    writing !== '' &&
      `The whole write takes ${settings.replicas > 1 ? 'all brokers together' : 'the broker'} ${writing}.`,
  ]
  const bars = { xLabel: 'codec', places: own.map(({ shape }) => shape.codec), hasBars: true }
  const costs = [
    {
      name: 'producer',
      thing: THINGS.client,
      points: own.flatMap((result) => pointOf(result.shape.codec, producerCpu(result))),
    },
    ...byTarget(benchmark, results, (result) => pointOf(result.shape.codec, brokerCpu(result))),
  ].filter(({ points }) => points.length > 0)
  return {
    title: 'What does each codec save, and what does it cost?',
    answer: sentences.filter((sentence) => sentence !== false).join(' '),
    panels: [
      {
        ...bars,
        yLabel: 'bytes saved, %',
        covers: [100],
        series: [{ name: 'bytes saved, %', thing: THINGS.minimalPath, points: saved }],
      },
      ...(costs.length === 0
        ? []
        : [
            {
              ...bars,
              places: [...new Set(results.map(({ shape }) => shape.codec))],
              yLabel: 'CPU seconds per GB',
              series: costs,
            },
          ]),
    ],
    note: `The CPU time is for ${batchesOf(batchBytes)}. The producer’s cost is that of samsa’s codecs at their default levels; other clients differ. A broker’s cost is for the whole write, which includes decompressing each batch to validate it.`,
    size: 'half',
  }
}

/** `6.2 CPU seconds per GB with lz4 and 14 with zstd`, for the codecs whose cost can be quoted. It may be empty. */
function costText(
  results: readonly ThroughputResult[],
  costOf: (result: ThroughputResult) => Interval | undefined,
): string {
  const costs = results.flatMap((result) => {
    const cost = costOf(result)
    return cost === undefined ? [] : { cost, name: codecName(result.shape.codec) }
  })
  return listed(
    quotable(costs, ({ cost }) => cost).map(
      ({ cost, name }, at) => `${rough(cost.median)}${at === 0 ? ' CPU seconds per GB' : ''} with ${name}`,
    ),
  )
}

/** The share of the bytes that each codec leaves at the baseline's linger time. A result without costs knows only full batches. */
function savingsOf({ costs }: ClusterBenchmark, own: readonly ThroughputResult[]) {
  if (costs === undefined) {
    const shares = own.map(({ shape, compressionRatio }) => ({ codec: shape.codec, share: 1 / compressionRatio }))
    return { where: batchesOf(own[0]!.shape.batchBytes), shares }
  }
  const { client, lingerMs } = costs.rows[0]!.config
  const shares = own.flatMap(({ shape: { codec } }) => {
    const row = costs.rows.findLast(
      ({ config }) => config.client === client && config.lingerMs === lingerMs && isSameCoding(config, { codec }),
    )
    return row === undefined ? [] : { codec, share: row.bytesPerRecord / row.plainBytesPerRecord }
  })
  return { where: `the batches that ${clientName(client)} fills with this traffic in ${lingerMs} ms`, shares }
}
