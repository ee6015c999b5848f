/** `samsa what-if`: gathers a setup, searches it, and writes the answers. */

import { join } from 'node:path'
import { planText } from '../../campaign/plan-text.ts'
import { failurePage } from '../../campaign/report/campaign-files.ts'
import { isLabBuilt } from '../../campaign/report/lab-file.ts'
import { whatIf } from '../../campaign/what-if.ts'
import { findingPlanFile, type ReportFiles, reportFiles } from '../../real/outputs/report-files.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { asTyped } from '../../real/shell.ts'
import { counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { type Case, isProblem, verdictLine, verdictOf } from '../../search/result.ts'
import { type Question, questions } from '../../sim/plan/what-if.ts'
import { type Part, WhatIfError, type WhatIfOptions, type WhatIfSetup } from '../../what-if/options.ts'
import { casesOf, type FailOn, whatIfResult } from '../../what-if/report/gate.ts'
import { resultPage } from '../../what-if/report/page.ts'
import { type FindingPlaces, resultText } from '../../what-if/report/text.ts'
import type { WhatIfResult } from '../../what-if/result.ts'
import { wrongUsage } from '../command-error.ts'
import { valuesOf } from '../configuration/configured.ts'
import { literalHint } from '../configuration/value-hints.ts'
import { ExitCode } from '../exit-codes.ts'
import type { BootstrapOptions } from '../kafka/connection.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { print } from '../process/standard-output.ts'
import { startDisplay } from '../search/progress.ts'
import { type Publication, publish } from '../search/publish.ts'
import { filesIn, merged, type SettingFlags, type SettingsByPart, settingsIn } from './given-settings.ts'
import { type RunningSetup, readRunningSetup } from './running-cluster.ts'
import { shownCommand } from './shown-command.ts'

export interface WhatIfFlags extends SettingFlags, Omit<WhatIfOptions, Part | 'onProgress'>, Partial<BootstrapOptions> {
  readonly topic?: string
  readonly commandConfig?: string
  readonly failOn?: FailOn
  readonly json?: string
  readonly junit?: string
  readonly report?: string
}

const DEFAULT_REPORT = 'reports/what-if'
/** A search has about this many runs, and its remedy as many again. */
const USUAL_RUNS = 100
const OPTIONS = [
  'brokers',
  'controllers',
  'combined',
  'racks',
  'brokerRacks',
  'controllerRacks',
  'partitions',
  'replicas',
  'client',
  'workMs',
  'kinds',
  'without',
  'incident',
  'remedy',
  'jobs',
] as const

const INCIDENT_PAGE = 'incident.html'
const findingPage = (question: Question): string => `${question}.html`

export async function whatIfCommand(flags: WhatIfFlags): Promise<ExitCode> {
  const { json, junit, report, failOn = {} } = flags
  const typed = settingsIn(flags)
  const reportParts = [
    INCIDENT_PAGE,
    ...questions.flatMap((question) => [findingPlanFile(question), findingPage(question)]),
  ]
  const outputs = prepareOutputs(
    { json, junit, report },
    { defaultReport: DEFAULT_REPORT, reportParts, inputs: filesIn(flags) },
  )
  const running = await runningSetupOf(flags, typed)
  const settings = {
    ...typed,
    settings: merged([running?.settings ?? {}, typed.settings]),
    topicSettings: merged([running?.topicSettings ?? {}, typed.topicSettings]),
  }
  const startedMs = performance.now()
  const onAllNodes = onAllNodesOf(flags, typed, running)
  const found = await search({ onAllNodes, ...optionsOf(flags, running?.shape) }, settings)
  const result = {
    ...found,
    caveats: [...(running?.caveats ?? []), ...found.caveats],
    gaps: [...(running?.gaps ?? []), ...found.gaps],
  }

  const folder = report ?? DEFAULT_REPORT
  const places: FindingPlaces = {
    replayCommand: (question) => `${samsaCommand()} replay ${asTyped(join(folder, findingPlanFile(question)))}`,
    page: isLabBuilt() ? (question) => join(folder, findingPage(question)) : undefined,
    incidentPage: isLabBuilt() ? join(folder, INCIDENT_PAGE) : undefined,
  }
  const cases = casesOf(result, failOn, places)
  const publication: Publication = {
    result: whatIfResult(result, cases, performance.now() - startedMs),
    json: result,
    defaultReport: DEFAULT_REPORT,
    files: (stored) => filesOf(result, places, stored),
    lines: ({ paths }) => [
      resultText(result, places),
      ...paths,
      ...(flags.failOn === undefined ? [] : gateLines(cases, failOn, result)),
    ],
  }
  return await publish(publication, flags, outputs)
}

function gateLines(cases: readonly Case[], failOn: FailOn, { settings }: WhatIfResult): readonly string[] {
  const verdict = verdictOf({ cases })
  const lines = cases.filter(isProblem).map(({ name, outcome, message, lines }) => {
    const limit = `--fail-on ${name}:${failOn[name as Question]}`
    return printable(outcome === 'failed' ? `FAILED: ${limit}: ${message}` : `UNDECIDED: ${limit}: ${lines![0]}`)
  })
  if (cases.some(({ outcome }) => outcome === 'incomplete') && settings.some(({ use }) => use === 'notModelled'))
    lines.push(
      'To decide without a setting that you know to be harmless, override it with its default or an empty value.',
    )
  const unless = verdict === 'passed' ? '' : ', but not every limit is decided'
  return verdict === 'failed' ? lines : [...lines, verdictLine(verdict, `nothing was found within --fail-on${unless}`)]
}

/** The names whose values hold for the whole cluster: those of `--set`, unless it describes one role, and the cluster's dynamic ones. */
function onAllNodesOf({ set = {} }: WhatIfFlags, typed: SettingsByPart, running?: RunningSetup): readonly string[] {
  const dynamic = (running?.onAllNodes ?? []).filter((name) => !Object.hasOwn(typed.settings, name))
  return [...dynamic, ...(Object.hasOwn(set, 'process.roles') ? [] : Object.keys(set))]
}

async function runningSetupOf(flags: WhatIfFlags, { producer }: SettingsByPart): Promise<RunningSetup | undefined> {
  const { bootstrap, topic, commandConfig } = flags
  const needs = {
    controllers: flags.controllers === undefined,
    transactions: ['transactional.id', 'transactionalId'].some((name) => Object.hasOwn(producer, name)),
  }
  if (bootstrap !== undefined && topic !== undefined)
    return await readRunningSetup({ ...flags, bootstrap }, topic, needs)
  if (bootstrap !== undefined)
    throw wrongUsage('the answers depend on the topic; name one of the cluster with --topic NAME')
  if ((topic ?? commandConfig) === undefined) return undefined
  const option = topic === undefined ? '--command-config' : '--topic'
  throw wrongUsage(
    `${option} is for a running cluster; add -b HOST:PORT, or describe the topic with --replicas and --topic-set`,
  )
}

/** Options replace what the cluster has. Its placement holds only for its own racks and replicas. */
function optionsOf(flags: WhatIfFlags, { replicaRacks, ...shape }: WhatIfSetup = {}): WhatIfOptions {
  const keepsPlacement = replicaRacks !== undefined && (flags.racks ?? flags.replicas) === undefined
  const typed = OPTIONS.flatMap((name) => (flags[name] === undefined ? [] : [[name, flags[name]]]))
  return { ...shape, ...(keepsPlacement && { replicaRacks }), ...Object.fromEntries(typed) }
}

/** @throws {CommandError} with the place of the setting that is at fault */
async function search(options: WhatIfOptions, settings: SettingsByPart): Promise<WhatIfResult> {
  const total = USUAL_RUNS * (options.remedy === false ? 1 : 2)
  let progress = { stage: 'healthy', runs: 0 }
  const text = () => `${counted(progress.runs, 'run')}; now: ${progress.stage}`
  const display = startDisplay({ total, stream: process.stderr, nowMs: () => performance.now(), text })
  // The terminal must get its cursor back.
  const quit = (): void => {
    display.stop()
    print(verdictLine('interrupted', 'a part of this search answers nothing.'))
    process.exit(ExitCode.interrupted)
  }
  process.once('SIGINT', quit)
  try {
    return await whatIf({
      ...options,
      settings: valuesOf(settings.settings),
      topicSettings: valuesOf(settings.topicSettings),
      producer: valuesOf(settings.producer),
      consumer: valuesOf(settings.consumer),
      onProgress(now) {
        progress = now
        display.update(Math.min(now.runs, total - 1))
      },
    })
  } catch (error) {
    if (!(error instanceof WhatIfError)) throw error
    const given = error.setting && settings[error.setting.part][error.setting.name]
    if (given === undefined) throw wrongUsage(error.message)
    const hint = literalHint(given.value)
    throw wrongUsage(`${printable(given.at)}: ${error.message}${hint === undefined ? '' : ` (${hint})`}`)
  } finally {
    process.off('SIGINT', quit)
    display.stop()
  }
}

/** The files of a question without a finding are removed, if an earlier report left them. */
function filesOf(result: WhatIfResult, places: FindingPlaces, json: object): ReportFiles {
  const page = places.page && findingPage
  const ofFindings = questions.flatMap((question) => {
    const plan = result.answers[question].finding?.plan
    return [
      [findingPlanFile(question), plan && (() => planText(plan))],
      [findingPage(question), plan && page && (() => failurePage(plan))],
    ]
  })
  const { plan } = result.run
  const incidentPage = page && INCIDENT_PAGE
  const command = shownCommand(process.argv.slice(2), plan.whatIf!.origin!.setup)
  return {
    ...reportFiles(() => resultPage(result, { ...places, page, incidentPage }, command), json),
    ...Object.fromEntries(ofFindings),
    [INCIDENT_PAGE]: page && (() => failurePage(plan)),
  }
}
