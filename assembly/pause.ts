/**
 * A decoder pauses after a mebibyte of output or 256 blocks, so that no input keeps it busy for long. It goes on if it is
 * called again with the same ranges and `isResumed`. No other decoder or encoder may run in between.
 */

import { PAUSED } from './output'

const STEP_BYTES: usize = 1024 * 1024
const STEP_BLOCKS: i32 = 256

/** Where the decoder was in its input and in its output. */
export let pausedAt: usize = 0
export let pausedTo: usize = 0
/** The step ends when the output reaches this address. */
export let stepEnd: usize = 0
let blocksLeft: i32 = 0

export function beginStep(to: usize): void {
  stepEnd = to + STEP_BYTES
  blocksLeft = STEP_BLOCKS
}

/** Must be called before each block. */
@inline
export function isStepOver(to: usize): bool {
  return to >= stepEnd || --blocksLeft < 0
}

export function pause(at: usize, to: usize): usize {
  pausedAt = at
  pausedTo = to
  return PAUSED
}
