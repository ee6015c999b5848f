/** Describes what the spare machine makes of damaged copies. */

import { SPARE } from '../faults/backup/spare-machine.ts'
import type { Narration } from './narration.ts'

const VERBS = { load: 'loads', truncation: 'truncates', compaction: 'compacts' }

export const spareLines: Narration = {
  LogRestored: ({ partition, summary, outcome }) => {
    const about = { who: SPARE.hostName, kind: 'decision', partition } as const
    if ('error' in outcome) return { ...about, what: `does not recover a copy of ${partition} ${summary}` }
    if ('queries' in outcome) return undefined
    if ('told' in outcome)
      return { ...about, what: `loads a copy of ${partition} whose marker at ${outcome.damagedOffset} cannot be read` }
    if ('field' in outcome)
      return {
        ...about,
        what: `reads offset ${outcome.offset} of its copy after a bit of ${outcome.field} has flipped`,
      }
    const { original, lostFrom, step, wasInterrupted, state } = outcome
    const damage = lostFrom === undefined ? '' : `, which is damaged from offset ${lostFrom}`
    const copy = `a copy of ${partition} with [${original.startOffset}, ${original.endOffset})${damage}`
    const again = wasInterrupted ? ', is interrupted, loads it again' : ''
    const what = `${VERBS[step.kind]} ${copy}${again}, and keeps [${state.startOffset}, ${state.endOffset})`
    return { ...about, what }
  },
}
