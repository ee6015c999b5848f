/**
 * A claim says what a viewer sees while a scene plays. It is one line of text, in English in every language:
 *
 *   event: fences broker 1 ... Broker * leads    these events happen, in this order
 *   3 events: Broker 2 appends                   exactly so many do
 *   no event: A consumer receives
 *   first: Lost records = 0                      a metric, with =, <, >, <= or >=, at the first moment
 *   last: * acknowledged, but lost               a label in the picture, at the last moment
 *   sometime: …   always: …   never: …           a metric or a label, at any, each or no moment
 *   rises: Consumer lag   falls: …               a metric, from the first moment to the last
 *   steady: Acknowledged                         a metric, at each moment
 *
 * `pattern.ts` matches the words. Only the played interval counts, and a metric counts only if it is on the screen. A claim that
 * fails says what the run does show. A claim that something is absent is refused if its form alone would make it hold.
 */

import type { Metric } from '../metrics/table.ts'
import { matcherOf, mentionOf } from './pattern.ts'
import { type Played, type SeenEvent, View } from './view.ts'

/** Returns what the run shows instead, or undefined if the claim holds. */
type Check = (what: string, view: View) => string | undefined

const CLAIM = /^(?:(\d+) events?|([a-z ]+)):\s*(\S.*)$/
const COMPARISON = /^(.+?)\s*(=|<=?|>=?)\s*(-?\d+(?:\.\d+)?)$/
const SIGN = /[=<>≠≤≥]/
/** Editors replace three dots by one character. */
const THEN = /\s*\.\.\.\s*|\s+…\s+/
const NO_TIME = 'no time passes in this picture; claim it in a scene whose "until" is after its "at"'
const LINES_MAX = 40

/** Returns a message for each claim that is malformed or does not hold. */
export function unmetClaims(claims: readonly string[], played: Played): readonly { claim: string; message: string }[] {
  const view = new View(played)
  return claims.flatMap((claim) => {
    const [, count, when = '', what = ''] = CLAIM.exec(claim.trim()) ?? []
    const check = count === undefined ? checks.get(when) : eventCount(Number(count))
    if (check === undefined) {
      const words = [...checks.keys(), '3 events'].map((word) => `"${word}:"`).join(', ')
      return { claim, message: `"${claim}" is no claim; begin it with one of ${words}` }
    }
    const instead = check(what, view)
    return instead === undefined ? [] : { claim, message: `the scene does not show "${claim}": ${instead}` }
  })
}

/** Everything that a claim could name, for a writer to choose from. */
export function describePlayed(played: Played): string {
  const view = new View(played)
  const { lesson, run, fromMs, untilMs, showsMetrics } = played
  const metrics = lesson.metrics.map(
    ({ name, at }) => `${name.en}: ${at(run, fromMs * 1000)} → ${at(run, untilMs * 1000)}`,
  )
  return [
    `events:${listOfEvents(view.events)}`,
    `metrics${showsMetrics ? '' : ' (not on the screen)'}:${listOf(metrics)}`,
    `labels:${listOfLabels(view, view.momentsUs)}`,
  ].join('\n')
}

const eventsInOrder: Check = (what, { events }) => {
  let next = 0
  for (const pattern of what.split(THEN)) {
    const matches = matcherOf(pattern)
    const found = events.findIndex(({ text }, index) => index >= next && matches(text))
    if (found < 0) return `no ${next > 0 ? 'later ' : ''}event has "${pattern}". The events are:${listOfEvents(events)}`
    next = found + 1
  }
  return undefined
}

function eventCount(count: number): Check {
  return (what, { events, momentsUs }) => {
    if (THEN.test(what)) return 'only "event:" takes several events; write a claim for each'
    if (momentsUs.length === 1) return NO_TIME
    const matches = mentionOf(what)
    const found = events.filter(({ text }) => matches(text))
    if (found.length === count) return undefined
    return found.length === 0
      ? `no event has that. The events are:${listOfEvents(events)}`
      : `${found.length} event(s) have that:${listOf(found.map(lineOf))}`
  }
}

