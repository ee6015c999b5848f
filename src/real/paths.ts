/**
 * Converts paths on a disk to system paths.
 *
 * A disk path is relative to the disk's root and uses `/`; '' is the root. A part that would leave the root is a bug,
 * because names from the network are validated much earlier. Symbolic links inside the root are followed.
 */

import { join } from 'node:path'
import { assert } from '../world/assert.ts'

/** The parts of a disk path; empty for the root. */
export function pathParts(path: string): readonly string[] {
  if (path === '') return []
  const parts = path.split('/')
  for (const part of parts) {
    assert(part !== '' && part !== '.' && part !== '..', `a path has named parts only: ${path}`)
    assert(!part.includes('\0'), 'a path has no zero byte')
    // Windows treats a backslash as a separator, and a colon as the end of a drive name.
    assert(process.platform !== 'win32' || !/[\\:]/.test(part), `a part of a path is one name on Windows: ${path}`)
  }
  return parts
}

/** The system path of a file or directory. `root` is absolute. */
export function systemPath(root: string, path: string): string {
  return join(root, ...pathParts(path))
}
