/** Divides the process's file descriptors between log files and connections, so that connections cannot use them all. */

import { readFileSync } from 'node:fs'
import { EXCESS_MAX } from './file-handles.ts'

/** The maximum number of open files per disk, if the system's limit is high enough. */
const FILE_HANDLES_MAX = 65_536
/** The same if the system's limit is unknown. */
const FILE_HANDLES_SAFE = 2048
/** Descriptors reserved for listeners, the process itself, and directory syncs. */
const OTHERS = 64

export interface HandleShares {
  /** The maximum number of open files per disk. */
  readonly files: number
  /** The maximum number of open accepted connections. */
  readonly accepted: number
}

/** Divides a limit of `openMax` descriptors. If the limit is unknown, connections are unlimited. */
export function shareHandles(openMax: number | undefined): HandleShares {
  if (openMax === undefined) return { files: FILE_HANDLES_SAFE, accepted: Number.MAX_SAFE_INTEGER }
  const files = Math.max(8, Math.min(FILE_HANDLES_MAX, Math.floor(openMax / 4)))
  const excess = Math.min(EXCESS_MAX, files)
  return { files, accepted: Math.max(8, openMax - files - excess - OTHERS) }
}

/** The process's open file limit. Undefined if it is unknown; only Linux reports it. */
export function openFilesMax(): number | undefined {
  try {
    const match = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))
    return match === null ? undefined : Number(match[1])
  } catch {
    // Not Linux, or /proc is hidden.
    return undefined
  }
}
