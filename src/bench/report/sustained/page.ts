/** The page of a sustained run or a capacity search: the findings, what limits them, each question with its chart, and the setup. */

import { counted, duration, grouped } from '../../../render/figures.ts'
import { definitions, folded, pageFrame } from '../../../render/page-frame.ts'
import type { DrawValues } from '../../../render/value-chart.ts'
import type { SustainedResult } from '../../sustained/result.ts'
import { prose, STYLE, section } from '../bench-page.ts'
import { list, machineRows, setupRows, table } from '../page-parts.ts'
import { cautions, details, phaseTables, problems, sustainedTables } from './findings.ts'
import { headlines, sustainedVerdict } from './headline.ts'
import { sustainedQuestions } from './questions.ts'

/** An address can be wider than a phone, and each cluster's answer has its own line. */
const OWN_STYLE =
  'h1, li { overflow-wrap: anywhere; } .answer { white-space: pre-line; } .trust h3 { margin-top: 1rem; }\n'

export function sustainedPage(stored: SustainedResult, draw: DrawValues): string {
  const result = { ...stored, runs: stored.runs.map(withName), curves: stored.curves.map(withName) }
  const findings = headlines(result).map((line) => sentenceOf(line, result))
  const warnings = list([...problems(result), ...cautions(result)].map((line) => sentenceOf(line, result)))
  const events = list(details({ ...result, curves: [] }).map((line) => sentenceOf(line, result)))
  const sections = sustainedQuestions(result).map((question) => section(question, draw))
  const tables = sustainedTables(result).map(({ title, titles, rows }) => table(title, titles, rows))
  const phases = phaseTables(result).map(({ title, titles, rows }) => table(title, titles, rows, 'h3'))
  const parts = [
    heading(findings, sustainedVerdict(result).causes.length > 0 ? 1 : phases.length || findings.length),
    warnings === '' ? '' : `<aside>${warnings}</aside>`,
    `<p class="soft">${prose(setupOf(result))}</p>`,
    events === '' ? '' : `<section class="trust"><h2>What happened?</h2>${events}${phases.join('')}</section>`,
    `<div class="questions">${sections.join('\n')}</div>`,
    folded('Notes on this run', [list(result.notes)], true),
    folded('Method and machine', [
      definitions([...methodRows(result), ...machineRows(result), ...setupRows(result.setups)]),
    ]),
    folded('All results', tables, result.runs.length === 0),
  ]
  return pageFrame(`samsa bench: ${findings.join(' ')}`, parts, STYLE + OWN_STYLE)
}

/** A cluster without a name has its address as its name, which cannot begin a sentence. */
function withName<Item extends { readonly target: string }>(item: Item): Item {
  return /^\S+:\d+( |$)/.test(item.target) ? { ...item, target: `the cluster at ${item.target}` } : item
}

/** A line of the terminal as a sentence. Its prefix names a cluster, which is needless if there is only one. */
function sentenceOf(line: string, { runs, curves }: SustainedResult): string {
  const targets = new Set([...runs, ...curves].map(({ target }) => target))
  const prefix = `${[...targets][0]}: `
  if (targets.size > 1 || !line.startsWith(prefix)) return line.replace(/^the /, 'The ')
  return line.slice(prefix.length).replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase())
}

/** Only the worst trouble is bold, or else what a disruption did to each cluster. */
function heading(findings: readonly string[], boldCount: number): string {
  const bold = findings.slice(0, boldCount)
  const others = findings.slice(bold.length)
  return `<h1>${bold.map(prose).join('<br>')}${others.length === 0 ? '' : ` <span>${others.map(prose).join('<br>')}</span>`}</h1>`
}

function setupOf({ workload, driver, startedMs, machine, runs, mergedShards }: SustainedResult): string {
  const clients =
    workload.subscriptionsPerTopic === 0
      ? 'no consumers'
      : `${counted(workload.subscriptionsPerTopic, 'group')} of ${counted(workload.consumersPerSubscription, 'consumer')}`
  const generators =
    runs[0] === undefined ? 'The load generators' : counted(runs[0].recording.generators.length, 'load generator')
  const transactions =
    driver.transactions === undefined
      ? ''
      : `, in transactions of up to ${counted(driver.transactions.records, 'record')}`
  const mean = workload.hasMixedSizes === true ? ' on average' : ''
  const origin = workload.payload === undefined ? mean : ` on average, and come from ${workload.payload}`
  const source =
    mergedShards === undefined
      ? `${generators} ran on`
      : `The figures add up ${generators} in ${counted(mergedShards, 'shard')}, of which the first ran on`
  return (
    `${workload.name}, on ${new Date(startedMs).toISOString().slice(0, 10)}: ${counted(workload.topics, workload.existingTopics === undefined ? 'topic' : 'existing topic')} with ${counted(workload.partitionsPerTopic, 'partition')}, ${counted(driver.replicas, 'replica')}, ` +
    `${counted(workload.producersPerTopic, 'producer')} and ${clients}. ` +
    `Records have ${grouped(workload.recordBytes)} bytes${origin}${transactions}. ${source} ${machine.machine}.`
  )
}

function methodRows({ workload, driver, runs }: SustainedResult): readonly (readonly [string, string])[] {
  const text = (settings: object) =>
    Object.entries(settings)
      .map((pair) => pair.join('='))
      .join(', ') || 'defaults'
  return [
    [
      'load',
      `Records are due ${workload.rates === undefined ? 'at even intervals' : 'at the rates of a schedule'}, and go through samsa’s client. Each generator reads its own records, so a latency comes from one clock.`,
    ],
    ['producers', text({ ...driver.producerClient, ...driver.producer })],
    ['consumers', text({ ...driver.consumerClient, ...driver.consumer })],
    ['topics', workload.existingTopics?.join(', ') ?? text(driver.topicConfigs)],
    ...runs.map(
      ({ target, recording }) =>
        [
          target,
          `${counted(recording.generators.length, 'generator')}, warm-up of ${duration(workload.warmUpMs)}`,
        ] as const,
    ),
  ]
}
