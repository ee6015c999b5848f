/** A finding for the terminal, a page, JSON, JUnit and GitHub. It has the user's names and code in it, which stay text. */

import { abridged, counted } from '../../../render/figures.ts'
import { escapeHtml } from '../../../render/html.ts'
import { printable } from '../../../render/printable.ts'
import { problemsAfter } from '../../../render/problems.ts'
import { type TimelineEntry, timelineLines } from '../../../render/timeline.ts'
import type { Finding as FailedCase, FindingKind } from '../../../search/result.ts'
import type { Diagnosis } from '../../../sim/facts/explanation.ts'
import { type AcceptedResult, entryLine } from '../findings/accepted.ts'
import type { Failure } from '../findings/failure.ts'
import type { Finding } from '../findings/findings.ts'
import { faultWords } from '../sites/site-table.ts'

/** With a blank line and its line after the verdict, a finding takes at most 20. */
const LINES_MAX = 18
const NOTES_MAX = 3
const CODE_LINES_MAX = 5
const OF_STUCK_RUNS = 'Where the service stays stuck, the inputs that wait and the totals are not judged.'
const UNKNOWN = 'The cause is not known, because these steps do not show one. The report has the whole story.'

/** All of a finding but its entry, which needs its last failure. So it can be printed as soon as the first is known. */
export function findingLines({ id, failures, command, whyUndiagnosed = UNKNOWN }: Finding): readonly string[] {
  const [first] = failures as [Failure]
  const { title, observed, diagnosis, steps = [], notes = [] } = first
  const head = [`Observed: ${observed}.`, ...whereLines(first)]
  const tail = [
    ...(diagnosis === undefined ? [whyUndiagnosed] : remedyLines(diagnosis)),
    ...notes.slice(0, NOTES_MAX),
    `Repeat it: ${command}`,
  ]
  const room = LINES_MAX - 2 - head.length - tail.length
  const shown = shortened(steps, room)
  const story = timelineLines(shown.map(({ details: _, ...step }) => step))
  return [`${title}  [${id}]`, ...[...head, ...story, ...tail].map((line) => `  ${line}`)].map(printable)
}

/**
 * The faults stay, and the last step, what the failure rests on, the problems that the service has reported since the first fault,
 * and its exits. The rest of the room goes to the steps that are nearest to those.
 */
function shortened(steps: readonly TimelineEntry[], room: number): readonly TimelineEntry[] {
  const faults = steps.filter(({ fault }) => fault !== undefined)
  const [problem, ...otherProblems] = problemsAfter(steps, steps.indexOf(faults[0]!))
  const anchors = [
    faults[0],
    problem,
    steps.at(-1),
    ...steps.filter(({ isDecisive }) => isDecisive),
    ...faults,
    steps.find(({ type }) => type === 'Exit'),
    ...otherProblems.filter(({ severity }) => severity === 'error').slice(0, 1),
  ].flatMap((step) => (step === undefined ? [] : steps.indexOf(step)))
  const distanceOf = (at: number) => Math.min(...anchors.map((anchor) => Math.abs(anchor - at)))
  const nearestFirst = [...steps.keys()].sort((a, b) => distanceOf(a) - distanceOf(b) || b - a)
  const kept = [...new Set([...anchors, ...nearestFirst])].slice(0, room)
  return steps.filter((_, at) => kept.includes(at))
}

/** The line of code and the diagnosis of one run, as far as they are known. */
export function diagnosisLines(failure: Failure): readonly string[] {
  const { code = [], diagnosis } = failure
  return [...(code.length === 0 ? [] : whereLines(failure)), ...(diagnosis === undefined ? [] : remedyLines(diagnosis))]
}

/** What is left to print at the end of a test: the findings that are not yet printed, and the entries of all. */
export function remainingLines<F extends Finding>(
  findings: readonly F[],
  isPrinted: (finding: F) => boolean,
): readonly string[] {
  return [
    ...findings.flatMap((finding) => (isPrinted(finding) ? [] : [...findingLines(finding), ''])),
    ...findings.flatMap(acceptanceLines),
  ]
}

