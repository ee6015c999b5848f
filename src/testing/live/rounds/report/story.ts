/** Selects the entries of a round's timeline that explain its failure. `keys` are the hurt inputs. */

import { problemsAfter } from '../../../../render/problems.ts'
import { timelineLines } from '../../../../render/timeline.ts'
import type { RoundEntry } from '../service-test.ts'

/** A timeline shows this many events from its start, around its first fault, and before its first exit and its end, and this many lines about an input. */
const SHOWN = {
  first: 2,
  beforeFault: 4,
  afterFault: 12,
  last: 14,
  beforeExit: 5,
  ofInput: 8,
  withoutFault: 30,
} as const
/** In a short story, a long problem keeps this many further lines from each end. */
const DETAILS_AT_END = 2

/** The entries that explain a failure, and those that they were selected from. */
export function storyOf(
  timeline: readonly RoundEntry[],
  keys: readonly string[],
): Readonly<Record<'shown' | 'all', readonly RoundEntry[]>> {
  const isRelevant = ({ inputs = [], severity }: RoundEntry): boolean =>
    severity === 'error' || keys.length === 0 || inputs.length === 0 || inputs.some((input) => keys.includes(input))
  const all = timeline.filter(isRelevant)
  const fault = all.findIndex((entry) => entry.fault !== undefined)
  const exit = all.findIndex(({ type }, at) => at > fault && type === 'Exit')
  const problems = problemsAfter(all, fault)
  const ofFirstKey = all.filter(({ inputs }) => inputs?.includes(keys[0]!)).slice(0, SHOWN.ofInput)
  const isShown = (entry: RoundEntry, at: number): boolean =>
    at < SHOWN.first ||
    at >= all.length - (fault < 0 ? SHOWN.withoutFault : SHOWN.last) ||
    (at <= exit && at >= exit - SHOWN.beforeExit) ||
    problems.includes(entry) ||
    ofFirstKey.includes(entry) ||
    (at >= fault - SHOWN.beforeFault && at <= fault + SHOWN.afterFault) ||
    entry.fault !== undefined
  return { shown: all.filter(isShown), all }
}

/** A shorter story, which begins just before the fault. */
export function stepsOf(timeline: readonly RoundEntry[], keys: readonly string[]): readonly RoundEntry[] {
  const { shown } = storyOf(timeline, keys.slice(0, 1))
  return shown.slice(Math.max(0, shown.findIndex(({ fault }) => fault !== undefined) - SHOWN.first))
}

/** If the story is too long, it prefers faults, exits and problems, then the entries of a process that has exited, and then the latest. */
export function shortStoryLines(timeline: readonly RoundEntry[], linesMax: number): readonly string[] {
  const entries = storyOf(timeline, []).shown.map(({ details = [], ...entry }) => {
    const excess = details.length - 2 * DETAILS_AT_END
    return { ...entry, details: excess > 1 ? details.toSpliced(DETAILS_AT_END, excess, '…') : details }
  })
  const latestFirst = entries.toReversed()
  const exit = latestFirst.find(({ type }) => type === 'Exit')
  const preferred = new Set([
    ...latestFirst.filter((entry) => entry === exit || entry.fault !== undefined),
    ...problemsAfter(entries, -1),
    ...latestFirst.filter(({ who }) => who === exit?.who),
    ...latestFirst,
  ])
  let room = linesMax
  for (const entry of preferred) {
    if (entry.details.length < room) room -= 1 + entry.details.length
    else preferred.delete(entry)
  }
  return timelineLines(entries.filter((entry) => preferred.has(entry)))
}
