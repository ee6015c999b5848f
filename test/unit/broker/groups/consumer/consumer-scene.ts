/** A group of the new protocol and its coordinator's steps: heartbeats in short, what members have as text. */

import { type Assignment, listed } from '../../../../../src/broker/groups/consumer/assignment.ts'
import { ConsumerGroup, type ConsumerGroupRecord } from '../../../../../src/broker/groups/consumer/consumer-group.ts'
import { commitProblem, stateOf } from '../../../../../src/broker/groups/consumer/group-description.ts'
import type { GroupTimer, Heartbeat, Step, Surroundings } from '../../../../../src/broker/groups/consumer/group-step.ts'
import { onHeartbeat } from '../../../../../src/broker/groups/consumer/heartbeat.ts'
import { onLeave, onTimeout } from '../../../../../src/broker/groups/consumer/leaving.ts'
import { matchTopics, onMatched } from '../../../../../src/broker/groups/consumer/patterns.ts'
import { groupRules } from '../../../../../src/broker/groups/rules.ts'
import { errorName } from '../../../../../src/protocol/errors.ts'
import {
  decodeGroupRecord,
  encodeGroupRecord,
  type GroupRecordInput,
} from '../../../../../src/protocol/group-records/table.ts'
import { type Uuid, uuidFromBytes } from '../../../../../src/protocol/uuid.ts'
import { re2Patterns } from '../../../../../src/world/re2-patterns.ts'

/** A topic's id is made of its letter. */
export function idOf(topic: string) {
  return uuidFromBytes(new Uint8Array(16).fill(topic.charCodeAt(0)))
}

/** `a01 b2`: partitions 0 and 1 of a, and 2 of b. */
function partitionsIn(text: string) {
  return text
    .split(' ')
    .filter((part) => part !== '')
    .map(([topic, ...digits]) => ({ topicId: idOf(topic!), partitions: digits.map(Number) }))
}

function textOf(assignment: Assignment): string {
  return listed(assignment)
    .map(
      ({ topicId, partitions }) => `${'abc'.split('').find((topic) => idOf(topic) === topicId)}${partitions.join('')}`,
    )
    .join(' ')
}

interface Said {
  readonly epoch: number
  /** What the member has, as `a01 b2`. */
  readonly owned?: string
  readonly topics?: string
  readonly pattern?: string
  readonly instance?: string
  readonly assignor?: string
}

export class ConsumerScene {
  readonly counts = new Map([
    ['a', 4],
    ['b', 2],
  ])
  group = new ConsumerGroup('g')
  timers: readonly GroupTimer[] = []
  sizeMax = 100
  assignors: readonly string[] = ['uniform', 'range']
  #hasNewTopics = true

  get state(): string {
    return `${stateOf(this.group)} ${this.group.epoch}`
  }

  /** The persisted state of a member: `2 a01 -a2`, in epoch 2, and a-2 is to be given back. */
  holding(id: string): string {
    const member = this.group.members.get(id)
    if (member === undefined) return 'nobody'
    const revoking = textOf(member.revoking)
    return `${member.epoch} ${textOf(member.assigned)}${revoking === '' ? '' : ` -${revoking}`}`
  }

  /** Joins; a static member with `instance`. */
  join(id: string, said: Partial<Said> = {}): string {
    return this.heartbeat(id, { epoch: 0, owned: '', topics: 'a', ...said })
  }

  /** The answer: `2 a01`, `2` where what it has is unchanged, or the name of an error. */
  heartbeat(id: string, said: Said): string {
    const heartbeat = heartbeatOf(id, said)
    const step = onHeartbeat(this.group, heartbeat, this.#hasNewTopics, this.around)
    this.#hasNewTopics = false
    return this.#take(step)
  }

  leave(id: string, said: Said = { epoch: -1 }): string {
    return this.#take(onLeave(this.group, heartbeatOf(id, said), this.around))
  }

  /** The error of a commit for partitions such as `a01`. */
  commit(memberId: string, generation: number, text: string): string {
    const partitions = partitionsIn(text).flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => ({ topicId, partition })),
    )
    const committer = { memberId, instanceId: null, generation, knowsEpochs: true, isTransactional: false, partitions }
    return errorName(commitProblem(this.group, committer, groupRules) ?? 0)
  }

  timeOut(kind: GroupTimer['kind'], memberId: string): void {
    this.write(onTimeout(this.group, { kind, memberId }, this.around).records)
  }

  grow(topic: string, count: number): void {
    this.counts.set(topic, count)
    this.#hasNewTopics = true
  }

  /** Looks for the topics that patterns match. */
  look(): void {
    const matching = matchTopics(this.group.patterns.keys(), [...this.counts.keys()], re2Patterns)
    let step = matching.next()
    while (step.done !== true) step = matching.next()
    this.write(onMatched(this.group, step.value, { version: 0, timestamp: 0 }, this.topics).records)
  }

  write(records: readonly GroupRecordInput[]): void {
    for (const record of records) {
      const { key, value } = encodeGroupRecord(record)
      this.group.apply(decodeGroupRecord(key, value) as ConsumerGroupRecord)
    }
  }

  get topics() {
    const topic = (name: string) => {
      const length = this.counts.get(name)
      return length === undefined ? undefined : { id: idOf(name), partitions: { length } }
    }
    return {
      topic,
      topicById: (id: Uuid) => [...this.counts.keys()].map((name) => ({ name })).find(({ name }) => idOf(name) === id),
    }
  }

  get around(): Surroundings {
    return {
      rules: groupRules,
      topics: this.topics,
      sizeMax: this.sizeMax,
      assignors: this.assignors,
      nowMs: 0,
      patterns: re2Patterns,
      defersAssignment: false,
      heartbeatIntervalMs: 5000,
      sessionTimeoutMs: 45_000,
      migration: { mayUpgrade: true, mayDowngrade: true, classicSizeMax: 100 },
    }
  }

  #take({ records, timers, answer }: Step): string {
    this.write(records)
    this.timers = timers
    if (answer.error !== 0) return errorName(answer.error)
    return `${answer.memberEpoch}${answer.assignment === undefined ? '' : ` ${textOf(answer.assignment)}`}`
  }
}

function heartbeatOf(memberId: string, { epoch, owned, topics, pattern, instance, assignor }: Said): Heartbeat {
  return {
    memberId,
    memberEpoch: epoch,
    instanceId: instance ?? null,
    rackId: null,
    clientId: 'c',
    clientHost: '/h',
    rebalanceTimeoutMs: topics === undefined ? -1 : 60_000,
    topics: topics?.split(' ') ?? null,
    pattern: pattern ?? null,
    assignor: assignor ?? null,
    owned: owned === undefined ? null : partitionsIn(owned),
  }
}
