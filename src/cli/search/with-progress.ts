/** Shows how many items of a list are done, for work that has no clean way to stop. */

import { ExitCode } from '../exit-codes.ts'
import { StopRequests } from '../process/stop-requests.ts'
import { startDisplay } from './progress.ts'

interface Counting {
  readonly total: number
  readonly text: (done: number) => string
  /** As in `DisplayOptions`. */
  readonly isQuiet?: boolean
}

/** `work` calls its argument after each item. A signal ends the process meanwhile. */
export async function withProgress<T>(
  { total, text, isQuiet }: Counting,
  work: (onDone: () => void) => Promise<T>,
): Promise<T> {
  let done = 0
  const nowMs = () => performance.now()
  const display = startDisplay({ total, isQuiet, stream: process.stderr, nowMs, text: () => text(done) })
  const stops = new StopRequests({})
  // The terminal must get its cursor back.
  void stops.asked.then(() => {
    display.stop()
    process.exit(ExitCode.interrupted)
  })
  try {
    return await work(() => display.update(++done))
  } finally {
    stops.dispose()
    display.stop()
  }
}
