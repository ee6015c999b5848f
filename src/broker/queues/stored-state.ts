/**
 * Reads, confirms and writes the state of one share partition at its share coordinator.
 *
 * One write is in flight at a time, and the changes that arrive meanwhile share the next one. As in Kafka, a write has the
 * start offset from before its acknowledgements, because they may yet fail. Source: KIP-932.
 */

import { type ErrorCode, errorCode, errorName } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import {
  type SharePartitionKey,
  type ShareStateClient,
  type ShareStateFields,
  type ShareStateOperation,
  type ShareStateResult,
  STATE_BATCHES_MAX,
} from '../coordinator/share-state-client.ts'
import type { EpochEntry } from '../log/checkpoint-text.ts'
import type { RecordState, StateRange } from '../observe/queue-events.ts'
import type { InFlight } from './in-flight.ts'
import { type Outcome, outcomeOf, SUCCESS } from './outcome.ts'
import type { Confirmation } from './rules.ts'

export type StateClient = Pick<ShareStateClient, 'call'>

export interface LoadedState {
  readonly stateEpoch: number
  /** −1 if the group has never read the partition. */
  readonly startOffset: number
  readonly ranges: readonly StateRange[]
}

export interface StoredStateOptions {
  readonly clock: Clock
  readonly client: StateClient
  readonly key: SharePartitionKey
  readonly leaderEpoch: number
  /** It may be above `leaderEpoch`, because an epoch can end without a change of the leader. */
  readonly currentEpoch: () => number
  /** Called if the state was altered or deleted, or has another leader. It must call `close`. */
  readonly fenced: (outcome: Outcome) => void
  /** Called when a check has confirmed the state. */
  readonly confirmed: () => void
  /** Called if a check has not reached the share coordinator. */
  readonly unanswered: () => void
  /** Called if a check finds another state, or none. It must call `close`. */
  readonly replaced: () => void
  /** Called when the last pending write has ended. */
  readonly drained: () => void
}

interface Change {
  /** Read when the write is sent. */
  readonly progress: Pick<InFlight, 'startOffset' | 'completeCount'>
  readonly ranges: readonly StateRange[]
  readonly done: ((outcome: Outcome) => void) | undefined
}

/** A read names at most this many epochs. */
const EPOCHS_MAX = 1000

const STATE_IDS: Readonly<Record<RecordState, number>> = { available: 0, acquired: 1, acknowledged: 2, archived: 4 }
/** By id. No lock survives loading, and 3 is a record on its way to Kafka's dead-letter queue. */
export const LOADED_STATES: readonly RecordState[] = ['available', 'available', 'acknowledged', 'archived', 'archived']

/** The errors that members get for the coordinator's. Any other becomes UNKNOWN_SERVER_ERROR. */
const REPORTED_ERRORS: ReadonlyMap<ErrorCode, ErrorCode> = new Map<ErrorCode, ErrorCode>([
  [errorCode.NOT_COORDINATOR, errorCode.COORDINATOR_NOT_AVAILABLE],
  [errorCode.COORDINATOR_NOT_AVAILABLE, errorCode.COORDINATOR_NOT_AVAILABLE],
  [errorCode.COORDINATOR_LOAD_IN_PROGRESS, errorCode.COORDINATOR_NOT_AVAILABLE],
  [errorCode.GROUP_ID_NOT_FOUND, errorCode.GROUP_ID_NOT_FOUND],
  [errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.UNKNOWN_TOPIC_OR_PARTITION],
  [errorCode.FENCED_LEADER_EPOCH, errorCode.NOT_LEADER_OR_FOLLOWER],
  [errorCode.FENCED_STATE_EPOCH, errorCode.NOT_LEADER_OR_FOLLOWER],
])

export class StoredState {
  readonly #options: StoredStateOptions
  #stateEpoch = -1
  readonly #confirmation = { sentUs: -Infinity, answeredUs: -Infinity }
  #isChecking = false
  #unansweredSinceUs = Infinity
  /** The stored start offset plus the finished offsets above it, from which the lag is computed. */
  #finished = 0
  /** Bounded by the records in flight, and by the time for which the client retries the write before them. */
  readonly #queued: Change[] = []
  #sent: Change[] | undefined
  #closedWith: Outcome | undefined

