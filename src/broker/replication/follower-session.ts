/**
 * The follower's side of a fetch session (KIP-227). It lists only the changed partitions in each request.
 *
 * The first request is full, with epoch 0. If the leader returns a session id, later requests are incremental, with
 * increasing epochs. After an error or a lost response, the next request is full again and closes the old session.
 */

import { FETCH_SESSION_EPOCH } from '../../protocol/constants.ts'
import type { Uuid } from '../../protocol/uuid.ts'

/** One partition of a Fetch request. */
export interface SessionTarget {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly currentLeaderEpoch: number
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly logStartOffset: number
  readonly partitionMaxBytes: number
}

export interface SessionRequest {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly targets: readonly SessionTarget[]
  readonly forgotten: readonly SessionTarget[]
}

const NO_SESSION = 0

export class FollowerSession {
  #id = NO_SESSION
  #epoch: number = FETCH_SESSION_EPOCH.open
  /** The leader's cached state, by partition. */
  #known = new Map<string, SessionTarget>()

  /** The session fields of the next request for these partitions. */
  next(targets: ReadonlyMap<string, SessionTarget>): SessionRequest {
    const known = this.#epoch === FETCH_SESSION_EPOCH.open ? new Map<string, SessionTarget>() : this.#known
    const changed = [...targets]
      .filter(([key, target]) => !isSameTarget(known.get(key), target))
      .map(([, target]) => target)
    const forgotten = [...known].filter(([key]) => !targets.has(key)).map(([, target]) => target)
    this.#known = new Map(targets)
    return { sessionId: this.#id, sessionEpoch: this.#epoch, targets: changed, forgotten }
  }

  /** Called after a successful response. */
  answered(sessionId: number): void {
    if (sessionId === NO_SESSION) return this.#begin(NO_SESSION)
    this.#id = sessionId
    this.#epoch = this.#epoch === 2 ** 31 - 1 ? 1 : this.#epoch + 1
  }

  /** Called after a failed request or a session error. The next request is full. */
  lost(): void {
    this.#begin(this.#id)
  }

  #begin(id: number): void {
    this.#id = id
    this.#epoch = FETCH_SESSION_EPOCH.open
  }
}

function isSameTarget(a: SessionTarget | undefined, b: SessionTarget): boolean {
  return (
    a !== undefined &&
    a.fetchOffset === b.fetchOffset &&
    a.currentLeaderEpoch === b.currentLeaderEpoch &&
    a.lastFetchedEpoch === b.lastFetchedEpoch &&
    a.logStartOffset === b.logStartOffset &&
    a.partitionMaxBytes === b.partitionMaxBytes
  )
}
