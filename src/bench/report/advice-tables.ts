/** The evidence for the advice, for the page and for a terminal: a table for each client, and the lines to paste. */

import { aligned } from '../../render/columns.ts'
import { duration } from '../../render/figures.ts'
import { changesOnlyBatchSize, cheapestFirst, configLines, isDefault } from '../advice/producer-config.ts'
import type { ClusterBenchmark } from '../cluster/cluster-benchmark.ts'
import {
  adviceOf,
  type ClientAdvice,
  choiceOf,
  choiceText,
  type JudgedTrial,
  nextChoiceOf,
  saves,
  settingName,
  type Trial,
  trafficText,
  trialsOf,
} from './advice.ts'
import { isGeneratorLate, percentileOf, scaled } from './results.ts'
import type { BenchTable } from './tables.ts'
import { digits, listed, networkName, percent, rate, rough, sizeName, spanText, withInterval } from './units.ts'

interface AdviceTable extends BenchTable {
  /** Sentences about the settings that are not good. */
  readonly remarks: readonly string[]
  /** Each good setting, with when to choose it and what it saves. */
  readonly snippets: readonly { readonly gain: string; readonly lines: readonly string[] }[]
}

const TITLES = [
  'setting',
  'records/batch',
  'requests/s',
  'MB/s sent',
  'ack p50 ms',
  'ack p99 ms',
  'end-to-end p99 ms',
  'broker cores',
  'verdict',
]

export function adviceTables(benchmark: ClusterBenchmark): readonly AdviceTable[] {
  return adviceOf(benchmark).map((advice) => {
    const { client, trials } = advice
    const choice = choiceOf(advice)
    const others = trialsOf(benchmark, benchmark.targets[1]).filter(({ config }) => config.client === client)
    const usual = trials.find(({ verdict }) => verdict === 'defaults')
    return {
      title: titleOf(advice),
      titles: TITLES,
      rows: [
        ...trials.map((trial) => [
          nameOf(trial),
          ...cellsOf(trial),
          trial === choice ? 'recommended' : verdictText(trial),
        ]),
        ...others.map((trial) => [
          `defaults, on ${trial.target}`,
          ...cellsOf(trial),
          trial.keptUp ? '' : 'fell behind',
        ]),
      ],
      remarks: trials.flatMap(remarksOn),
      snippets: trials
        .filter(({ verdict }) => verdict === 'saves')
        .map((trial) => ({ gain: `${purposeOf(trial)}: ${gainOf(trial, usual)}`, lines: configLines(trial.config) })),
    }
  })
}

/** The advice for one client in short. */
export interface Recommendation {
  readonly title: string
  /** The lines to paste. There are none if the defaults are recommended, or nothing is. */
  readonly lines: readonly string[]
  /** What the lines save, or why there are none. */
  readonly remark: string
}

export function recommendationsOf(benchmark: ClusterBenchmark): readonly Recommendation[] {
  return adviceOf(benchmark).map((advice) => {
    const title = titleOf(advice)
    const choice = choiceOf(advice)
    if (choice?.verdict !== 'saves') return { title, lines: [], remark: `${capitalized(choiceText(advice))}.` }
    const usual = advice.trials.find(({ verdict }) => verdict === 'defaults')
    const longer = nextChoiceOf(advice, choice)
    const more =
      longer === undefined ? '' : ` If records may wait ${longer.lingerMs} ms, ${settingName(longer)} saves more.`
    return { title, lines: configLines(choice.config), remark: `${capitalized(gainOf(choice, usual))}.${more}` }
  })
}

/** The tables as text, each followed by an empty line. */
export function adviceLines(benchmark: ClusterBenchmark): readonly string[] {
  return adviceTables(benchmark).flatMap(({ title, titles, rows, remarks, snippets }) => [
    `Settings for ${title}`,
    ...aligned([titles, ...rows]),
    ...remarks,
    ...snippets.map(({ gain, lines }) => `  ${lines.join(' ')}  # ${gain}`),
    '',
  ])
}

/** How the settings were measured. The benchmark has advice. */
export function adviceMethod(benchmark: ClusterBenchmark): string {
  const producers = trialsOf(benchmark, benchmark.targets[0]).map(({ producer }) => producer)
  const rounds = spanText(
    producers.map(({ batchRecords }) => batchRecords.runs.length),
    String,
  )
  const length = spanText(
    producers.map(({ measureMs }) => measureMs),
    duration,
  )
  return `Each setting ran ${rounds} times for ${length}, at an even ${trafficText(benchmark)}, with acks=all. The load generator batched by the rules of each client; the clients themselves did not run. Other traffic needs other settings: give --rate, --producers, --partitions, --keys and --payload.`
}