/** A check of a label or a comparison at some of the moments. */
function atMoments(pick: (all: readonly number[]) => readonly number[], needs: 'some' | 'all' | 'none'): Check {
  return (what, view) => {
    const momentsUs = pick(view.momentsUs)
    const judge = (holds: (atUs: number) => boolean, describe: (atUs: readonly number[]) => string) => {
      if (needs === 'some') return momentsUs.some(holds) ? undefined : describe(momentsUs)
      const wrongUs = momentsUs.find((atUs) => holds(atUs) === (needs === 'none'))
      return wrongUs === undefined ? undefined : `at ${secondsOf(wrongUs)}, ${describe([wrongUs])}`
    }
    const [, name, sign = '', number] = COMPARISON.exec(what) ?? []
    if (name !== undefined && metricNamed(name, view) !== undefined) {
      return ofMetric((valueAt) =>
        judge(
          (atUs) => compare(valueAt(atUs), sign, Number(number)),
          (times) => `it is ${[...new Set(times.map(valueAt))].join(', ')}`,
        ),
      )(name, view)
    }
    if (needs === 'none') {
      // A label may look like a comparison, but a misspelt comparison must not pass as a label that never appears.
      if (SIGN.test(what) || metricNamed(what, view) !== undefined)
        return `compare a metric with a number, by =, <, >, <= or >=; ${noSuchMetric(view)}`
      if (what.includes('...')) return 'only "event:" takes "..."; write a claim for each label, or * for any text'
    }
    const matches = needs === 'none' ? mentionOf(what) : matcherOf(what)
    return judge(
      (atUs) => view.textsAt(atUs).some(matches),
      (times) => `${name === undefined ? '' : `${noSuchMetric(view)}; `}the labels are:${listOfLabels(view, times)}`,
    )
  }
}

function ofMetric(check: (valueAt: (atUs: number) => number, view: View) => string | undefined): Check {
  return (name, view) => {
    const metric = metricNamed(name, view)
    if (metric === undefined) return noSuchMetric(view)
    if (!view.played.showsMetrics) return 'the metrics are not on the screen; add show=metrics to the scene'
    return check((atUs) => metric.at(view.played.run, atUs), view)
  }
}

function trend(holds: (values: readonly number[]) => boolean): Check {
  return ofMetric((valueAt, { momentsUs }) => {
    if (momentsUs.length === 1) return NO_TIME
    const values = momentsUs.map(valueAt).filter((value, index, all) => value !== all[index - 1])
    return holds(values) ? undefined : `its values are ${values.join(', ')}`
  })
}

const checks = new Map<string, Check>([
  ['event', eventsInOrder],
  ['no event', eventCount(0)],
  ['first', atMoments((all) => all.slice(0, 1), 'all')],
  ['last', atMoments((all) => all.slice(-1), 'all')],
  ['sometime', atMoments((all) => all, 'some')],
  ['always', atMoments((all) => all, 'all')],
  ['never', atMoments((all) => all, 'none')],
  ['rises', trend((values) => values.at(-1)! > values[0]!)],
  ['falls', trend((values) => values.at(-1)! < values[0]!)],
  ['steady', trend((values) => values.length === 1)],
])

function compare(value: number, sign: string, other: number): boolean {
  return value === other ? sign.endsWith('=') : sign.startsWith(value < other ? '<' : '>')
}

function metricNamed(name: string, { played }: View): Metric | undefined {
  return played.lesson.metrics.find((metric) => metric.name.en.toLowerCase() === name.toLowerCase())
}

function noSuchMetric({ played }: View): string {
  return `the lesson's metrics are ${played.lesson.metrics.map(({ name }) => `"${name.en}"`).join(', ') || 'none'}`
}

const secondsOf = (us: number): string => `${(us / 1e6).toFixed(3)} s`
const lineOf = ({ atUs, text }: SeenEvent): string => `${secondsOf(atUs)}  ${text}`

/** Routine events that differ only in their last numbers are listed once, if there are many. */
function listOfEvents(events: readonly SeenEvent[]): string {
  if (events.length <= LINES_MAX) return listOf(events.map(lineOf))
  const groups = Map.groupBy(events, (event) => (event.isRoutine ? event.text.replace(/[\d–]+\D*$/, '') : event))
  return listOf(
    [...groups.values()].map(([first, ...rest]) =>
      rest.length === 0 ? lineOf(first!) : `${lineOf(first!)} (and ${rest.length} more, until ${lineOf(rest.at(-1)!)})`,
    ),
  )
}

/** Offsets and the letters of records are left out. */
function listOfLabels(view: View, momentsUs: readonly number[]): string {
  const labels = new Set(momentsUs.flatMap((atUs) => view.textsAt(atUs)).filter((text) => !/^(\d+|.)$/.test(text)))
  return `\n    ${[...labels].slice(0, 4 * LINES_MAX).join(' | ')}`
}

function listOf(lines: readonly string[]): string {
  const shown = lines.length > 2 * LINES_MAX ? [...lines.slice(0, 2 * LINES_MAX), '…'] : lines
  return lines.length === 0 ? ' none' : shown.map((line) => `\n    ${line}`).join('')
}