function acceptanceLines(finding: Finding): readonly string[] {
  if (finding.failures[0]!.isWithoutFault) return []
  return [
    printable(
      `To live with ${finding.id}, give a reason and add this to the file of --accepted: ${entryLine(finding)}`,
    ),
  ]
}

/** The line that follows the verdict. */
export function summaryLine({ id, failures }: Finding): string {
  const [{ title, diagnosis, code }] = failures as [Failure]
  const where = code?.[0] === undefined ? diagnosis?.site : `${code[0].file}:${code[0].line}`
  const what = diagnosis && `${diagnosis.mistake.replaceAll('-', ' ')}${where === undefined ? '' : ` at ${where}`}; `
  return printable(`  ${id}  ${title} (${what ?? ''}failed ${counted(failures.length, 'time')})`)
}

/** One line about all entries of `--accepted`, or none. */
export function acceptedLines(results: readonly AcceptedResult[]): readonly string[] {
  const seen = results.filter(({ count }) => count > 0).map(({ id, count }) => `${id} (${counted(count, 'time')})`)
  const stale = results.filter(({ isStale }) => isStale).map(({ id }) => id)
  const sentences = [
    ...(seen.length === 0 ? [] : [`Accepted ${counted(seen.length, 'finding')}: ${abridged(seen, 10)}.`]),
    ...(results.some(({ id, count }) => count > 0 && id.startsWith('stuck-')) ? [OF_STUCK_RUNS] : []),
    ...(stale.length === 0 ? [] : [`Remove from --accepted what no longer fails: ${abridged(stale, 10)}.`]),
  ]
  return sentences.length === 0 ? [] : [sentences.join(' ')]
}

export function findingHtml(finding: Finding): string {
  const [heading, ...lines] = fullLines(finding).map(escapeHtml)
  const text = lines.map((line) => line.slice(2)).join('\n')
  return `<h3 id="${escapeHtml(finding.id)}" class="broken">${heading}</h3><pre style="white-space: pre-wrap; overflow-wrap: anywhere">${text}</pre>`
}

export function findingJson(finding: Finding): object {
  const { failures, ...rest } = finding
  const [{ after: _, ...first }] = failures as [Failure]
  if (first.isWithoutFault) return { ...rest, ...first, cell: undefined, cells: [] }
  return { ...rest, ...first, cells: failures.flatMap(({ cell }) => cell ?? []), entry: entryLine(finding) }
}

export function findingCase(finding: Finding, kind: FindingKind): FailedCase {
  const [{ title, observed: message, damages, code }] = finding.failures as [Failure]
  const lines = fullLines(finding)
  const annotation = { title: lines[0]!, lines: lines.slice(1), at: code?.[0] }
  return {
    name: `${title} [${finding.id}]`,
    outcome: 'failed',
    kind,
    type: damages[0]!.kind,
    message,
    lines,
    annotation,
  }
}

function fullLines(finding: Finding): readonly string[] {
  const plan = finding.plan === undefined ? [] : [printable(`  Its plan: ${finding.plan}`)]
  return [...findingLines(finding), ...plan, ...acceptanceLines(finding).map((line) => `  ${line}`)]
}

function remedyLines({ cause, remedy, mistake, isTentative }: Diagnosis): readonly string[] {
  return [
    `${isTentative ? 'Likely cause' : 'Cause'}: ${cause}`,
    `Fix: ${remedy} See docs/testing/recipes.md#${mistake}.`,
  ]
}

function whereLines({ code = [], diagnosis, cell, isWithoutFault }: Failure): readonly string[] {
  if (isWithoutFault) return []
  if (code.length > 0)
    return code
      .slice(0, CODE_LINES_MAX)
      .map(({ file, line, text, isCaller }) => `${isCaller ? '  from' : 'At'} ${file}:${line}   ${text}`)
  const fault = cell === undefined ? 'random faults' : `"${faultWords(cell)}" at ${cell.site}`
  return [diagnosis?.site === undefined ? `Found by ${fault}` : `At ${diagnosis.site}, found by ${fault}`]
}
