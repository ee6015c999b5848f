/** The exit codes of all commands. */

import type { FindingKind } from '../search/result.ts'

export const ExitCode = {
  /** Success; no violation was found. */
  ok: 0,
  /** An operating failure, such as a port in use or a failing disk. */
  failed: 1,
  /** An invariant was violated, or a mutant survived. */
  promiseBroken: 10,
  /** A healed cluster made no progress. */
  noProgress: 11,
  /** Two runs of one plan differ. */
  runsDiffer: 12,
  usage: 64,
  /** A bug in samsa itself. */
  simulatorBug: 70,
  /** Ended by Ctrl-C, or by a closed pipe. */
  interrupted: 130,
} as const

export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode]

/**
 * The exit code for a set of violations. Simulator bugs and nondeterminism take precedence, because they cast doubt on
 * all other results.
 */
export function exitCodeFor(kinds: readonly FindingKind[]): ExitCode {
  if (kinds.includes('simulator')) return ExitCode.simulatorBug
  if (kinds.includes('determinism')) return ExitCode.runsDiffer
  if (kinds.includes('safety')) return ExitCode.promiseBroken
  return kinds.includes('liveness') ? ExitCode.noProgress : ExitCode.ok
}
