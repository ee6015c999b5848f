/** A timeout that a coordinator must enforce neither too early nor too late. */

import type { Node } from '../nodes/node.ts'

export interface Deadline {
  readonly sinceUs: number
  readonly ms: number
}

/** Whether the timeout can have expired by the node's clock. */
export function mayHaveExpired(node: Node, nowUs: number, deadline: Deadline | undefined): boolean {
  return deadline !== undefined && nowUs - deadline.sinceUs >= deadline.ms * 1000 - driftUs(node, deadline)
}

/** Whether the node, undisturbed since `quietSinceUs`, must have acted on the timeout. */
export function mustHaveExpired(node: Node, nowUs: number, deadline: Deadline, quietSinceUs: number): boolean {
  const waitedUs = nowUs - Math.max(deadline.sinceUs, quietSinceUs)
  return waitedUs > Math.max(0, deadline.ms) * 1000 + driftUs(node, deadline) + 2 * node.momentUs
}

function driftUs({ options }: Node, { ms }: Deadline): number {
  return 2 + Math.abs((ms * (options.driftPpm ?? 0)) / 500)
}
