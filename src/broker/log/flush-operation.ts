/**
 * One flush, which makes the records below a target durable by running the rules' flush steps in order.
 *
 * Steps never overlap, and records appended in the meantime belong to the next flush. The first failure ends the flush,
 * because a failed sync is never retried.
 */

import type { DiskError, DiskFile } from '../../world/disk.ts'
import type { FlushStep } from './rules.ts'

export type StepDone = (error: DiskError | undefined) => void

/** The action for each kind of step. A step without an action is skipped. */
export type FlushWork = { readonly [step in FlushStep]?: (done: StepDone) => void }

/** Runs the steps until one fails, or until `isStopped`. */
export function runFlush(steps: readonly FlushStep[], work: FlushWork, isStopped: () => boolean, done: StepDone): void {
  const next = (index: number): void => {
    const step = steps[index]
    if (step === undefined || isStopped()) return done(undefined)
    const act = work[step]
    if (act === undefined) return next(index + 1)
    act((error) => (error === undefined ? next(index + 1) : done(error)))
  }
  next(0)
}

/** Syncs files one by one until `isStopped`, skipping those that retention has closed and removed in the meantime. */
export function syncFiles(files: readonly DiskFile[], isStopped: () => boolean, done: StepDone): void {
  const next = (index: number): void => {
    const file = files[index]
    if (file === undefined || isStopped()) return done(undefined)
    file.sync((error) => (error === undefined || error.code === 'CLOSED' ? next(index + 1) : done(error)))
  }
  next(0)
}
