/** Prints the log lines of a mirror. A repeated line is printed at most once a minute. */

import type { MirrorContext } from '../../services/mirror/context.ts'
import { sayLogLine } from '../process/log-lines.ts'

const QUIET_MS = 60_000

/** Prints nothing once `ended` is aborted, because later failures are only caused by the shutdown. */
export function mirrorLog(ended: AbortSignal): MirrorContext['log'] {
  /** When the lines of the last minute were printed, oldest first. */
  const printed = new Map<string, number>()
  return (level, message) => {
    if (level === 'debug' || ended.aborted) return
    const nowMs = performance.now()
    for (const [line, atMs] of printed) {
      if (nowMs - atMs < QUIET_MS) break
      printed.delete(line)
    }
    if (printed.has(message)) return
    printed.set(message, nowMs)
    sayLogLine(level, message)
  }
}
