/** The result of a service's test as text: a line for each round, the verdict, and a short timeline of a failure. */

import { abridged, duration } from '../../../../render/figures.ts'
import type { RoundResult, ServiceResult, TimelineEvent } from '../service-test.ts'

/** A timeline shows this many events from its start, around its first fault, and before its end. */
const SHOWN = { first: 2, beforeFault: 4, afterFault: 12, last: 14 } as const

export function roundLine({ name, outcome, summary, note, tookMs }: RoundResult): string {
  const isSkipped = outcome === 'skipped'
  const text = isSkipped ? note : `${summary}${note === undefined ? '' : ` (${note})`}`
  const word = outcome === 'failed' ? 'FAILED' : outcome
  return `  ${word.padEnd(7)}  ${name.padEnd(20)}  ${(isSkipped ? '' : duration(tookMs)).padStart(10)}  ${text}`
}

/** What follows the headline. */
export function remarksOf(result: ServiceResult): readonly string[] {
  const { verdict, details, rounds, outputsPerLine, warnings } = result
  const failed = failedRound(result)?.name ?? 'warm-up'
  const skipped = rounds.filter(({ outcome }) => outcome === 'skipped').map(({ name }) => name)
  const ofPass = [
    ...(outputsPerLine.length === 0 ? [] : [`Outputs for each record of the sample: ${abridged(outputsPerLine, 20)}.`]),
    ...(skipped.length === 0 ? [] : [`THE TEST IS INCOMPLETE. Not tested: ${skipped.join(', ')}.`]),
  ]
  return [
    ...details,
    ...(verdict === 'passed' ? ofPass : []),
    ...warnings.map((warning) => `WARNING: ${warning}`),
    ...(failed === 'warm-up' || verdict === 'interrupted' ? [] : [`To repeat this, add: --only ${failed}`]),
  ]
}

export function resultLines(result: ServiceResult): readonly string[] {
  const story = storyOf(result).map((event) => (event === undefined ? '        ⋮' : eventLine(event)))
  return [result.headline, ...remarksOf(result), ...(story.length === 0 ? [] : ['', ...story])]
}

/** The events that explain a failure. Undefined stands for some that are left out. */
export function storyOf(result: ServiceResult): readonly (TimelineEvent | undefined)[] {
  const { keys } = result
  const isRelevant = ({ kind, text }: TimelineEvent): boolean =>
    kind !== 'line' || keys.length === 0 || !/\d{7}/.test(text) || keys.some((key) => text.includes(key))
  const events = failedRound(result)?.timeline.filter(isRelevant) ?? []
  const fault = events.findIndex(({ kind }) => kind === 'fault')
  const isShown = (at: number): boolean =>
    at < SHOWN.first ||
    at >= events.length - SHOWN.last ||
    (at >= fault - SHOWN.beforeFault && at <= fault + SHOWN.afterFault) ||
    events[at]!.kind === 'fault'
  return events.flatMap((event, at) => (isShown(at) ? [event] : isShown(at - 1) ? [undefined] : []))
}

export function secondsOf({ atMs }: TimelineEvent): string {
  return `${(atMs / 1000).toFixed(2)} s`
}

function eventLine(event: TimelineEvent): string {
  const mark = { step: '', line: '| ', fault: 'FAULT: ' }[event.kind]
  return `${secondsOf(event).padStart(10)}  ${event.actor.padEnd(9)}  ${mark}${event.text}`
}

function failedRound({ rounds }: ServiceResult): RoundResult | undefined {
  return rounds.find(({ outcome }) => outcome === 'failed')
}
