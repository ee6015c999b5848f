/**
 * One process of a group member that speaks the protocol itself. Left alone, it behaves as a client should. The operations of a
 * plan make it misbehave for a while. It reads no records.
 */

import type { MemberProfile } from '../history/operation.ts'
import type { Channel } from './channel.ts'
import type { ClientStyle } from './client-styles.ts'
import type { Claim } from './offset-requests.ts'

/** A member that was fenced by another with its instance id comes back after this number of sessions. */
const FENCED_SESSIONS = 2
/** The pause between requests that follow each other at once. */
const BACKOFF_MS = 10

export abstract class Member {
  readonly channel: Channel
  readonly profile: MemberProfile
  readonly style: ClientStyle
  readonly instanceId: string | null
  topics: readonly string[]
  memberId = ''
  generation = -1
  /** Until these times it sends nothing, and does not rejoin or revoke. */
  frozenUntilMs = 0
  stalledUntilMs = 0
  /** For how long it will stall when it is next asked to rejoin or to revoke. */
  nextStallMs = 0
  /** For how long it will not send SyncGroup in its next generation. */
  nextSyncDelayMs = 0
  /** Whether it ignores its next response, as if that were lost. */
  missesResponse = false
  /** What it does when it is next in the middle of a rebalance. */
  readonly duringRebalance: (() => void)[] = []
  #isStopped = false

  constructor(channel: Channel, profile: MemberProfile, style: ClientStyle, topics: readonly string[]) {
    this.channel = channel
    this.profile = profile
    this.style = style
    this.topics = topics
    const knowsInstances = profile.protocol === 'consumer' || style.versions.join >= 5
    this.instanceId = knowsInstances ? (profile.instance ?? null) : null
  }

  get claim(): Claim {
    const { memberId, instanceId, generation } = this
    return { groupId: this.profile.group, memberId, instanceId, generation }
  }

  get heartbeatMs(): number {
    return Math.ceil(this.profile.sessionMs / 4)
  }

  /** Takes part in the group until `stop` is called. */
  async run(): Promise<void> {
    await this.channel.refreshTopics()
    while (!this.#isStopped) {
      const frozenMs = this.frozenUntilMs - this.channel.nowMs
      const next = frozenMs > 0 ? undefined : await this.step()
      if (this.#isStopped) return
      const pausesMs = { now: BACKOFF_MS, later: this.heartbeatMs, fenced: FENCED_SESSIONS * this.profile.sessionMs }
      await this.channel.pause(next === undefined ? frozenMs : pausesMs[next])
    }
  }

  /** Sends nothing more by itself, as after a crash. */
  stop(): void {
    this.#isStopped = true
  }

  /** Sends the next request, and says when the one after it is due. */
  protected abstract step(): Promise<'now' | 'later' | 'fenced'>

  protected inRebalance(): void {
    if (!this.#isStopped) for (const act of this.duringRebalance.splice(0)) act()
  }

  protected askedToRebalance(): void {
    if (this.channel.below(2) === 0) this.inRebalance()
    this.stalledUntilMs = Math.max(this.stalledUntilMs, this.channel.nowMs + this.nextStallMs)
    this.nextStallMs = 0
  }

  protected unlessMissed<Response>(response: Response | undefined): Response | undefined {
    const isMissed = this.missesResponse
    this.missesResponse = false
    return isMissed ? undefined : response
  }

  abstract leave(): Promise<unknown>

  /** Joins again without being asked to. */
  abstract rejoin(): void

  abstract subscribe(topics: readonly string[]): void

  /** Switches to one of its other assignors, protocols or patterns. */
  abstract reconfigure(variant: number): void
}
