/** The page of a benchmark of clients: their rate, CPU time and latency, and then the settings to paste. */

import { counted, grouped } from '../../../render/figures.ts'
import { escapeHtml, prose } from '../../../render/html.ts'
import { definitions, folded, pageFrame } from '../../../render/page-frame.ts'
import type { DrawValues } from '../../../render/value-chart.ts'
import type { ClientBenchmark, ClientCard, ClientResult } from '../../clients/client-benchmark.ts'
import { baseLingerMs } from '../../clients/client-points.ts'
import type { Interval } from '../../figures/statistics.ts'
import { STYLE, section } from '../bench-page.ts'
import { list, machineRows, table } from '../page-parts.ts'
import {
  byTarget,
  onOneScale,
  type Panel,
  pointOf,
  type Question,
  SIZE_LABEL,
  sizePlace,
} from '../questions/question.ts'
import { codecName, rate } from '../units.ts'
import {
  adviceFor,
  CLIENT_COLUMNS,
  clientRows,
  clientVerdict,
  clientWarnings,
  cpuOf,
  lacksOf,
  megabytesPerSecond,
  p99Of,
  ranking,
} from './client-findings.ts'

type FigureOf = (result: ClientResult) => Interval | undefined

const TABLE_KEY =
  'Parentheses hold 95 % intervals. Records per batch and the compression ratio are those that the broker stored at the full rate.'

/** Returns the HTML. */
export function clientPage(benchmark: ClientBenchmark, draw: DrawValues): string {
  const finding = clientVerdict(benchmark).headline
  const warnings = list(clientWarnings(benchmark))
  const sections = [
    ...questionsOf(benchmark).flatMap((question) => (question.panels.length === 0 ? [] : section(question, draw))),
    ...benchmark.clients.map((client) => adviceSection(benchmark, client)),
  ]
  const parts = [
    `<h1>${prose(finding)}</h1>`,
    warnings === '' ? '' : `<aside>${warnings}</aside>`,
    `<p class="soft">${prose(setupOf(benchmark))}</p>`,
    `<div class="questions">${sections.join('\n')}</div>`,
    folded('Failed runs', [list(benchmark.failures)], true),
    folded('Machine', [definitions(machineRows(benchmark))]),
    folded('All results', [
      table('Clients', CLIENT_COLUMNS, clientRows(benchmark)),
      `<p class="soft">${TABLE_KEY}</p>`,
    ]),
  ]
  return pageFrame(`samsa bench: ${finding}`, parts, STYLE)
}

function setupOf({ target, settings, payload }: ClientBenchmark): string {
  const { recordBytes, partitions, replicas, acks } = settings
  return (
    `The clients took turns writing ${payload?.name ?? 'generated JSON events'} (${grouped(recordBytes[0]!)} B, no keys) to ${target}, ` +
    `with ${counted(partitions[0]!, 'partition')}, ${counted(replicas, 'replica')} and acks=${acks[0]}. ` +
    'A run counts only if the broker then had the right records and codec. Whiskers are 95 % intervals.'
  )
}

function questionsOf(benchmark: ClientBenchmark): readonly Question[] {
  const { settings, clients } = benchmark
  const baseMs = baseLingerMs(settings)
  const firstCodec = settings.codecs[0]!
  const rateOf: FigureOf = (result) => megabytesPerSecond(benchmark, result)
  const ratesByLinger = onOneScale(byLinger(benchmark, rateOf))
  const logarithmic = (panels: readonly Panel[]) =>
    onOneScale(panels.map((panel) => ({ ...panel, isLogarithmic: true })))
  return [
    {
      title: 'How fast does each client write?',
      answer: [
        `Codecs are compared with a linger time of ${baseMs} ms.`,
        ...clients.flatMap((client) => lacksOf(benchmark, client)),
      ].join(' '),
      unit: 'MB/s acknowledged, before compression',
      panels: onOneScale(byCodec(benchmark, rateOf)),
      note: 'The client batches and compresses while it is measured. The broker or the network can also be the limit.',
      size: 'full',
    },
    {
      title: 'Does the linger time change the rate?',
      answer: `Linger times are compared with ${codecName(firstCodec)}.`,
      unit: 'MB/s acknowledged, before compression',
      panels: settings.lingerMs.length > 1 && ratesByLinger.length > 1 ? ratesByLinger : [],
      note: 'A linger time matters only if a batch does not fill within it.',
      size: 'full',
    },
    {
      title: 'What does writing cost the client?',
      answer: `The least CPU time for a GB with any linger time is ${ranking(benchmark, cpuOf, 'lowest', 's')}.`,
      unit: 'CPU seconds per GB, on a logarithmic scale',
      panels: logarithmic(byCodec(benchmark, cpuOf)),
      note: 'Lower is better. It covers all threads of the client’s process at the full rate, including garbage collection.',
      size: 'full',
    },
    {
      title: 'How long does a record wait for its acknowledgement?',
      answer: `At ${rate(settings.recordsPerSecond)} records per second, the lowest 99th percentile with any codec is ${ranking(benchmark, p99Of, 'lowest', 'ms')}.`,
      unit: `99th percentile in ms with ${codecName(firstCodec)}, on a logarithmic scale`,
      panels: logarithmic(byLinger(benchmark, p99Of)),
      note: 'The time starts when a record is due, and includes up to about 1 ms until a timer fires. A setting that is too slow for this rate has no point.',
      size: 'full',
    },
  ]
}

function byCodec(benchmark: ClientBenchmark, figureOf: FigureOf): readonly Panel[] {
  const { settings, clients } = benchmark
  const isBase = ({ client, setting }: ClientResult): boolean =>
    setting.lingerMs === baseLingerMs(settings) || clients.some(({ name, hasLinger }) => name === client && !hasLinger)
  return settings.codecs.map((codec) =>
    panelOf(benchmark, codecName(codec), figureOf, (result) => result.setting.codec === codec && isBase(result)),
  )
}

function byLinger(benchmark: ClientBenchmark, figureOf: FigureOf): readonly Panel[] {
  const { lingerMs, codecs } = benchmark.settings
  return [...new Set([0, ...lingerMs])].map((ms) => {
    const label = ms === 0 ? 'no linger' : `linger ${ms} ms`
    return panelOf(benchmark, label, figureOf, ({ setting }) => setting.codec === codecs[0] && setting.lingerMs === ms)
  })
}

function panelOf(
  { settings, clients, results }: ClientBenchmark,
  yLabel: string,
  figureOf: FigureOf,
  isShown: (result: ClientResult) => boolean,
): Panel {
  const shown = results.filter(isShown).map((result) => ({ target: result.client, ...result }))
  const series = byTarget({ targets: clients.map(({ name }) => name) }, shown, (result) =>
    pointOf(sizePlace(result.setting.batchBytes), figureOf(result)),
  )
  return { yLabel, xLabel: SIZE_LABEL, places: settings.batchBytes.map(sizePlace), series }
}

function adviceSection(benchmark: ClientBenchmark, client: ClientCard): string {
  const about = [client.version && `${client.version}.`, ...lacksOf(benchmark, client), client.note].filter(Boolean)
  const advice = adviceFor(benchmark, client).map(
    ({ purpose, snippet }) => `<p>${prose(purpose)}</p><pre tabindex="0">${escapeHtml(snippet)}</pre>`,
  )
  const body = `<p class="note">${prose(about.join(' '))}</p><div>${advice.join('') || '<p>It was not measured.</p>'}</div>`
  return `<section class="half"><h2>Settings for ${escapeHtml(client.name)}</h2>${body}</section>`
}
