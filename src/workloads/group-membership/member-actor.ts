/** The actor of one group member. It starts and stops the processes of the member, and makes them misbehave. */

import { apis } from '../../protocol/apis.ts'
import type { ActorSession, PlannedOperation } from '../workload.ts'
import { Channel } from './channel.ts'
import { ClassicMember } from './classic-member.ts'
import { clientStyles } from './client-styles.ts'
import { ConsumerMember } from './consumer-member.ts'
import { forge } from './forgeries.ts'
import type { Member } from './member.ts'
import { type Claim, commit, fetchOffsets, outsider } from './offset-requests.ts'

/** What each operation does to a running member. Durations are `count` heartbeat intervals. */
const actions = {
  /** Sends nothing. */
  freeze: (member, { count }) =>
    Object.assign(member, { frozenUntilMs: member.channel.nowMs + count * member.heartbeatMs }),
  /** When it is next asked to rejoin or to revoke, it only sends heartbeats. */
  stall: (member, { count }) => Object.assign(member, { nextStallMs: count * member.heartbeatMs }),
  /** Rejoins, and in its next generation sends heartbeats instead of SyncGroup. */
  'delay-sync': (member, { count }) => Object.assign(member, { nextSyncDelayMs: count * member.heartbeatMs }).rejoin(),
  'miss-response': (member) => Object.assign(member, { missesResponse: true }),
  rejoin: (member) => member.rejoin(),
  /** Adds `topic` to the subscription, or removes it. */
  subscribe: (member, { topic }) =>
    member.subscribe(
      member.topics.includes(topic) ? member.topics.filter((each) => each !== topic) : [...member.topics, topic],
    ),
  /** Switches to the configuration with the number `count`. */
  reconfigure: (member, { count }) => member.reconfigure(count),
  /** These two use the connection of the member, so they may wait behind its JoinGroup. */
  commit: (member) => commit(member.channel, member.claim, member.style.versions.commit),
  'fetch-offsets': (member) => fetchOffsets(member.channel, member.claim, member.style.versions.fetch),
} satisfies Record<string, (member: Member, operation: PlannedOperation) => unknown>

export const memberOperationKinds = ['start', 'stop', 'leave', 'forge', ...Object.keys(actions)]

export class MemberActor {
  readonly #session: ActorSession
  /** Forged requests have their own connection. */
  readonly #side: Channel
  /** All that it has started, which must have ended before the actor does. */
  readonly #started: unknown[] = []
  #member: Member | undefined
  #earlier: Claim = outsider('')

  constructor(session: ActorSession) {
    this.#session = session
    this.#side = new Channel(session)
  }

  /** Any operation starts the member if it is not running. Only `leave` waits for a response. */
  async perform(operation: PlannedOperation): Promise<void> {
    const { kind } = operation
    if (kind === 'leave') {
      this.#member?.stop()
      await this.#member?.leave()
    }
    if (kind === 'leave' || kind === 'stop' || kind === 'start') this.#stop()
    if (kind === 'leave' || kind === 'stop') return
    const member = this.#member ?? this.#start(operation)
    // The states of a rebalance are short, so half of the requests wait for the next one.
    const waits = (kind === 'commit' || kind === 'forge') && this.#side.below(2) === 0
    if (waits) member.duringRebalance.push(() => this.#act(member, operation))
    else if (kind !== 'start') this.#act(member, operation)
    if (this.#earlier.groupId === '' || this.#side.below(4) === 0) this.#earlier = member.claim
  }

  async close(): Promise<void> {
    this.#stop()
    this.#side.close()
    await Promise.all(this.#started)
  }

  #act(member: Member, operation: PlannedOperation): void {
    const { kind, count } = operation
    this.#side.topics = member.channel.topics
    if (kind !== 'forge') this.#started.push(actions[kind as keyof typeof actions](member, operation))
    else for (let sent = 0; sent < count; sent++) this.#started.push(forge(this.#side, member, this.#earlier))
    if (kind === 'commit') this.#started.push(this.#fetchDuringCommit(member))
  }

  /** The commit is probably appended and not yet replicated when this arrives. */
  async #fetchDuringCommit({ profile }: Member): Promise<void> {
    await this.#side.pause(this.#side.pick(0.2, 1, 3))
    await fetchOffsets(this.#side, outsider(profile.group), this.#side.versionOf(apis.offsetFetch))
  }

  /** `partition` selects the style of the client. It subscribes to `topic`, or to all topics of the plan. */
  #start({ kind, member: profile, topic, partition }: PlannedOperation): Member {
    const topics = kind === 'start' && topic !== '' ? [topic] : this.#session.topics.map(({ name }) => name)
    const Kind = profile!.protocol === 'consumer' ? ConsumerMember : ClassicMember
    this.#member = new Kind(
      new Channel(this.#session),
      profile!,
      clientStyles[partition % clientStyles.length]!,
      topics,
    )
    this.#started.push(this.#member.run())
    return this.#member
  }

  #stop(): void {
    if (this.#member === undefined) return
    this.#earlier = this.#member.claim
    this.#member.stop()
    this.#member.channel.close()
    this.#member = undefined
  }
}
