/** Locks a log directory, so that only one process can use it. */

import type { DiskError, DiskLock } from '../../../world/disk.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { DirectoryError } from './meta-properties.ts'

/** Locks the directory until the lock is released or the node stops. @throws {DirectoryError} if it cannot be locked. */
export function takeDirectory(world: World): Promise<DiskLock | undefined> {
  return promised<DiskLock | undefined>(world.promises, (done) =>
    world.disk.lock('', (error, lock) => done(error && new DirectoryError(explained(error), { cause: error }), lock)),
  )
}

/** Explains why locking failed and what to do. */
function explained({ code, message }: DiskError): string {
  switch (code) {
    case 'LOCKED':
      return `${message}; stop the other process or use another directory`
    case 'DENIED':
      return `this user may not write to it (${message}); start the broker as the directory's owner or use another directory`
    case 'READ_ONLY':
      return `its file system is mounted read-only (${message}); mount it read-write or use another directory`
    case 'FULL':
      return `the disk is full (${message}); free some space or use another directory`
    default:
      return `it cannot be locked (${message}); check the disk or use another directory`
  }
}
