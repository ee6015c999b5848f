/**
 * Executes the Raft effects that use the disk: persisting the election state, changing the metadata log, and reading
 * records for a fetch.
 *
 * Asynchronous effects call `then` once they are durable, and the node handles no other event until then. Synchronous
 * effects return the event that follows from them. A disk error takes the log directory offline, and `then` is not
 * called. A full disk does not: a failed append is abandoned, and a vote is retried.
 */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { assert } from '../../world/assert.ts'
import { retryPauseUs } from '../../world/sizes.ts'
import type { World } from '../../world/world.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import { asDiskError } from '../log/files.ts'
import type { Observer } from '../observe/observer.ts'
import type { MetadataLimits, MetadataLog } from './metadata-log.ts'
import type { QuorumMeter } from './quorum-node-options.ts'
import { writeQuorumState } from './quorum-state.ts'
import type { PeerAnswer, PeerRequest, RaftEvent } from './raft/raft-events.ts'
import type { ElectionState } from './raft/raft-state.ts'

/** The interval between attempts to persist the election state on a full disk. */
const RETRY_US = 1_000_000

export interface LogEffectsOptions {
  readonly world: World
  readonly observer: Observer
  readonly directory: LogDirectory
  readonly log: MetadataLog
  readonly meter?: QuorumMeter | undefined
}

export class LogEffects {
  readonly #options: LogEffectsOptions
  /** The number of retention passes in progress. */
  #retentions = 0
  #whenRetained: (() => void) | undefined

  constructor(options: LogEffectsOptions) {
    this.#options = options
  }

  persist(election: ElectionState, then: () => void): void {
    const { world, directory, log, observer } = this.#options
    writeQuorumState(world, directory.meta.clusterId, log.voters.latest, election, (error) => {
      if (error?.code === 'FULL') {
        directory.haltUnlessFull(error)
        world.clock.setTimer(retryPauseUs(world, RETRY_US), () => this.persist(election, then))
        return
      }
      // Without a durable vote, the node could contradict its own responses after a restart.
      if (error !== undefined) return directory.fail(error)
      if (observer.watching) {
        observer.tell({ type: 'VotePersisted', epoch: election.epoch, votedFor: election.votedFor?.id ?? -1 })
      }
      then()
    })
  }

  truncate(endOffset: number, then: () => void): void {
    const { world, directory, log } = this.#options
    world.promises.whenSettled(log.truncate(endOffset), then, (error) => directory.fail(asDiskError(error)))
  }

  /** Appends the leader-change record that starts this leader's epoch. */
  openEpoch(epoch: number, granted: readonly number[]): RaftEvent {
    const { log, directory, observer } = this.#options
    observer.enter('epoch-uncommitted')
    const result = log.appendLeaderChange(directory.meta.nodeId, epoch, granted)
    if (result.kind === 'appended') return { type: 'log-moved' }
    directory.haltUnlessFull(result.error)
    return { type: 'resign', epoch }
  }

  /** Appends the records that the leader of `epoch` sent. */
  appendFetched(records: Uint8Array, epoch: number): RaftEvent {
    const { log, directory, observer } = this.#options
    const { endOffset } = log
    const problem = log.appendFetched(records, epoch)
    this.#options.meter?.fetched(log.endOffset - endOffset, problem !== undefined)
    if (problem === undefined) return { type: 'log-moved' }
    if (typeof problem === 'string') observer.warn(problem, { cause: 'corruption', partition: METADATA_PARTITION })
    else directory.haltUnlessFull(problem)
    return { type: 'append-refused' }
  }

  /** See `QuorumNode.retain`. */
  retain(limits: MetadataLimits, committedEnd: number): void {
    const { log, directory, world } = this.#options
    const ended = (): void => {
      if (--this.#retentions === 0) this.#whenRetained?.()
    }
    this.#retentions++
    world.promises.whenSettled(log.retain(limits, committedEnd), ended, (error) => {
      directory.haltUnlessFull(asDiskError(error))
      ended()
    })
  }

  /** Calls `done` when retention has no snapshot open. */
  whenRetained(done: () => void): void {
    if (this.#retentions === 0) return done()
    this.#whenRetained = () => {
      this.#whenRetained = undefined
      done()
    }
  }

  checkStopped(): void {
    assert(this.#whenRetained === undefined && this.#retentions >= 0, 'a stop waits for each retention pass once')
  }

  /**
   * Adds the requested records, up to the current log end, to a fetch response. If there is nothing to read, `done` is
   * called synchronously. It receives undefined if retention or a truncation removed the segment during the read.
   */
  fillIn(request: PeerRequest, answer: PeerAnswer, done: (whole: PeerAnswer | undefined) => void): void {
    const { log, directory } = this.#options
    const { fetched } = answer
    const upTo = log.endOffset
    const hasRecords = fetched !== undefined && fetched.diverging === undefined && fetched.snapshot === undefined
    if (request.kind !== 'fetch' || !hasRecords || request.offset >= upTo) return done(answer)
    log.read(request.offset, upTo, (error, records) => {
      if (error?.code === 'CLOSED') return done(undefined)
      if (error !== undefined) return directory.fail(error)
      done({ ...answer, fetched: { records, ...fetched } })
    })
  }
}