  constructor(options: StoredStateOptions) {
    this.#options = options
  }

  get isWriting(): boolean {
    return this.#sent !== undefined
  }

  get isChecking(): boolean {
    return this.#isChecking
  }

  /** When the first check since the last confirmation was sent, in monotonic time. Infinity if there was none. */
  get unansweredSinceUs(): number {
    return this.#unansweredSinceUs
  }

  get isOver(): boolean {
    return this.#closedWith !== undefined
  }

  /** A read, a check and a write each confirm the state. */
  get confirmation(): Confirmation {
    return this.#confirmation
  }

  /** `epochs` are those of the leader's log. Does not call `done` after `close`. */
  read(epochs: readonly EpochEntry[], done: (state: LoadedState | Outcome) => void): void {
    assert(!this.#wasRead, 'a state is read once')
    const { leaderEpoch } = this.#options
    this.#call('read', { leaderEpoch, epochStarts: epochs.slice(-EPOCHS_MAX) }, (error, result, sentUs) => {
      if (result === undefined) return done(failureOf(error))
      this.#confirm(sentUs)
      const { stateEpoch, startOffset, stateBatches } = result
      this.#stateEpoch = stateEpoch
      this.#finished = Math.max(startOffset, 0)
      const ranges = stateBatches.map(loadedRange).filter(({ firstOffset, lastOffset }) => firstOffset <= lastOffset)
      done({ stateEpoch, startOffset, ranges })
    })
  }

  /** Asks whether the state is still the one that was read, unless a check is running. */
  reconfirm(progress: Change['progress']): void {
    assert(this.#wasRead, 'a state is read before it is confirmed')
    if (this.#isChecking) return
    const { clock, leaderEpoch, fenced, replaced, confirmed, unanswered } = this.#options
    const finished = this.#finished
    this.#isChecking = true
    this.#unansweredSinceUs = Math.min(this.#unansweredSinceUs, clock.monotonicUs())
    this.#call('summarize', { leaderEpoch }, (error, summary, sentUs) => {
      this.#isChecking = false
      if (summary === undefined) {
        const outcome = failureOf(error)
        return outcome.errorCode === errorCode.COORDINATOR_NOT_AVAILABLE ? unanswered() : fenced(outcome)
      }
      if (summary.leaderEpoch > leaderEpoch) return fenced(failureOf(errorCode.FENCED_LEADER_EPOCH))
      if (summary.stateEpoch !== this.#stateEpoch || summary.startOffset < 0) return replaced()
      // Apache Kafka repeats an epoch when offsets are set, or a group is created again. Only the progress shows the new state.
      const hasMoved = summary.startOffset < finished || summary.startOffset > progress.startOffset
      if (hasMoved && summary.deliveryCompleteCount === 0) return replaced()
      this.#confirm(sentUs)
      this.#finished = Math.max(this.#finished, summary.startOffset + Math.max(summary.deliveryCompleteCount, 0))
      confirmed()
    })
  }

  /** After a failure, the change may or may not be stored. */
  write(progress: Change['progress'], ranges: Change['ranges'], done: Change['done']): void {
    if (this.#closedWith !== undefined) return done?.(this.#closedWith)
    assert(this.#wasRead, 'a state is read before it is written')
    for (const { state } of ranges) assert(state !== 'acquired', 'no lock is stored')
    this.#queued.push({ progress, ranges, done })
    if (this.#sent === undefined) this.#send()
  }

  /** Stores progress that no write has carried, because its write failed or because the log start has passed the records. */
  catchUp(progress: Change['progress']): void {
    if (!this.isWriting && progress.startOffset + progress.completeCount > this.#finished)
      this.write(progress, [], undefined)
  }

  /** Fails the pending and all later writes. */
  close(outcome: Outcome): void {
    assert(this.#closedWith === undefined, 'a stored state is closed once')
    this.#closedWith = outcome
    for (const { done } of [...(this.#sent?.splice(0) ?? []), ...this.#queued.splice(0)]) done?.(outcome)
  }

  checkBetweenEvents(): void {
    assert(this.#queued.length === 0 || this.#sent !== undefined, 'a change waits only while a write is in flight')
    assert(this.#sent === undefined || this.#sent.length > 0, 'a write in flight has a change')
  }

  get #wasRead(): boolean {
    return this.#confirmation.answeredUs > -Infinity
  }

  #send(): void {
    const { leaderEpoch, currentEpoch } = this.#options
    assert(this.#sent === undefined && this.#queued.length > 0, 'one write at a time takes the queued changes')
    this.#sent = this.#queued.splice(0)
    const { startOffset, completeCount } = this.#sent.at(-1)!.progress
    const stateBatches = this.#sent
      .flatMap(({ ranges }) => ranges)
      .map(({ firstOffset, lastOffset, deliveryCount, state }) => ({
        firstOffset,
        lastOffset,
        deliveryCount,
        deliveryState: STATE_IDS[state],
      }))
    // A gap in a compacted log can exceed the field's 32 bits.
    const deliveryCompleteCount = Math.min(completeCount, 0x7fff_ffff)
    const progressEpoch = currentEpoch()
    this.#sendFrom(0, {
      stateEpoch: this.#stateEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      stateBatches,
      progressEpoch,
    })
  }

  /** Sends the state batches from an index on, in as many requests as they need. */
  #sendFrom(index: number, fields: ShareStateFields<'write'>): void {
    const end = index + STATE_BATCHES_MAX
    this.#call('write', { ...fields, stateBatches: fields.stateBatches.slice(index, end) }, (error, _, sentUs) => {
      if (error !== errorCode.NONE) return this.#written(failureOf(error))
      this.#confirm(sentUs)
      if (end < fields.stateBatches.length) return this.#sendFrom(end, fields)
      this.#finished = fields.startOffset + (fields.deliveryCompleteCount ?? 0)
      this.#written(SUCCESS)
    })
  }

  /** Does not call `done` after `close`. */
  #call<O extends ShareStateOperation>(
    operation: O,
    fields: ShareStateFields<O>,
    done: (error: ErrorCode, result: ShareStateResult<O> | undefined, sentUs: number) => void,
  ): void {
    const { clock, client, key } = this.#options
    const sentUs = clock.monotonicUs()
    client.call(
      operation,
      key,
      fields,
      (error, result) => (this.isOver ? undefined : done(error, result, sentUs)),
      this,
    )
  }

  #confirm(sentUs: number): void {
    this.#unansweredSinceUs = Infinity
    this.#confirmation.sentUs = Math.max(this.#confirmation.sentUs, sentUs)
    this.#confirmation.answeredUs = this.#options.clock.monotonicUs()
  }

  #written(outcome: Outcome): void {
    assert(this.#sent !== undefined, 'only a write in flight ends')
    if (outcome !== SUCCESS && outcome.errorCode !== errorCode.COORDINATOR_NOT_AVAILABLE)
      return this.#options.fenced(outcome)
    for (const { done } of this.#sent.splice(0)) done?.(outcome)
    this.#sent = undefined
    if (this.#queued.length > 0) this.#send()
    else this.#options.drained()
  }
}

/** The coordinator stores any numbers, but the next offset and the next delivery count must still fit into their fields. */
function loadedRange(batch: ShareStateResult<'read'>['stateBatches'][number]): StateRange {
  return {
    firstOffset: batch.firstOffset,
    lastOffset: Math.min(batch.lastOffset, Number.MAX_SAFE_INTEGER - 1),
    deliveryCount: Math.min(batch.deliveryCount, 0x7fff - 1),
    state: LOADED_STATES[batch.deliveryState] ?? 'available',
  }
}

function failureOf(error: ErrorCode): Outcome {
  const code = REPORTED_ERRORS.get(error) ?? errorCode.UNKNOWN_SERVER_ERROR
  return outcomeOf(code, `The request to the share coordinator failed with ${errorName(error)}.`)
}
