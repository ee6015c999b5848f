/**
 * Waits until each part of the load has succeeded once more. The end markers cannot show that, because they are written
 * without idempotence, and their transaction has no offset.
 */

import type { IsOverdue } from './final-read.ts'
import type { Session } from './session.ts'

/** A part of the load that has not succeeded again. */
export interface StuckPart {
  readonly part: 'writes' | 'reads' | 'commits' | 'transactions' | 'aborts' | 'transaction-reads'
  /** Only for writes and reads. */
  readonly partition?: number
  readonly errors: readonly string[]
}

/** Returns the parts that have not succeeded since the probe was created. */
export type Probe = () => readonly StuckPart[]

const PROBE_EVERY_MS = 50
/** However short the patience is, there is time for a few transactions. */
const WAIT_MS_MIN = 10_000
/** A pause of this process counts as one probe, so it cannot use up the wait. */
const PROBES_MIN = 100

/** Returns the parts that were still stuck when it gave up. */
export async function awaitResumption(
  session: Session,
  probes: readonly Probe[],
  isOverdue: IsOverdue,
): Promise<readonly StuckPart[]> {
  const sinceMs = session.nowMs()
  for (let count = 0; ; count++) {
    const stuck = probes.flatMap((probe) => probe())
    const isLate = count >= PROBES_MIN && session.nowMs() - sinceMs > WAIT_MS_MIN && isOverdue(sinceMs)
    if (stuck.length === 0 || isLate) return stuck
    await session.pause(PROBE_EVERY_MS)
  }
}