/** How to read the tables. */
export function adviceNote(benchmark: ClusterBenchmark): string {
  const { targets, settings } = benchmark
  const isLate = targets.some((target) => trialsOf(benchmark, target).some(isGeneratorLate))
  return [
    'A setting is good if it clearly sends fewer bytes, batches or requests than the last good one above it. The first that waits no longer than the defaults is recommended; the others say when to choose them.',
    ...codecRule(settings),
    'Latency includes the wait in the batch and its compression, and only the network between the generator and the brokers. The brokers also served a reader for each partition.',
    'Java’s defaults are those of Kafka 4; before that, linger.ms was 0.',
    ...(isLate ? ['With *, the generator’s own delay was over half of the 99th percentile.'] : []),
  ].join(' ')
}

function codecRule({ codecs, networkMegabits }: ClusterBenchmark['settings']): readonly string[] {
  const allowed = cheapestFirst(codecs)
  if (allowed.length < 2) return allowed.map((codec) => `Its codec is ${codec}, if that pays.`)
  return [
    `Its codec is the first of ${listed(allowed)} that pays and needs at most half of ${networkName(networkMegabits)}, or else the one that saves the most.`,
    'The longest linger time also tries a stronger one.',
  ]
}

function titleOf({ client }: ClientAdvice): string {
  return client === 'Java' ? 'Java’s producer' : client
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

function verdictText(trial: JudgedTrial): string {
  const { verdict, lingerMs } = trial
  if (verdict !== 'saves') return verdict === 'defaults' ? '' : verdict
  return waitsLonger(trial) ? `if ${lingerMs} ms is acceptable` : 'if bytes matter most'
}

function waitsLonger({ lingerMs, baseline }: JudgedTrial): boolean {
  return baseline === undefined || lingerMs > baseline.lingerMs
}

function nameOf({ config }: Trial): string {
  if (changesOnlyBatchSize(config)) return `batch size ${sizeName(config.batchBytes)}`
  return `${isDefault(config) ? 'defaults:' : 'linger'} ${config.lingerMs} ms, ${config.codec}`
}

function cellsOf(trial: Trial): readonly string[] {
  const { producer, offeredPerSecond, publish, endToEnd } = trial
  const mark = isGeneratorLate(trial) ? '* ' : ''
  const latencies = [percentileOf(publish, 'p50'), percentileOf(publish, 'p99'), percentileOf(endToEnd, 'p99')]
  return [
    digits(trial.recordsPerBatch),
    rate(scaled(producer.requestsPerSecond).median),
    rough(scaled(producer.bytesPerRecord, offeredPerSecond / 1e6).median),
    ...latencies.map((ms) =>
      ms === undefined ? '–' : mark + withInterval(ms, (end) => (end < 100 ? rough(end) : digits(end))),
    ),
    producer.brokerCores === undefined ? '–' : withInterval(scaled(producer.brokerCores), digits),
  ]
}

function remarksOn(trial: JudgedTrial): readonly string[] {
  const { verdict, baseline } = trial
  if (verdict === 'fell behind') {
    return [
      `${isGeneratorLate(trial) ? 'The load generator' : 'The broker'} did not keep up under ${settingName(trial)}.`,
    ]
  }
  if (verdict !== 'no gain') return []
  const relation = saves(baseline!, trial) ? 'saves nothing compared with' : 'does not clearly differ from'
  return [`In bytes, batches and requests, ${settingName(trial)} ${relation} ${settingName(baseline!)}.`]
}

function purposeOf(trial: JudgedTrial): string {
  if (waitsLonger(trial)) return `If records may wait ${trial.lingerMs} ms`
  return isDefault(trial.baseline!.config) ? 'Without a longer linger time' : 'If bytes matter more than CPU time'
}

function gainOf({ producer }: Trial, usual: Trial | undefined): string {
  if (usual === undefined) return 'the run with the defaults fell behind'
  const share = (figure: 'bytesPerRecord' | 'requestsPerSecond') =>
    percent(scaled(producer[figure]).median / scaled(usual.producer[figure]).median)
  return `${share('bytesPerRecord')} of the defaults’ bytes, ${share('requestsPerSecond')} of their requests`
}
