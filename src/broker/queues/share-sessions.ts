/**
 * The share sessions of a broker (KIP-932). A session holds the partitions that one member fetches from this broker, and
 * its epoch counts the member's requests.
 *
 * A session ends when its member closes it or when the connection that opened it closes. It is never evicted: at the limit,
 * new sessions are refused. A member that opens its session again keeps its records.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ShareFetchRequest } from '../../protocol/messages/78-share-fetch.ts'
import { SHARE_SESSION_EPOCH } from '../../protocol/messages/79-share-acknowledge.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'

/** The limit on the partitions of all sessions together. */
const PARTITIONS_MAX = 1_000_000
const EPOCH_MAX = 0x7fff_ffff

export interface ShareTarget {
  readonly topicId: Uuid
  readonly partitionIndex: number
}

interface SessionTarget extends ShareTarget {
  /** Whether the next response lists it even without records, because it is new or had an error. */
  mustRespond: boolean
}

export interface ShareSession {
  readonly group: string
  readonly member: string
  readonly connection: object
  /** By `targetKey`. */
  readonly targets: Map<string, SessionTarget>
  /** The epoch of the next request. */
  epoch: number
  /** The number of fetches that have ended. */
  fetches: number
  /** When it last added a partition, in monotonic time. */
  subscribedUs: number
  isClosed: boolean
}

export function targetKey(topicId: Uuid, partitionIndex: number): string {
  return `${topicId}${partitionIndex}`
}

export class ShareSessions {
  readonly #sizeMax: number
  readonly #ended: (session: ShareSession) => void
  readonly #byGroup = new Map<string, Map<string, ShareSession>>()
  /** A request that an interceptor held may start after its connection has closed. */
  readonly #byConnection = new WeakMap<object, Set<ShareSession> | 'closed'>()
  #size = 0
  #partitions = 0

  constructor(sizeMax: number, ended: (session: ShareSession) => void) {
    this.#sizeMax = sizeMax
    this.#ended = ended
  }

  get size(): number {
    return this.#size
  }

  get partitions(): number {
    return this.#partitions
  }

  hasGroup(group: string): boolean {
    return this.#byGroup.has(group)
  }

  get(group: string, member: string): ShareSession | undefined {
    return this.#byGroup.get(group)?.get(member)
  }

  open(group: string, member: string, connection: object): ShareSession | ErrorCode {
    const ofConnection = this.#byConnection.get(connection) ?? new Set<ShareSession>()
    if (ofConnection === 'closed') return errorCode.SHARE_SESSION_NOT_FOUND
    const previous = this.get(group, member)
    if (previous !== undefined) this.#remove(previous)
    if (this.#size >= this.#sizeMax) return errorCode.SHARE_SESSION_LIMIT_REACHED
    const session: ShareSession = {
      group,
      member,
      connection,
      targets: new Map(),
      epoch: 1,
      fetches: 0,
      subscribedUs: 0,
      isClosed: false,
    }
    this.#byGroup.set(group, (this.#byGroup.get(group) ?? new Map<string, ShareSession>()).set(member, session))
    this.#byConnection.set(connection, ofConnection.add(session))
    this.#size++
    return session
  }

  /** Finds the session of a request that does not open one, and advances its epoch. */
  resume(group: string, member: string, epoch: number): ShareSession | ErrorCode {
    if (epoch === SHARE_SESSION_EPOCH.open) return errorCode.INVALID_SHARE_SESSION_EPOCH
    const session = this.get(group, member)
    if (session === undefined) return errorCode.SHARE_SESSION_NOT_FOUND
    if (epoch === SHARE_SESSION_EPOCH.close) return session
    if (epoch !== session.epoch) return errorCode.INVALID_SHARE_SESSION_EPOCH
    session.epoch = (epoch % EPOCH_MAX) + 1
    return session
  }

  /** Adds and removes partitions. Closes the session if there are too many. */
  update(
    session: ShareSession,
    { topics, forgottenTopicsData }: ShareFetchRequest,
    nowUs: number,
  ): ShareSession | ErrorCode {
    assert(!session.isClosed, 'only an open session changes its partitions')
    const { targets } = session
    this.#partitions -= targets.size
    for (const { topicId, partitions } of topics) {
      for (const { partitionIndex } of partitions) {
        const key = targetKey(topicId, partitionIndex)
        if (targets.has(key) || targets.size > PARTITIONS_MAX) continue
        targets.set(key, { topicId, partitionIndex, mustRespond: true })
        session.subscribedUs = nowUs
      }
    }
    for (const { topicId, partitions } of forgottenTopicsData)
      for (const index of partitions) targets.delete(targetKey(topicId, index))
    this.#partitions += targets.size
    if (this.#partitions <= PARTITIONS_MAX) return session
    this.close(session)
    return errorCode.SHARE_SESSION_LIMIT_REACHED
  }

  close(session: ShareSession): void {
    if (session.isClosed) return
    this.#remove(session)
    assert(session.isClosed, 'the fetches of a session can see that it has ended')
    this.#ended(session)
  }

  disconnected(connection: object): void {
    const sessions = this.#byConnection.get(connection)
    this.#byConnection.set(connection, 'closed')
    if (typeof sessions === 'object') for (const session of sessions) this.close(session)
  }

  check(): void {
    let size = 0
    let partitions = 0
    for (const members of this.#byGroup.values()) {
      assert(members.size > 0, 'a group is removed with its last session')
      for (const session of members.values()) {
        const ofConnection = this.#byConnection.get(session.connection)
        assert(!session.isClosed, 'a closed session is removed')
        assert(typeof ofConnection === 'object' && ofConnection.has(session), 'a session belongs to an open connection')
        size++
        partitions += session.targets.size
      }
    }
    assert(size === this.#size && partitions === this.#partitions, 'sessions and their partitions are counted')
    assert(size <= this.#sizeMax && partitions <= PARTITIONS_MAX, 'sessions and their partitions are within the limits')
  }

  #remove(session: ShareSession): void {
    assert(this.get(session.group, session.member) === session, 'only the current session of a member is removed')
    session.isClosed = true
    const members = this.#byGroup.get(session.group)!
    members.delete(session.member)
    if (members.size === 0) this.#byGroup.delete(session.group)
    const ofConnection = this.#byConnection.get(session.connection)
    if (typeof ofConnection === 'object') ofConnection.delete(session)
    this.#size--
    this.#partitions -= session.targets.size
    assert(this.#partitions >= 0, 'the partitions of a session were counted')
  }
}
