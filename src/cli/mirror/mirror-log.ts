/** The log lines of a mirror. A warning whose cause lasts is printed once a minute. */

import type { MirrorContext } from '../../mirror/context.ts'
import { sayLogLine } from '../log-lines.ts'

const QUIET_MS = 60_000

/** Prints nothing once `ended` is aborted: what fails then, fails because the command ends. */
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
