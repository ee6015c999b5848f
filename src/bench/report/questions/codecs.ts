/** What each codec saves in bytes, and what it costs in CPU time, at the base batch size. */

import type { ClusterBenchmark, ThroughputResult } from '../../cluster/cluster-benchmark.ts'
import { basePoint, codecBatchBytes } from '../../cluster/sweep-points.ts'
import { highest, scaled, sweepOf } from '../results.ts'
import { batchesOf, percent, rough } from '../units.ts'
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
  const costOf = (result: ThroughputResult) => (producerCpu(result)?.median ?? 0) + (brokerCpu(result)?.median ?? 0)
  const smallest = highest(own, savedBy)!
  const cheapest = highest(own, (result) => -costOf(result))!
  const clauses = [...new Set([cheapest, smallest])].map((result, index) => {
    const producer = producerCpu(result)
    const broker = brokerCpu(result)
    const saves =
      savedBy(result) > 0 ? `saves ${percent(savedBy(result))}${index === 0 ? ' of the bytes' : ''}` : 'saves nothing'
    if (producer === undefined) return `${result.shape.codec} ${saves}`
    const inProducer = `${rough(producer.median)}${index === 0 ? ' CPU seconds per GB in the producer' : ''}`
    const inBroker = broker === undefined ? '' : ` and ${rough(broker.median)}${index === 0 ? ' in the broker' : ''}`
    return `${result.shape.codec} ${saves} for ${inProducer}${inBroker}`
  })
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
    answer: `In ${batchesOf(batchBytes)}, ${clauses.join('; ')}.`,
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
