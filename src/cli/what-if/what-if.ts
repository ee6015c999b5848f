/** `samsa what-if`: gathers a setup, searches it, and writes the answers. */

import { join } from 'node:path'
import { planText } from '../../campaign/plan-text.ts'
import { failurePage } from '../../campaign/report/campaign-files.ts'
import { isLabBuilt } from '../../campaign/report/lab-file.ts'
import { whatIf } from '../../campaign/what-if.ts'
import { findingPlanFile, type ReportFiles, reportFiles } from '../../real/outputs/report-files.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { asTyped } from '../../real/shell.ts'
import { abridged, counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { type Case, isProblem, verdictLine, verdictOf } from '../../search/result.ts'
import { type Question, questions } from '../../sim/plan/what-if.ts'
import type { WhatIfOptions } from '../../what-if/options.ts'
import { judge } from '../../what-if/policy/judge.ts'
import { scopeOf } from '../../what-if/policy/policy.ts'
import { casesOf, type FailOn, whatIfResult } from '../../what-if/report/gate.ts'
import { type JudgedResult, resultPage } from '../../what-if/report/page.ts'
import { policyCases, policyLines } from '../../what-if/report/policy-cases.ts'
import { type FindingPlaces, resultText } from '../../what-if/report/text.ts'
import type { WhatIfResult } from '../../what-if/result.ts'
import type { Scope } from '../../what-if/scope.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { print } from '../process/standard-output.ts'
import { startDisplay } from '../search/progress.ts'
import { type Publication, publish } from '../search/publish.ts'
import { gatherCluster, gatherLocal, type SourceFlags } from './gathered.ts'
import { readGate } from './policy-file.ts'
import { shownCommand } from './shown-command.ts'
import { setupText } from './shown-setup.ts'
import { asPlacedError, chosenTopics, type TopicSetup, topicSetupOf } from './topic-setup.ts'

export interface WhatIfFlags extends SourceFlags, Pick<WhatIfOptions, (typeof OF_SEARCH)[number]> {
  readonly showSetup?: boolean
  readonly failOn?: FailOn
  readonly policy?: string
  readonly baseline?: string
  readonly json?: string
  readonly junit?: string
  readonly report?: string
}

const OF_SEARCH = ['kinds', 'without', 'incident', 'remedy', 'jobs'] as const
const DEFAULT_REPORT = 'reports/what-if'
/** A search has about this many runs, and its remedy as many again. */
const USUAL_RUNS = 100

const INCIDENT_PAGE = 'incident.html'
const findingPage = (question: Question): string => `${question}.html`

export async function whatIfCommand(flags: WhatIfFlags): Promise<ExitCode> {
  const { json, junit, report, failOn = {} } = flags
  const local = gatherLocal(flags)
  const gate = readGate(flags)
  const reportParts = [
    INCIDENT_PAGE,
    ...questions.flatMap((question) => [findingPlanFile(question), findingPage(question)]),
  ]
  const expected = { defaultReport: DEFAULT_REPORT, reportParts, inputs: [...local.files, ...(gate?.files ?? [])] }
  const outputs = flags.showSetup ? undefined : prepareOutputs({ json, junit, report }, expected)
  const cluster = await gatherCluster(flags, local)
  const topics = chosenTopics(cluster, flags.topic)
  if (topics.length > 1) {
    const names = abridged(
      topics.map(({ name }) => name),
      10,
    )
    throw wrongUsage(printable(`the answers depend on the topic; name one of ${names} with --topic NAME`))
  }
  const read = topicSetupOf(cluster, topics[0], local, flags)
  if (outputs === undefined) {
    print(secrets.hide(setupText(read)))
    return ExitCode.ok
  }
  const startedMs = performance.now()
  const found = await search(read, flags, gate && scopeOf(gate.policy.rules))
  const result = { ...found, caveats: [...read.caveats, ...found.caveats], gaps: [...read.gaps, ...found.gaps] }

  const folder = report ?? DEFAULT_REPORT
  const places: FindingPlaces = {
    replayCommand: (question) => `${samsaCommand()} replay ${asTyped(join(folder, findingPlanFile(question)))}`,
    page: isLabBuilt() ? (question) => join(folder, findingPage(question)) : undefined,
    incidentPage: isLabBuilt() ? join(folder, INCIDENT_PAGE) : undefined,
  }
  const policy = gate && judge(gate.policy, [{ topics: [read.topic?.name ?? null], result }], gate.known)
  const cases = policy === undefined ? casesOf(result, failOn, places) : policyCases(policy)
  const publication: Publication = {
    result: whatIfResult(result, cases, performance.now() - startedMs),
    json: { ...result, policy },
    defaultReport: DEFAULT_REPORT,
    files: (stored) => filesOf({ ...result, policy }, places, stored),
    lines: ({ paths }) => [
      resultText(result, places),
      ...paths,
      ...(flags.failOn === undefined ? [] : gateLines(cases, failOn, result)),
      ...(policy === undefined ? [] : policyLines(policy).map(printable)),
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

/** @throws {CommandError} with the place of the setting that is at fault */
async function search({ options, settings }: TopicSetup, flags: WhatIfFlags, scope: Scope = {}): Promise<WhatIfResult> {
  const total = USUAL_RUNS * (flags.remedy === false ? 1 : 2)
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
      ...scope,
      ...Object.fromEntries(OF_SEARCH.flatMap((name) => (flags[name] === undefined ? [] : [[name, flags[name]]]))),
      onProgress(now) {
        progress = now
        display.update(Math.min(now.runs, total - 1))
      },
    })
  } catch (error) {
    throw asPlacedError(error, settings)
  } finally {
    process.off('SIGINT', quit)
    display.stop()
  }
}

/** The files of a question without a finding are removed, if an earlier report left them. */
function filesOf(result: JudgedResult, places: FindingPlaces, json: object): ReportFiles {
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
