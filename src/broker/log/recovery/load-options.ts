/** What is known about a log before it is loaded, from the checkpoints and from the metadata. */

import type { LogNotes } from '../directory/log-notes.ts'
import type { LogParts } from '../log-parts.ts'

export interface LoadOptions
  extends Pick<LogParts, 'world' | 'observer' | 'rules' | 'directory' | 'config' | 'onFailed' | 'checkpoint'> {
  /** The checkpointed offset below which records were flushed. Undefined if the directory has no such checkpoint. */
  readonly recoveryPoint: number | undefined
  /** The checkpointed start offset, or 0. */
  readonly startOffset: number
  /** Whether the checkpoint of the start offsets and its copy are both damaged or lost, so that the log may have started later. */
  readonly isStartLost?: boolean
  /** The checkpointed offset up to which the log is compacted, or 0. */
  readonly cleanedTo: number
  /** Whether the last shutdown was clean. */
  readonly isClean: boolean
  /** Undefined unless samsa has written the recovery point. */
  readonly notes?: LogNotes | undefined
  /** For a log that is never compacted and has no recovery point: an offset below which it was flushed. */
  readonly committedEnd?: number
  /** The partition's current leader epoch. */
  readonly epochMax?: number
  /** Whether other replicas may have the records of a first segment that is missing. Default: false. */
  readonly isReplicated?: boolean
  /** Sees each intact batch that is recovered, at `at` in the borrowed bytes. */
  readonly onBatch?: ((bytes: Uint8Array, at: number) => void) | undefined
}
