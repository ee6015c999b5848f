/** Finds the writes that have succeeded, and whose transaction was then not committed. A trail has no BEGIN and no ROLLBACK. */

import { type Evidence, serverOf, type TrailStep } from './evidence.ts'

export function rolledBack({ steps, healthy }: Evidence): ReadonlySet<TrailStep> {
  const inTransactions = new Set(writesByEnd(healthy).committed.map(({ site }) => site))
  return new Set(writesByEnd(steps).broken.filter(({ site }) => inTransactions.has(site)))
}

/** The writes that are followed by a COMMIT at their server, and those that an exit or a failure there follows first. */
function writesByEnd(steps: readonly TrailStep[]): Record<'committed' | 'broken', readonly TrailStep[]> {
  const committed: TrailStep[] = []
  const broken: TrailStep[] = []
  const byInstance = new Map<string, Map<string, TrailStep[]>>()
  for (const step of steps) {
    const byServer = byInstance.getOrInsert(step.who, new Map())
    const open = byServer.getOrInsert(serverOf(step), [])
    if (step.kind === 'exit') broken.push(...[...byServer.values()].flat())
    if (step.kind === 'exit' || step.kind === 'done') byServer.clear()
    else if (step.fate !== undefined) broken.push(...open.splice(0))
    else if (/ COMMIT( of |$)/.test(step.site)) committed.push(...open.splice(0))
    else if (step.kind === 'write') open.push(step)
  }
  return { committed, broken }
}
