/**
 * The result of one seed. It is small, plain data, because it is sent between threads. It has no plan, since the plan
 * can be generated again from the seed.
 */

import { EventHash } from '../sim/loop/event-hash.ts'
import type { RunResult, RunTallies, SeedDifference, Violation } from '../sim/run/verdict.ts'
import { EndlessLoop } from './workers/endless-loop.ts'

export interface SeedOutcome extends RunTallies {
  readonly seed: number
  /** The hash of the run in 16 hexadecimal digits, or `crashed` if the run did not finish. */
  readonly hash: string
  readonly failure?: SeedFailure
  readonly difference?: SeedDifference
}

/** A seed whose run violated an invariant. */
export interface SeedFailure {
  readonly seed: number
  /** At least one; the first is the one that ended the run. */
  readonly violations: readonly Violation[]
  /** The hash of the run; absent if the run crashed. */
  readonly hash?: string
}

/** The invariant name that is reported for a run that crashed. */
const CRASHED = 'the simulator completes every run'

/** The result of a run that did not start, or that was ended from outside. */
export function resultWithoutRun(violation: Violation): RunResult {
  return {
    violations: [violation],
    hash: 'crashed',
    chain: new EventHash().chain(),
    reached: { faults: [], atMs: 0 },
    events: 0,
    virtualUs: 0,
    struck: new Map(),
    coverage: new Map(),
    timeline: [],
    recordedEvents: [],
    history: [],
  }
}

/** The outcome of a run that threw or crashed its worker, which is a simulator bug, or that was ended in an endless loop. */
export function crashedOutcome(seed: number, error: unknown): SeedOutcome {
  const violation: Violation =
    error instanceof EndlessLoop
      ? error.violation
      : { kind: 'simulator', invariant: CRASHED, message: describe(error), atUs: 0, event: 0 }
  return {
    seed,
    hash: 'crashed',
    events: 0,
    virtualUs: 0,
    struck: new Map(),
    coverage: new Map(),
    failure: { seed, violations: [violation] },
  }
}

/** Describes an error in one line: its message, and its first stack frame if there is one. */
function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const frame = error.stack?.split('\n').find((line) => line.trimStart().startsWith('at '))
  const where = frame === undefined ? '' : ` (${frame.trim()})`
  return `${error.name}: ${error.message.split('\n')[0]}${where}`
}
