/** How the durations of faults are drawn and shrunk. All are in milliseconds. */

import type { Chooser } from '../../draws/chooser.ts'
import type { DrawScope } from '../fault-kind.ts'

/** How long a process stays down: from an immediate restart to longer than most sessions. */
export function drawDownMs(choose: Chooser, { durationMs }: DrawScope): number {
  return durationMs ?? choose.pick('down', [1, 50, 500, 3000])
}

/** How long a fault of one machine lasts. */
export function drawForMs(choose: Chooser, { durationMs }: DrawScope): number {
  return durationMs ?? choose.pick('for', [20, 300, 2000, 8000])
}

/** How long a fault lasts that other nodes should notice. */
export function drawLongMs(choose: Chooser, { durationMs }: DrawScope): number {
  return durationMs ?? choose.pick('for', [300, 1500, 4000, 10_000])
}

const shrunkMs = [1, 100, 1000, 5000]

/** Copies of a fault with a shorter, round duration in `field`, the shortest first. */
export function shorter<Field extends string, S extends Readonly<Record<Field, number>>>(
  strike: S,
  field: Field,
): readonly S[] {
  return shrunkMs.filter((ms) => ms < strike[field]).map((ms) => ({ ...strike, [field]: ms }))
}
