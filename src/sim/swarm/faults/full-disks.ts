/**
 * Disks that fill up under load and stay full for long, in one plan of eight: somebody else's files take the room. The
 * broker has to stop, to start, to delete and to decide with what there is; a single fault of a few seconds seldom
 * meets that.
 */

import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { Fault, Strike } from '../../plan/plan.ts'

/** Id of the first one, above those of all other faults. */
const FIRST_FULL = 161
const BLOWS_MAX = 3

/** `nodes`: whose disk it may be; all its faults strike one. `lastMs`: when the last operation begins. */
export function fullDisks(draw: PlanDraw, nodes: readonly number[], lastMs: number): readonly Fault[] {
  if (draw('full', 0, 8) !== 0) return []
  const node = oneOf(draw, 'full.node', nodes)
  const forMs = oneOf(draw, 'full.for', [3000, 8000, 20_000])
  const blows = Array.from({ length: draw('full.blows', 0, BLOWS_MAX + 1) }, (_, index): Fault => {
    const id = FIRST_FULL + 1 + index
    // Counted from when the one before it struck: most of them meet a disk that is full still.
    const trigger = { on: 'time' as const, atMs: 1 + draw('full.wait', index, forMs >> 1) }
    return { id, after: id - 1, node, trigger, strike: drawBlow(draw, index) }
  })
  const leftBytes = oneOf(draw, 'full.left', [0, 0, 500, 20_000])
  const first: Fault = {
    id: FIRST_FULL,
    node,
    trigger: { on: 'time', atMs: draw('full.at', 0, Math.max(1, lastMs)) },
    strike: { kind: 'full-disk', leftBytes, forMs },
  }
  return [first, ...blows]
}

function drawBlow(draw: PlanDraw, index: number): Strike {
  const kind = oneOf(
    draw,
    'full.kind',
    ['clean-restart', 'clean-restart', 'process-kill', 'power-loss'] as const,
    index,
  )
  return { kind, downMs: oneOf(draw, 'full.down', [1, 50, 500], index) }
}
