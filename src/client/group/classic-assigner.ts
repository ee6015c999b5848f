/** The work of a classic group's leader: it assigns the partitions, and notices when a topic gets more of them. */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { JoinGroupResponse } from '../../protocol/messages/11-join-group.ts'
import type { DescribeGroupsResponse } from '../../protocol/messages/15-describe-groups.ts'
import type { CoordinatorCalls } from '../coordinator-calls.ts'
import type { Services } from '../services.ts'
import { type AssignorName, assignors, type Subscriber } from './assignors.ts'
import type { GroupSettings } from './group-options.ts'
import { assignmentOf, partitionsIn, subscriberOf } from './member-metadata.ts'

/** The leader's assignment for each member. */
export type Assigned = readonly { readonly memberId: string; readonly assignment: Uint8Array }[]

export class ClassicAssigner {
  readonly #services: Services
  readonly #calls: CoordinatorCalls
  readonly #settings: GroupSettings
  /** The partition count of each topic in the last assignment. Empty unless this member is the leader. */
  #counts: ReadonlyMap<string, number> = new Map()

  constructor(services: Services, calls: CoordinatorCalls, settings: GroupSettings) {
    this.#services = services
    this.#calls = calls
    this.#settings = settings
  }

  /** Whether a topic has more partitions than were assigned. The leader must then start a rebalance. */
  get hasTopicGrown(): boolean {
    const { metadata } = this.#services
    return [...this.#counts].some(([topic, count]) => (metadata.topic(topic)?.partitions.length ?? 0) > count)
  }

  /** Provides the assignments for the member's SyncGroup. Only the leader has any. */
  assign(joined: JoinGroupResponse, done: (assignments: Assigned) => void): void {
    this.#counts = new Map()
    if (joined.leader !== joined.memberId) done([])
    else if (joined.skipAssignment) this.#resumeLeading(joined, () => done([]))
    else this.#compute(joined, done)
  }

  /** Computes the assignment after refreshing the metadata of all subscribed topics. */
  #compute({ members, protocolName }: JoinGroupResponse, done: (assignments: Assigned) => void): void {
    const subscribers = members.map(subscriberOf)
    this.#watchTopics(subscribers, () => {
      const countOf = (topic: string): number => this.#counts.get(topic)!
      const assign = this.#services.rules.assign ?? assignors[protocolName as AssignorName].assign
      const shared = assign(subscribers, countOf)
      done([...shared].map(([memberId, partitions]) => ({ memberId, assignment: assignmentOf(partitions) })))
    })
  }

  /**
   * A static leader that has restarted keeps the current assignment (KIP-814), but must still notice new partitions. It counts the
   * assigned partitions, because some may have been added while it was down.
   */
  #resumeLeading({ members }: JoinGroupResponse, done: () => void): void {
    this.#watchTopics(members.map(subscriberOf), () => {
      const { groupId, heartbeatIntervalMs: timeoutMs } = this.#settings
      const body = { groups: [groupId], includeAuthorizedOperations: false }
      const codesOf = ({ groups }: DescribeGroupsResponse) => groups.map((group) => group.errorCode)
      this.#calls.call({ api: apis.describeGroups, body, timeoutMs, codesOf }, (_failure, response) => {
        const group = response?.groups[0]
        if (group?.errorCode !== errorCode.NONE) return done()
        const counts = new Map([...this.#counts.keys()].map((topic) => [topic, 0]))
        for (const { topic } of group.members.flatMap((member) => partitionsIn(member.memberAssignment) ?? [])) {
          counts.set(topic, (counts.get(topic) ?? 0) + 1)
        }
        this.#counts = counts
        done()
      })
    })
  }

  /** Looks up the number of partitions of every topic that the group subscribes to. */
  #watchTopics(subscribers: readonly Subscriber[], done: () => void): void {
    const { metadata, refresher } = this.#services
    const topics = [...new Set(subscribers.flatMap((subscriber) => subscriber.topics))]
    for (const topic of topics) metadata.want(topic)
    refresher.refresh(() => {
      this.#counts = new Map(topics.map((topic) => [topic, metadata.topic(topic)?.partitions.length ?? 0]))
      done()
    })
  }
}
