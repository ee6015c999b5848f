/**
 * Replaces the log and the delivered state of a lagging follower with the leader's snapshot. KIP-630.
 *
 * Other events are handled during the download, but wait during the installation. The snapshot is not installed if the
 * node has changed its role or leader, or has reached its offset in the meantime.
 *
 * States: idle → downloading → downloaded → idle. A download that fails or is abandoned returns to idle directly.
 */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { assert } from '../../world/assert.ts'
import { DiskError } from '../../world/disk.ts'
import type { World } from '../../world/world.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import { asDiskError } from '../log/files.ts'
import type { Observer } from '../observe/observer.ts'
import type { EventQueue } from './event-queue.ts'
import type { MetadataLog } from './metadata-log.ts'
import type { Effect } from './raft/raft-events.ts'
import type { RaftState, ReplicaKey } from './raft/raft-state.ts'
import { downloadSnapshot, type SnapshotPiece } from './snapshot-download.ts'
import type { SnapshotRules } from './snapshots/rules.ts'
import { SnapshotError } from './snapshots/snapshot-error.ts'
import { removeSnapshot } from './snapshots/snapshot-files.ts'
import { type SnapshotId, snapshotFileName } from './snapshots/snapshot-id.ts'

/** How long a downloaded snapshot waits before it checks again whether the current step has finished. */
const WAIT_US = 1000

/** A request for the piece of a snapshot at `position`. `epoch` is the current leader's. */
export interface PieceRequest {
  readonly id: SnapshotId
  readonly position: number
  readonly epoch: number
  readonly replica: ReplicaKey
}

/** Requests a piece from the voter `to`. `done` is called once, asynchronously. */
export type AskVoterForPiece = (to: number, asked: PieceRequest, done: (piece: SnapshotPiece) => void) => void

export interface SnapshotReplacementOptions {
  readonly world: World
  readonly observer: Observer
  readonly rules: SnapshotRules
  readonly directory: LogDirectory
  readonly self: ReplicaKey
  readonly askForPiece: AskVoterForPiece
  readonly queue: EventQueue
  readonly state: () => RaftState
  readonly log: Pick<MetadataLog, 'startOffset' | 'addSnapshot'>
  readonly delivery: { readonly end: number; readonly isUnderWay: boolean }
  /** Resets the log to the snapshot's end and delivers the snapshot. @throws {SnapshotError | DiskError} */
  readonly replaceBy: (id: SnapshotId) => Promise<void>
  /** Called if the snapshot cannot be loaded. */
  readonly onFailed: (error: Error) => void
}

export class SnapshotReplacement {
  readonly #options: SnapshotReplacementOptions
  /** Only one snapshot is handled at a time: an abandoned download may still use the file that the next would write. */
  #phase: 'idle' | 'downloading' | 'downloaded' = 'idle'
  #interrupt: () => void = () => undefined
  #whenStopped: () => void = () => undefined

  constructor(options: SnapshotReplacementOptions) {
    this.#options = options
  }

  /** Downloads the snapshot that the leader offered instead of deleted records. */
  fetch({ snapshot: id, from, turn }: Extract<Effect, { type: 'fetch-snapshot' }>): void {
    const { world, rules, directory, self, askForPiece, queue, state } = this.#options
    const { epoch } = state().election
    if (this.#phase !== 'idle') return queue.post({ type: 'snapshot-given-up', turn })
    this.#phase = 'downloading'
    this.#options.observer.enter('fetching-snapshot')
    this.#interrupt = downloadSnapshot({
      id,
      place: { world, rules, directory: METADATA_PARTITION, name: snapshotFileName(id), isDownloaded: true },
      ask: (asked, position, done) => askForPiece(from, { id: asked, position, epoch, replica: self }, done),
      isWanted: () => state().turn === turn && !queue.isClosed,
      onPiece: () => queue.post({ type: 'snapshot-goes-on', turn }),
      onEnd: (outcome) => {
        this.#phase = outcome === 'whole' ? 'downloaded' : 'idle'
        if (queue.isClosed) return this.#whenStopped()
        if (outcome === 'whole') return this.#install(id, turn)
        if (outcome instanceof SnapshotError) this.#refused(outcome, from)
        else if (outcome !== 'given-up') directory.haltUnlessFull(outcome)
        queue.post({ type: 'snapshot-given-up', turn })
      },
    })
  }

  /** Calls `done` when no download has a file open. The queue must be closed. */
  stop(done: () => void): void {
    if (this.#phase !== 'downloading') return done()
    this.#whenStopped = done
    this.#interrupt()
  }

  checkInProgress(): void {
    assert(this.#phase !== 'idle', 'a follower learns the outcome of each snapshot download')
  }

  checkStopped(): void {
    assert(this.#phase !== 'downloading', 'a stopped node downloads no snapshot')
  }

  /** A damaged download may succeed on retry. Unknown or unsupported records are fatal. */
  #refused(error: SnapshotError, from: number): void {
    const { observer, onFailed } = this.#options
    if (error.code === 'UNKNOWN_RECORD' || error.code === 'UNSUPPORTED') return onFailed(error)
    observer.warn(
      `the snapshot that node ${from} sent cannot be used: ${error.problem}; nothing was replaced, it is fetched again`,
      { cause: 'disk', partition: METADATA_PARTITION },
    )
  }

  /**
   * Installs the snapshot as soon as no step or delivery is in progress. After a change of role the node fetches again, and the
   * snapshot could replace records that it has acknowledged since.
   */
  #install(id: SnapshotId, turn: number): void {
    const { world, directory, queue, state, delivery, replaceBy, onFailed } = this.#options
    // The next start finds the file, as it would after a crash.
    if (queue.isClosed) return
    const isWanted = state().turn === turn && id.endOffset > delivery.end
    if (isWanted && (queue.isHeld || delivery.isUnderWay)) {
      world.clock.setTimer(WAIT_US, () => this.#install(id, turn))
      return
    }
    this.#phase = 'idle'
    if (!isWanted) {
      this.#discard(id)
      return queue.post({ type: 'snapshot-given-up', turn })
    }
    queue.hold()
    this.#options.observer.enter('installing-snapshot')
    const isReplaced = (): void => {
      queue.followAtOnce({ type: 'snapshot-loaded', snapshot: id })
      queue.release()
    }
    world.promises.whenSettled(replaceBy(id), isReplaced, (error) =>
      error instanceof DiskError ? directory.fail(error) : onFailed(error as Error),
    )
  }

  /**
   * Leaves no file that retention does not know. A snapshot of delivered records that are still in the log is handed to
   * retention instead of being deleted, because the node's own snapshot of that offset has the same name.
   */
  #discard(id: SnapshotId): void {
    const { world, directory, log, delivery } = this.#options
    if (log.startOffset <= id.endOffset && id.endOffset <= delivery.end) return log.addSnapshot(id)
    try {
      removeSnapshot(world.disk, METADATA_PARTITION, id)
    } catch (error) {
      // Retention may have deleted the file as the node's own.
      if (asDiskError(error).code !== 'NOT_FOUND') directory.haltUnlessFull(asDiskError(error))
    }
  }
}
