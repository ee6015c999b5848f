/**
 * What the cluster sees of one process, on the listener that only this process uses: whether it is ready, and of which groups it
 * is a member. The faults of its connections take effect here too.
 */

import type { InterceptedRequest, Interception } from '../../../broker/handlers/interceptor.ts'
import type { Membership } from '../../../cluster/faults/operator.ts'
import { nativeMonotonicMs } from '../../../real/native-timers.ts'

interface MemberFields {
  readonly groupId?: string
  readonly memberId?: string
  readonly groupInstanceId?: string | null
  readonly instanceId?: string | null
}

/** A process that neither fetches nor produces is ready after this many ms. It may have no partitions, or wait for input. */
const IDLE_MS = 1500
/** How many connections and memberships of a process are remembered. */
const REMEMBERED_MAX = 1000
const DROPPED: Interception = { carriedOut: false, answer: 'close', delayUs: 0 }

export class Traffic {
  #hasWorked = false
  /** Undefined before the first request, and while the process waits for a rebalance. */
  #idleSinceMs: number | undefined
  #hasSent = false
  readonly #members = new Map<string, Membership>()
  #connections = new Set<string>()
  /** The connections that close at their next request. */
  #reset = new Set<string>()
  /** Until when each broker cannot be reached, in monotonic time. */
  readonly #cutUntilMs = new Map<number, number>()

  get hasSent(): boolean {
    return this.#hasSent
  }

  get looksReady(): boolean {
    return this.#hasWorked || nativeMonotonicMs() - (this.#idleSinceMs ?? Infinity) > IDLE_MS
  }

  /** Forgets the previous incarnation. */
  restarted(): void {
    this.#hasWorked = false
    this.#hasSent = false
    this.#idleSinceMs = undefined
    this.#connections.clear()
    this.#reset.clear()
  }

  /** Returns the memberships that the process has used since the last call. */
  takeMembers(): readonly Membership[] {
    const members = [...this.#members.values()]
    this.#members.clear()
    return members
  }

  resetConnections(): void {
    this.#reset = this.#connections
    this.#connections = new Set()
  }

  cut(broker: number, forMs: number): void {
    this.#cutUntilMs.set(broker, Math.max(this.#cutUntilMs.get(broker) ?? 0, nativeMonotonicMs() + forMs))
  }

  /** Ends the faults of connections. A request that was already lost still waits for the end of its cut. */
  heal(): void {
    this.#cutUntilMs.clear()
    this.#reset.clear()
  }

  /** Notes a request. Returns an interception if a fault keeps it from the broker. */
  see({ api, context, body }: InterceptedRequest, broker: number): Interception | undefined {
    const nowMs = nativeMonotonicMs()
    const cutMs = (this.#cutUntilMs.get(broker) ?? 0) - nowMs
    if (cutMs > 0) return { ...DROPPED, delayUs: Math.ceil(cutMs * 1000) }
    const connection = `${broker} ${context.remote.port}`
    if (this.#reset.delete(connection)) return DROPPED
    if (this.#connections.size < REMEMBERED_MAX) this.#connections.add(connection)
    if (api.name === 'Fetch' || api.name === 'Produce') this.#hasWorked = true
    if (api.name === 'JoinGroup') this.#idleSinceMs = undefined
    else if (!this.#hasSent || api.name === 'FindCoordinator' || api.name === 'SyncGroup') this.#idleSinceMs = nowMs
    this.#hasSent = true
    const { groupId, memberId, groupInstanceId, instanceId } = body as MemberFields
    if (groupId && memberId && this.#members.size < REMEMBERED_MAX) {
      const key = `${groupId} ${memberId}`
      // The consumer protocol leaves out fields that have not changed.
      const known = groupInstanceId ?? instanceId ?? this.#members.get(key)?.instanceId ?? null
      this.#members.set(key, { groupId, memberId, instanceId: known })
    }
    return undefined
  }
}
