/** Delays a read of a log, and judges what may happen to the read in the meantime. */

import { DiskError } from '../../world/disk.ts'
import { ensure } from '../harness/property.ts'
import type { Target } from './log-command.ts'

/** Returns a function that tells whether nothing but appends has happened to the log since. */
export function watch({ machine, held, log, replica }: Target): () => boolean {
  const { rewrites, startOffset, leaderEpoch } = replica
  const isAtRest = () => machine.isServing && !replica.isSwapping && !held.isTruncating
  const wasAtRest = isAtRest()
  return () =>
    wasAtRest &&
    isAtRest() &&
    replica.rewrites === rewrites &&
    log.startOffset === startOffset &&
    held.topic.leaderEpoch === leaderEpoch
}

export function checkError({ replica }: Target, error: unknown, isUntouched: boolean): void {
  if (!(error instanceof DiskError)) throw error
  const hasCause = error.code === 'CLOSED' ? !isUntouched : error.code === 'IO' && replica.node.hasDiskFailed
  ensure(hasCause, `a read fails without a cause: ${error.message}`)
}

/** Delays one of the next reads, unless another fault is waiting. */
export function slowRead({ machine }: Target, delayMs: number, skips = 0): void {
  machine.trap ??= { skips, appliesTo: ({ kind }) => kind === 'read', verdict: { kind: 'delay', us: delayMs * 1000 } }
}
