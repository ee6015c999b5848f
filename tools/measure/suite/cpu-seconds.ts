/** Reads the CPU time of this process from Linux, because Node does not report that of child processes. */

import { readFileSync } from 'node:fs'

const TICKS_PER_SECOND = 100

/** The user and system time of this process, and of its descendants that have ended. */
export function cpuSeconds(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8')
  // The fields 14 to 17 of proc(5). The second field, the command in parentheses, may contain spaces.
  const ticks = stat
    .slice(stat.lastIndexOf(') ') + 2)
    .split(' ')
    .slice(11, 15)
  return ticks.reduce((sum, each) => sum + Number(each), 0) / TICKS_PER_SECOND
}
