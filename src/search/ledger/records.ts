/**
 * The two kinds of files in a ledger, and their checks. Times of day are in ISO 8601 and UTC, so they sort as text.
 *
 * A lane is a sequence of cases with its own use of the seeds, such as one property.
 */

import {
  anyText,
  type Check,
  checkedElsewhere,
  integer,
  listOf,
  mapOf,
  must,
  object,
  oneOf,
  refined,
  type ValueOf,
} from '../../world/checks.ts'
import { wrong } from '../../world/problem.ts'

export const FORMAT = 1
/** A run counts any further causes as one. */
export const RUN_CAUSES_MAX = 200

const count = integer(0)
const textOrNull: Check<string | null> = { type: ['string', 'null'] }
const time = must(
  'a time such as 2030-01-31T12:00:00.000Z',
  (text) => typeof text === 'string' && new Date(text).toJSON() === text,
) as Check<string>

/** `[from, to)`. */
export type Seeds = readonly [from: number, toExclusive: number]
const seeds = refined(listOf(count, 2), (ends, at) =>
  ends[0]! <= ends[1]! ? undefined : wrong(ends, at, 'the first seed, and the one after the last'),
) as Check<Seeds>

const cause = object({ check: anyText, clause: textOrNull })

/** `cpuMs` is what its run had used until then. */
const occurrence = object({ at: time, cpuMs: count, lane: anyText, seed: count })
export type Occurrence = ValueOf<typeof occurrence>

/**
 * What a saved failure has shown in a later run.
 *
 * - `fails`: it has failed again, for the same cause.
 * - `passes`: the saved steps or plan have run, and nothing failed.
 * - `unknown`: nothing, because this build cannot run the same case, or because another cause has ended it.
 */
const outcome = oneOf('fails', 'passes', 'unknown')
export type ReplayOutcome = ValueOf<typeof outcome>

/** What one process has searched. Only that process writes the file. */
export const runRecord = object({
  format: oneOf(FORMAT),
  /** The command with the options that decide its cases. */
  search: anyText,
  build: anyText,
  startedAt: time,
  updatedAt: time,
  /** Of the search for new cases, without replays and shrinking. */
  cpuMs: count,
  /** No other run may use these. A run that ends in order gives back those after its last. */
  claimed: seeds,
  finished: mapOf(listOf(seeds), anyText),
  causes: listOf(
    object({ cause, message: anyText, failures: count, first: occurrence, last: occurrence }),
    RUN_CAUSES_MAX + 1,
  ),
  replays: listOf(object({ cause, at: time, outcome })),
})
export type RunRecord = ValueOf<typeof runRecord>

/** The shrunk case of one cause. */
export const savedCase = object(
  {
    format: oneOf(FORMAT),
    cause,
    build: anyText,
    lane: anyText,
    seed: count,
    /** The planted bugs that the case needs. */
    mutant: textOrNull,
    message: anyText,
    story: listOf(anyText),
  },
  {
    /** Written by a person, and shown with the cause. */
    note: anyText,
    /** A case is a plan of the simulator, or the input of a property with the lines that its run has told. */
    plan: checkedElsewhere,
    input: checkedElsewhere,
    told: listOf(anyText),
  },
)
export type SavedCase = ValueOf<typeof savedCase>
