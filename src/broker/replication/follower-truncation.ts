/**
 * Runs a follower's truncation or restart of its log, and holds what has to wait for it: new metadata and the removal of
 * the replica.
 *
 * If the disk is full, the log is unchanged and the truncation ends after a delay, so that the next fetch requests it
 * again. Any other disk failure halts the broker.
 */

import { assert } from '../../world/assert.ts'
import { DiskError } from '../../world/disk.ts'
import { retryPauseUs } from '../../world/sizes.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { SavedKind } from '../log/saved-records.ts'
import type { Assignment } from './leader-role.ts'
import type { PartitionSurroundings } from './partition-surroundings.ts'

/** The delay after a failed truncation, in microseconds. */
const RETRY_US = 1_000_000

/** The new end of the log, or the offset at which it restarts with an optional first batch. */
export type Truncation = (
  | { readonly endOffset: number }
  | { readonly beginAt: number; readonly first?: Uint8Array }
) & {
  /** The kind of file in which the removed batches stay. Default: they are deleted. */
  readonly saveAs?: SavedKind | undefined
}

/** What arrived during a truncation. */
export interface Postponed {
  /** The latest metadata of the partition. */
  assignment?: Assignment
  /** Removes the log. */
  removal?: () => void
}

type Services = Pick<PartitionSurroundings, 'clock' | 'promises' | 'sizes' | 'observer'>

export class FollowerTruncation {
  readonly #services: Services
  readonly #log: PartitionLog
  /** Defined while a truncation is in progress. */
  #postponed: Postponed | undefined

  constructor(services: Services, log: PartitionLog) {
    this.#services = services
    this.#log = log
  }

  get isInProgress(): boolean {
    return this.#postponed !== undefined
  }

  /** Starts the truncation, and calls `done` in a later event with what has waited for it. */
  start(truncation: Truncation, done: (postponed: Readonly<Postponed>) => void): void {
    assert(!this.isInProgress, 'only one truncation runs at a time')
    const log = this.#log
    const { clock, promises, observer } = this.#services
    const postponed: Postponed = {}
    this.#postponed = postponed
    observer.enter('truncating', { partition: log.directory })
    const end = (): void => {
      this.#postponed = undefined
      done(postponed)
    }
    const succeeded = (): void => {
      const isCurrent = postponed.assignment === undefined && postponed.removal === undefined
      // The leader's log starts inside this batch, so it could not be fetched again from its base offset.
      if ('first' in truncation && isCurrent) log.appendReplicated(truncation.first)
      end()
    }
    const { saveAs } = truncation
    const running =
      'beginAt' in truncation ? log.beginAt(truncation.beginAt, saveAs) : log.truncate(truncation.endOffset, saveAs)
    promises.whenSettled(running, succeeded, (error) => {
      if (!(error instanceof DiskError)) throw error
      clock.setTimer(retryPauseUs(this.#services, RETRY_US), end)
    })
  }

  /** Holds these until the truncation in progress ends. */
  postpone(events: Readonly<Postponed>): void {
    assert(this.#postponed !== undefined, 'events are postponed only during a truncation')
    Object.assign(this.#postponed, events)
  }
}
