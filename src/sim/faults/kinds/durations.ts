/** How the durations of faults are drawn, and what their target does meanwhile. All are in milliseconds. */

import type { Chooser } from '../../draws/chooser.ts'
import type { Disturbance, DrawScope } from '../fault-kind.ts'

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

export function whileRunning({ forMs }: { readonly forMs: number }, node: number): Disturbance {
  return { nodes: [node], forMs, process: 'running' }
}

export function whileFrozen({ forMs }: { readonly forMs: number }, node: number): Disturbance {
  return { nodes: [node], forMs, process: 'frozen' }
}

export function whileDown({ downMs }: { readonly downMs: number }, node: number): Disturbance {
  return { nodes: [node], forMs: downMs, process: 'down' }
}
