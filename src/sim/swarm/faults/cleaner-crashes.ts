/**
 * Blows on the log cleaner, in plans whose topics are compacted: a life ends while segments are written anew, synced, renamed and
 * put in the place of others. That takes a few milliseconds now and then, and no other fault would meet it often.
 */

import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { Fault, Strike, Trigger } from '../../plan/plan.ts'

/** Id of the first one, above those of all other faults. */
const FIRST_CLEANED = 129
const BLOWS_MAX = 4

/** What a cleaner does to its files, and what it tells. */
const steps: readonly Trigger[] = [
  { on: 'disk', operation: 'append', nth: 1, path: '.log.cleaned' },
  { on: 'disk', operation: 'sync', nth: 1, path: '.log.cleaned' },
  { on: 'disk', operation: 'rename', nth: 1, path: '.cleaned' },
  { on: 'disk', operation: 'rename', nth: 1, path: '.log' },
  { on: 'disk', operation: 'rename', nth: 1, path: '.log.swap' },
  { on: 'disk', operation: 'rename', nth: 1, path: '.swap' },
  { on: 'event', type: 'SegmentsCleaned', nth: 1 },
  { on: 'event', type: 'LogCleaned', nth: 1 },
]

/** In two plans of three. */
export function cleanerBlows(draw: PlanDraw): readonly Fault[] {
  if (draw('cleaned', 0, 3) === 0) return []
  return Array.from({ length: 1 + draw('cleaned.count', 0, BLOWS_MAX) }, (_, index) => {
    const id = FIRST_CLEANED + index
    const step = oneOf(draw, 'cleaned.step', steps, index)
    const nth = 1 + draw('cleaned.nth', index, 1 << (1 + draw('cleaned.scale', index, 5)))
    return {
      id,
      trigger: { ...step, nth },
      strike: drawEnd(draw, index, step),
      ...(index === 0 ? {} : { after: id - 1 }),
    }
  })
}

function drawEnd(draw: PlanDraw, index: number, { on }: Trigger): Strike {
  const kind = oneOf(draw, 'cleaned.kind', ['power-loss', 'power-loss', 'process-kill'] as const, index)
  const downMs = oneOf(draw, 'cleaned.down', [1, 50, 500], index)
  if (on !== 'disk') return { kind, downMs }
  return { kind, downMs, when: oneOf(draw, 'cleaned.when', ['before', 'during', 'after'] as const, index) }
}
