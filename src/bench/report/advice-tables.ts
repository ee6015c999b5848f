/** The evidence for the advice, for the page and for a terminal: a table for each client, and the lines to paste. */

import { aligned } from '../../render/columns.ts'
import { counted, duration } from '../../render/figures.ts'
import { cheapestFirst, configLines } from '../advice/producer-config.ts'
import type { ClusterBenchmark } from '../cluster/cluster-benchmark.ts'
import { trafficOf } from '../cluster/sweep-points.ts'
import {
  adviceOf,
  choiceOf,
  choiceText,
  type JudgedTrial,
  nextChoiceOf,
  saves,
  settingName,
  type Trial,
  trialsOf,
} from './advice.ts'
import { baselineLabel, costOf, gigabytes, trafficText } from './cost-tables.ts'
import { isGeneratorLate, percentileOf, scaled } from './results.ts'
import type { BenchTable } from './tables.ts'
import {
  clientName,
  codingName,
  digits,
  listed,
  networkName,
  percent,
  rate,
  rough,
  sizeName,
  spanText,
  withInterval,
} from './units.ts'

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
    const usual = trials.find(({ verdict }) => verdict === 'baseline')
    return {
      title: clientName(client),
      titles: TITLES,
      rows: [
        ...trials.map((trial) => [
          nameOf(trial),
          ...cellsOf(trial),
          trial === choice ? 'recommended' : verdictText(trial),
        ]),
        ...others.map((trial) => [
          `${trial.hasOwnBaseline ? 'yours' : 'defaults'}, on ${trial.target}`,
          ...cellsOf(trial),
          trial.keptUp ? '' : 'fell behind',
        ]),
      ],
      remarks: trials.flatMap(remarksOn),
      snippets: trials
        .filter(({ verdict }) => verdict === 'saves')
        .map((trial) => ({
          gain: `${purposeOf(trial)}: ${gainOf(benchmark, trial, usual)}`,
          lines: configLines(trial.config, trials[0]!.config),
        })),
    }
  })
}

/** The advice for one client in short. */
export interface Recommendation {
  readonly title: string
  /** The lines to paste. There are none if the baseline is recommended, or nothing is. */
  readonly lines: readonly string[]
  /** What the lines save, or why there are none. */
  readonly remark: string
}

export function recommendationsOf(benchmark: ClusterBenchmark): readonly Recommendation[] {
  return adviceOf(benchmark).map((advice) => {
    const title = clientName(advice.client)
    const choice = choiceOf(advice)
    if (choice?.verdict !== 'saves') return { title, lines: [], remark: `${capitalized(choiceText(advice))}.` }
    const usual = advice.trials.find(({ verdict }) => verdict === 'baseline')
    const longer = nextChoiceOf(advice, choice)
    const more =
      longer === undefined ? '' : ` If records may wait ${longer.lingerMs} ms, ${settingName(longer)} saves more.`
    const present = advice.trials[0]!
    const remark = `${capitalized(gainOf(benchmark, choice, usual))}${daysOf(benchmark, choice, present)}.${more}`
    return { title, lines: configLines(choice.config, present.config), remark }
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
  return `Each setting ran ${rounds} times for ${length}, at an even ${trafficText(trafficOf(benchmark.settings))}, with acks=all. The load generator batched by the rules of each client; the clients themselves did not run. Other traffic needs other settings: give --rate, --producers, --partitions, --keys and --payload, and your present settings in --producer.`
}

/** How to read the tables. */
export function adviceNote(benchmark: ClusterBenchmark): string {
  const { targets, settings } = benchmark
  const isLate = targets.some((target) => trialsOf(benchmark, target).some(isGeneratorLate))
  return [
    'A setting is good if it clearly sends fewer bytes, batches or requests than the last good one above it. The first that waits no longer than the first row is recommended; the others say when to choose them.',
    ...codecRule(settings),
    'Latency includes the wait in the batch and its compression, and only the network between the generator and the brokers. The brokers also served a reader for each partition.',
    'The MB/s sent are those of samsa’s compressors, so they can be a tenth off the shares of bytes, which follow each client’s own.',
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

function daysOf({ costs }: ClusterBenchmark, ...trials: readonly [Trial, Trial]): string {
  const [then, now] = trials.map(({ config }) => costOf(costs, config)?.diskBytesPerDay)
  if (then === undefined || now === undefined) return ''
  return `: ${gigabytes(then)} GB a day on ${counted(costs!.replicas, 'replica')}, instead of ${gigabytes(now)}`
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

function verdictText(trial: JudgedTrial): string {
  const { verdict, lingerMs } = trial
  if (verdict !== 'saves') return verdict === 'baseline' ? '' : verdict
  return waitsLonger(trial) ? `if ${lingerMs} ms is acceptable` : 'if bytes matter most'
}

function waitsLonger({ lingerMs, previous }: JudgedTrial): boolean {
  return previous === undefined || lingerMs > previous.lingerMs
}

function nameOf({ config, change, hasOwnBaseline }: Trial): string {
  if (change === 'batch size') return `batch size ${sizeName(config.batchBytes)}`
  return `${change === 'nothing' ? baselineLabel(hasOwnBaseline) : 'linger'} ${config.lingerMs} ms, ${codingName(config)}`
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
  const { verdict, previous } = trial
  if (verdict === 'fell behind') {
    return [
      `${isGeneratorLate(trial) ? 'The load generator' : 'The broker'} did not keep up under ${settingName(trial)}.`,
    ]
  }
  if (verdict !== 'no gain') return []
  const relation = saves(previous!, trial) ? 'saves nothing compared with' : 'does not clearly differ from'
  return [`In bytes, batches and requests, ${settingName(trial)} ${relation} ${settingName(previous!)}.`]
}

function purposeOf(trial: JudgedTrial): string {
  if (waitsLonger(trial)) return `If records may wait ${trial.lingerMs} ms`
  return trial.previous!.change === 'nothing' ? 'Without a longer linger time' : 'If bytes matter more than CPU time'
}

/** The predicted bytes are closer to a real client's than those of the load generator, which has samsa's compressors. */
function gainOf({ costs }: ClusterBenchmark, trial: Trial, usual: Trial | undefined): string {
  const { producer, hasOwnBaseline } = trial
  if (usual === undefined) return `the run with ${hasOwnBaseline ? 'your settings' : 'the defaults'} fell behind`
  const measured = (figure: 'bytesPerRecord' | 'requestsPerSecond') =>
    scaled(producer[figure]).median / scaled(usual.producer[figure]).median
  const [own, present] = [trial, usual].map(({ config }) => costOf(costs, config)?.bytesPerRecord)
  const bytes = own === undefined || present === undefined ? measured('bytesPerRecord') : own / present
  const [whose, their] = hasOwnBaseline ? ['your present', 'your'] : ['the defaults’', 'their']
  return `${percent(bytes)} of ${whose} bytes, ${percent(measured('requestsPerSecond'))} of ${their} requests`
}
