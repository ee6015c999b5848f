/** Explains the violation of a run that was compared with healthy ones. A recorded run also gets its steps and its lines of code. */

import { apis } from '../../../protocol/apis.ts'
import type { CodeLine, Explanation } from '../../../sim/facts/explanation.ts'
import type { Plan } from '../../../sim/plan/plan.ts'
import type { RunResult, Violation } from '../../../sim/run/verdict.ts'
import type { Disturbance, Evidence } from '../../judge/diagnosis/evidence.ts'
import { explain } from '../../judge/diagnosis/explain.ts'
import { damagesOf, writersIn } from '../../judge/findings/damage.ts'
import { lastingDifferences } from '../../judge/findings/lasting-differences.ts'
import { describeDifferences, findings } from '../../judge/report/verdict-words.ts'
import type { ApplicationCode } from '../code/application-code.ts'
import type { Baseline } from '../compare/comparison.ts'
import { FEEDER } from '../inputs/samples.ts'
import type { RunningApplication } from '../run/running-application.ts'
import { clientCalls, originOfConsumer } from '../sandbox/call-origins.ts'
import { processEntries } from '../story/process-story.ts'
import { blamedLines } from './blamed-lines.ts'
import type { RunStep } from './run-trail.ts'

const disturbances: Readonly<Record<string, Disturbance>> = {
  'process-kill': 'kill',
  'clean-restart': 'stop',
  'refused-call': 'error',
  'database-restart': 'error',
  'lost-call': 'doubt',
  'closed-connection': 'doubt',
  error: 'error',
  pause: 'pause',
  'held-call': 'race',
  'slow-call': 'delay',
}

interface ExplainedRun {
  readonly plan: Plan
  readonly running: RunningApplication
  readonly baseline: Baseline
  readonly code: ApplicationCode
}

export function withExplanation(result: RunResult, { plan, running, baseline, code }: ExplainedRun): RunResult {
  const [violation, ...others] = result.violations
  const comparison = running.comparison!
  const { trail, differences } = comparison
  const isStuck = violation?.invariant === findings.stuck.check
  if (violation === undefined || (differences.length === 0 && !isStuck && !violation.isOfOwnCheck)) return result
  const steps = withRefusal(comparison.steps(), plan)
  const evidence = {
    differences,
    isStuck,
    disturbance: disturbanceOf(plan),
    isAtStart: outageIn(plan.faults)?.dependency !== undefined,
    steps,
    healthy: baseline.steps,
    scale: 1,
    refusedCommits: trail.refusedCommits.count,
    hasRequests: running.participation.parts.some(({ isCalled }) => isCalled),
    acks: [...trail.acks],
    clientNames: [...trail.clientNames],
    clientCalls: clientCalls(),
  }
  const entries = processEntries(result.timeline, violation).filter(({ who }) => !who.startsWith(`${FEEDER}-`))
  const {
    diagnosis,
    blamed,
    steps: shown,
  } = explain(evidence, entries, (mark) => baseline.expectation.names.in(mark)[0])
  const lines = blamedLines(blamed, diagnosis?.mistake, steps, code)
  const ofError = () => entries.flatMap(({ errorAt }) => errorAt ?? []).slice(0, 1)
  const ofConsumer = () => code.linesOf(originOfConsumer(steps.findLast(({ isStruck }) => isStruck)?.who)).slice(0, 1)
  const ofRecorded = result.timeline.length > 0 && {
    steps: shown,
    code: distinct(
      lines.length > 0
        ? lines
        : [...ofError(), ...(diagnosis !== undefined && diagnosis.site === undefined ? ofConsumer() : [])],
    ),
  }
  const explanation = {
    ...violation.explanation,
    diagnosis,
    ...ofRecorded,
    ...(isStuck && ofStuckRun(violation, evidence)),
  }
  return { ...result, violations: [{ ...violation, explanation }, ...others] }
}

function ofStuckRun({ about, explanation }: Violation, evidence: Evidence): Partial<Explanation> {
  const lasting = lastingDifferences(evidence)
  if (lasting.length === 0) return {}
  return {
    damages: [{ kind: 'stuck', place: about! }, ...damagesOf(lasting, writersIn(evidence.healthy))],
    notes: [`A restart may not mend all of it: ${describeDifferences(lasting)}.`, ...(explanation?.notes ?? [])],
  }
}

/** Of several faults, the last one counts. */
function disturbanceOf({ faults, application }: Plan): Disturbance {
  const { oddInput, isFirstDeployment, slowTable, burst, backlog } = application!
  const outage = outageIn(faults)
  const known = faults.flatMap(({ strike }) => disturbances[strike.kind] ?? []).at(-1)
  if (outage !== undefined && known !== 'stop') return outage.isSilent === true ? 'kill' : 'outage'
  if (burst === 'at-fault') return 'overtake'
  if (known === 'kill' && backlog !== undefined) return 'backlog'
  if (faults.length > 0) return known ?? 'broker'
  if (oddInput !== undefined) return oddInput.kind === 'twice' ? 'twice' : 'garbage'
  if (slowTable !== undefined) return 'delay'
  return isFirstDeployment === true ? 'no-offsets' : 'race'
}

function outageIn(faults: Plan['faults']) {
  return faults.map(({ strike }) => strike).find((strike) => strike.kind === 'outage')
}

/** An error of Kafka is injected at a broker, so only its response, or the lack of one, shows which step it has struck. */
function withRefusal(steps: readonly RunStep[], { faults }: Plan): readonly RunStep[] {
  if (outageIn(faults)?.isSilent === true)
    return steps.map((step) => (step.isUnanswered ? { ...step, isStruck: true, fate: 'dropped' } : step))
  const { trigger, strike } = faults.at(-1) ?? {}
  if (strike?.kind !== 'error' || trigger?.on !== 'request') return steps
  const kind = trigger.api === apis.produce.key ? 'send' : 'done'
  const refused = steps.findLast((step) => step.kind === kind && step.fate === 'failed')
  return steps.map((step) => (step === refused ? { ...step, isStruck: true } : step))
}

function distinct(lines: readonly CodeLine[]): readonly CodeLine[] {
  return lines.filter(
    ({ file, line }, at) => lines.findIndex((other) => other.file === file && other.line === line) === at,
  )
}
