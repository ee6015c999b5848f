/**
 * Bytes that stay on disk until the sender reads them in pieces. Their length is known in advance, so it can be sent
 * first without holding the bytes in memory.
 */

import type { DiskError } from './disk.ts'

/** A range of bytes on disk that can be read later. */
export interface StoredBytes {
  readonly length: number
  /**
   * Fills `into` from `position`; the range must not pass the end. After an error (the bytes are unreadable or
   * deleted), `into` is invalid. `into` is borrowed until `done`, which is called asynchronously.
   */
  read(position: number, into: Uint8Array, done: (error: DiskError | undefined) => void): void
}

/** Whether the bytes are on disk rather than in memory. */
export function areStored<Stored extends StoredBytes>(bytes: Uint8Array | Stored): bytes is Stored {
  return !(bytes instanceof Uint8Array)
}
