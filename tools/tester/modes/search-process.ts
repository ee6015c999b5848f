/** Searches one service after another, so that samsa is loaded and optimised only once. All its tasks must have the same mode. */

import { tuneEngineForRuns } from '../../../src/campaign/engine-flags.ts'
import { serveParent } from '../../../src/real/processes/serve-parent.ts'
import type { Search, Task } from './search.ts'

// samsa's own processes and threads would inherit the loader of TypeScript.
process.execArgv.length = 0

serveParent({
  async search(task: Task): Promise<Search> {
    if (task.mode === 'real-time') return (await import('./real-time.ts')).searchInRealTime(task)
    tuneEngineForRuns()
    return (await import('./simulated.ts')).searchSimulated(task)
  },
})
