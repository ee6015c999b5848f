/**
 * One consumer's fetch session with one broker. It tracks which partitions the broker has cached, so that a fetch lists
 * only those that changed. It uses neither clock nor network.
 *
 * States: *none* (the next fetch lists all partitions and requests a session) and *open* (epoch 1, 2, …: the next fetch
 * lists the changes). A response with a session id opens the session. An error, a lost response or the id 0 closes it.
 * A broker whose cache is full returns id 0, so every fetch lists all partitions. Source: KIP-227.
 */

import { errorCode } from '../protocol/errors.ts'
import type { Uuid } from '../protocol/uuid.ts'

/** The epoch of a fetch that requests a new session. */
const newSession = 0
/** The epoch of a fetch without a session. */
const sessionless = -1

/** The fields of a fetch for one partition. */
export interface FetchPosition {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly offset: number
  /** -1 if unknown. */
  readonly currentLeaderEpoch: number
  /** -1 if unknown. */
  readonly lastFetchedEpoch: number
}

/** The session fields of the next fetch. */
export interface FetchPlan {
  readonly sessionId: number
  readonly sessionEpoch: number
  /** Partitions that are new to the session or have changed. */
  readonly named: readonly FetchPosition[]
  /** Partitions to remove from the session. */
  readonly forgotten: readonly FetchPosition[]
}

/** The client's side of a fetch session. */
export class FetchSession {
  readonly #isWanted: boolean
  #id = 0
  #epoch = newSession
  /** The broker's cache after the last plan, by topic and partition. */
  #known = new Map<string, FetchPosition>()

  /** If `isWanted` is false, no session is used. */
  constructor(isWanted: boolean) {
    this.#isWanted = isWanted
  }

  /** Plans a fetch of exactly these partitions. Each plan must be followed by `answered` or `lost`. */
  plan(wanted: readonly FetchPosition[]): FetchPlan {
    if (!this.#isWanted) return { sessionId: 0, sessionEpoch: sessionless, named: wanted, forgotten: [] }
    const before = this.#known
    this.#known = new Map(wanted.map((position) => [`${position.topic}/${position.partition}`, position]))
    const sessionId = this.#id
    const sessionEpoch = this.#epoch
    if (sessionEpoch === newSession) return { sessionId, sessionEpoch, named: wanted, forgotten: [] }
    const named: FetchPosition[] = []
    for (const [key, position] of this.#known) if (!isEqual(before.get(key), position)) named.push(position)
    const forgotten: FetchPosition[] = []
    for (const [key, position] of before) {
      // A recreated topic has a new id, so the old one must be removed from the session.
      if (this.#known.get(key)?.topicId !== position.topicId) forgotten.push(position)
    }
    return { sessionId, sessionEpoch, named, forgotten }
  }

  /** Applies the top-level error code and the session id of the response. */
  answered(code: number, sessionId: number): void {
    if (!this.#isWanted) return
    if (code !== errorCode.NONE) {
      if (code === errorCode.FETCH_SESSION_ID_NOT_FOUND) this.#id = 0
      this.#epoch = newSession
    } else {
      this.#id = sessionId
      if (sessionId === 0) this.#epoch = newSession
      else this.#epoch = this.#epoch === 0x7fff_ffff ? 1 : this.#epoch + 1
    }
  }

  /**
   * The last fetch got no response, so the broker's state is unknown. The next fetch names the old session in order to
   * close it.
   */
  lost(): void {
    this.#epoch = newSession
  }
}

function isEqual(known: FetchPosition | undefined, wanted: FetchPosition): boolean {
  return (
    known !== undefined &&
    known.offset === wanted.offset &&
    known.topicId === wanted.topicId &&
    known.currentLeaderEpoch === wanted.currentLeaderEpoch &&
    known.lastFetchedEpoch === wanted.lastFetchedEpoch
  )
}
