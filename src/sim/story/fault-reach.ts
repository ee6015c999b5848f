/** How far the effects of a fault reach, so that a story can leave out a fault that cannot explain it. */

import type { Strike } from '../plan/plan.ts'
import type { Line } from './entry.ts'

/** A fault that destroys or changes something has no end. */
export function reachOf(strike: Strike): Pick<Line, 'lastsUs' | 'leadsTo'> {
  switch (strike.kind) {
    case 'restored-backup':
      return { leadsTo: 'BackupRestored' }
    case 'restored-log':
      return { leadsTo: 'LogRestored' }
    case 'invalid-requests':
    case 'reset-connections':
      return { lastsUs: 0 }
    case 'process-kill':
    case 'clean-restart':
      return { lastsUs: strike.downMs * 1000 }
    case 'slow-operation':
    case 'late-message':
      return { lastsUs: strike.byMs * 1000 }
    default:
      return 'forMs' in strike && strike.forMs !== undefined ? { lastsUs: strike.forMs * 1000 } : {}
  }
}
