/** What each codec saves in bytes, and what it costs in CPU time, at the base batch size. */

import type { ClusterBenchmark, ThroughputResult } from '../../cluster/cluster-benchmark.ts'
import { basePoint, codecBatchBytes } from '../../cluster/sweep-points.ts'
import { scaled, sweepOf } from '../results.ts'
import { batchesOf, listed, percent, rough } from '../units.ts'
import { byTarget, pointOf, type Question, THINGS } from './question.ts'

export function codecQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const { settings, targets, codecs = [] } = benchmark
  const { batchBytes } = basePoint({ ...settings, batchBytes: codecBatchBytes(settings) }).shape
  const results = sweepOf(benchmark).filter(({ shape }) => shape.batchBytes === batchBytes)
  const own = results.filter(({ target, shape }) => target === targets[0] && shape.codec !== 'none')
  if (own.length === 0) return undefined
  const producerCpu = ({ shape }: ThroughputResult) => {
    const found = codecs.find((each) => each.shape.codec === shape.codec && each.shape.batchBytes === batchBytes)
    return found && scaled(found.compressCpuSecondsPerGigabyte)
  }
  const brokerCpu = ({ cpuSecondsPerGigabyte: cpu }: ThroughputResult) => cpu && scaled(cpu)
  const savings = own.map(
    (result, at) => `${result.shape.codec} ${at === 0 ? 'saves ' : ''}${percent(Math.max(0, savedBy(result)))}`,
  )
  const producing = own.flatMap((result) => producerCpu(result)?.median ?? [])
  const writing = own.flatMap((result) => brokerCpu(result)?.median ?? [])
  const plain = results.find(({ target, shape }) => target === targets[0] && shape.codec === 'none')
  const plainCpu = plain && brokerCpu(plain)
  const sentences = [
    `In ${batchesOf(batchBytes)}, ${listed(savings)} of the bytes.`,
    producing.length === own.length &&
      `Compressing takes a producer ${listed(producing.map(rough))} CPU seconds per GB.`,
    writing.length === own.length &&
      plainCpu !== undefined &&
      `The whole write takes the broker ${listed(writing.map(rough))} CPU seconds per GB, against ${rough(plainCpu.median)} without compression.`,
  ]
  const bars = { xLabel: 'codec', places: own.map(({ shape }) => shape.codec), hasBars: true }
  const saved = own.map((result) => ({ x: result.shape.codec, y: Math.max(0, savedBy(result) * 100) }))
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
    note: 'The producer’s cost is that of samsa’s codecs at their default levels; other clients differ. A broker’s cost is for the whole write, which includes decompressing each batch to validate it.',
    size: 'half',
  }
}

function savedBy({ compressionRatio }: ThroughputResult): number {
  return 1 - 1 / compressionRatio
}
