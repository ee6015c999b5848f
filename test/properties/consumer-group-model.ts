/**
 * A group of the new protocol and its members: answers get lost, members take their time to give partitions back, fall silent, come
 * back, read other topics, by name or by pattern. What the coordinator writes is read back by another one at any time.
 */

import {
  type Assignment,
  isSameAssignment,
  joined,
  listed,
  nothing,
  partitionKey,
  where,
} from '../../src/broker/groups/consumer/assignment.ts'
import { ConsumerGroup, type ConsumerGroupRecord } from '../../src/broker/groups/consumer/consumer-group.ts'
import { commitProblem, stateOf } from '../../src/broker/groups/consumer/group-description.ts'
import type { Heartbeat, Surroundings } from '../../src/broker/groups/consumer/group-step.ts'
import { onHeartbeat } from '../../src/broker/groups/consumer/heartbeat.ts'
import { onLeave, onTimeout } from '../../src/broker/groups/consumer/leaving.ts'
import { matchTopics, onMatched } from '../../src/broker/groups/consumer/patterns.ts'
import type { GroupRules } from '../../src/broker/groups/rules.ts'
import { MEMBER_EPOCH } from '../../src/protocol/constants.ts'
import { errorCode } from '../../src/protocol/errors.ts'
import { decodeGroupRecord, encodeGroupRecord, type GroupRecordInput } from '../../src/protocol/group-records/table.ts'
import { uuidFromBytes } from '../../src/protocol/uuid.ts'
import { re2Patterns } from '../../src/world/re2-patterns.ts'

/** One thing that happens; numbers are taken modulo what there is to choose from. */
export interface ConsumerAct {
  readonly kind: ConsumerActKind
  readonly which: number
  readonly how: number
}

export type ConsumerActKind = keyof typeof acts

const TOPICS = ['a', 'b', 'c']
const PATTERNS = ['', '[ab]', '.', 'c|d', 'nothing']

/** A consumer, as it sees itself. */
export class ModelConsumer {
  readonly number: number
  readonly instanceId: string | null
  id = ''
  epoch = 0
  /** What it processes. */
  owned: Assignment = nothing()
  /** Its target assignment. */
  assigned: Assignment = nothing()
  topics: readonly string[] = ['a']
  pattern = ''
  /** What the coordinator has heard that it processes. */
  told: Assignment = nothing()
  /** What it has said in epochs before. */
  past: Heartbeat[] = []
  /** It must say everything: something is new, or it does not know whether it was heard. */
  isUnheard = false
  #lives = 0

  constructor(number: number, instanceId: string | null) {
    this.number = number
    this.instanceId = instanceId
    this.restart()
  }

  /** Nothing of the life before is left. */
  restart(): void {
    this.#lives++
    this.id = `${this.number}.${this.#lives}`
    this.lose()
  }

  /** It is no member any more, or not the one that it was, and lets go of all it has. */
  lose(): void {
    this.epoch = 0
    this.owned = nothing()
    this.assigned = nothing()
    this.told = nothing()
    this.past = []
  }
}

export class ConsumerGroupModel {
  readonly consumers: readonly ModelConsumer[]
  readonly #rules: GroupRules
  readonly #counts = new Map(TOPICS.map((name, index) => [name, index + 2]))
  #records: ConsumerGroupRecord[] = []
  group = new ConsumerGroup('g')
  /** Whether the coordinator collects changes before it assigns, as it does for large groups. */
  defersAssignment = false
  #hasNewTopics = true

  /** Every third consumer is a static member; `haveOneName`: all are, and somebody gave them the same instance id. */
  constructor(consumers: number, rules: GroupRules, haveOneName = false) {
    this.#rules = rules
    const instanceOf = (index: number): string | null => (index % 3 === 2 ? `instance-${index}` : null)
    this.consumers = Array.from(
      { length: consumers },
      (_, index) => new ModelConsumer(index, haveOneName ? 'instance' : instanceOf(index)),
    )
  }

  act({ kind, which, how }: ConsumerAct): void {
    acts[kind](this, this.consumers[which % this.consumers.length]!, how)
    this.#check()
  }

  /** The heartbeat that the consumer owes. `isLost`: its answer does not come. */
  heartbeat(consumer: ModelConsumer, isLost: boolean): void {
    const hasToSay = consumer.epoch === 0 || consumer.isUnheard
    const { owned } = consumer
    const said = {
      ...this.#named(consumer, consumer.epoch),
      owned: hasToSay || !isSameAssignment(owned, consumer.told) ? listed(owned) : null,
      topics: hasToSay ? consumer.topics : null,
      pattern: hasToSay ? consumer.pattern : null,
      rebalanceTimeoutMs: hasToSay ? 1000 : -1,
    }
    const answer = this.#ask(said)
    if (consumer.epoch > 0) consumer.past.push(said)
    consumer.isUnheard = isLost
    if (isLost) return
    if (answer.error === errorCode.UNRELEASED_INSTANCE_ID) return
    if (answer.error !== errorCode.NONE) return consumer.lose()
    consumer.epoch = answer.memberEpoch
    consumer.told = owned
    consumer.assigned = answer.assignment ?? consumer.assigned
    // What is new is processed at once; to give something back takes a while.
    consumer.owned = joined(owned, consumer.assigned)
  }

  /**
   * A heartbeat comes late, after others. One of the epoch right before is taken for a repetition, here as in Kafka: whoever
   * sent it may not have heard of the new one.
   */
  late({ past, id }: ModelConsumer, which: number): void {
    const { previousEpoch = 0 } = this.group.members.get(id) ?? {}
    const earlier = past.filter(({ memberEpoch }) => memberEpoch < previousEpoch)
    if (earlier.length > 0) this.#ask(earlier[which % earlier.length]!)
  }

  /** The consumer stops to process what is not its own any more. */
  giveBack(consumer: ModelConsumer): void {
    consumer.owned = where(
      consumer.owned,
      (topicId, partition) => consumer.assigned.get(topicId)?.has(partition) === true,
    )
  }

  leave(consumer: ModelConsumer, isForGood: boolean): void {
    const epoch = consumer.instanceId === null || isForGood ? -1 : MEMBER_EPOCH.away
    const step = onLeave(this.group, this.#named(consumer, epoch), this.#around)
    consumer.restart()
    this.#write(step.records)
  }

  /** Nothing was heard of the consumer for so long that others get what it had; it knows by its own clock. */
  expire(consumer: ModelConsumer, kind: 'session' | 'rebalance'): void {
    const ids = [...this.group.members.keys()].filter((id) => id.startsWith(`${consumer.number}.`))
    for (const memberId of ids) {
      const { records } = onTimeout(this.group, { kind, memberId }, this.#around)
      if (records.length > 0 && memberId === consumer.id) consumer.lose()
      this.#write(records)
    }
  }

  /**
   * Lives of consumers that have ended without a word are in the way until their sessions are over. So is a static member that has
   * not heard that it is one.
   */
  #expireSilent(): void {
    const alive = new Set(this.consumers.filter(({ epoch }) => epoch > 0).map(({ id }) => id))
    for (const memberId of [...this.group.members.keys()]) {
      if (!alive.has(memberId)) this.#write(onTimeout(this.group, { kind: 'session', memberId }, this.#around).records)
    }
  }

  grow(topic: string): void {
    this.#counts.set(topic, this.#counts.get(topic)! + 1)
    this.#hasNewTopics = true
  }

  /** The coordinator looks for the topics that patterns match. */
  look(): void {
    const matching = matchTopics(this.group.patterns.keys(), TOPICS, re2Patterns)
    let step = matching.next()
    while (step.done !== true) step = matching.next()
    this.#write(onMatched(this.group, step.value, { version: 0, timestamp: 0 }, this.#topics).records)
  }

  /** Another coordinator reads the persisted state. */
  failOver(): void {
    this.group = loaded(this.#records)
    this.#hasNewTopics = true
  }

  /** Nothing happens any more but heartbeats, and sessions that end. @returns how many rounds it took, at most `max`. */
  settle(max: number): number {
    this.defersAssignment = false
    let quietRounds = 0
    for (let round = 0; round < max; round++) {
      this.#expireSilent()
      const before = this.#records.length
      this.look()
      for (const consumer of this.consumers) {
        this.heartbeat(consumer, false)
        this.giveBack(consumer)
        this.#check()
      }
      // What a member gives back in one round is heard of in the next.
      quietRounds = this.#records.length === before ? quietRounds + 1 : 0
      if (quietRounds === 2) return round
    }
    return max
  }

  /** What is wrong once nothing happens any more. */
  problems(): readonly string[] {
    const problems = stateOf(this.group) === 'Stable' ? [] : [`the group is ${stateOf(this.group)}`]
    for (const { id, owned } of this.consumers) {
      if (!isSameAssignment(owned, this.group.targetOf(id))) problems.push(`${id} has not what it is to have`)
    }
    const read = new Set(
      this.consumers.flatMap(({ topics, pattern }) => {
        return [...topics, ...TOPICS.filter((topic) => new RegExp(`^(${pattern})$`).test(topic))]
      }),
    )
    for (const topic of read) {
      for (let partition = 0; partition < this.#counts.get(topic)!; partition++) {
        const isOwned = this.group.ownerOf(idOf(topic), partition) !== undefined
        if (!isOwned) problems.push(`nobody has ${topic}-${partition}`)
      }
    }
    return problems
  }

  #ask(heartbeat: Heartbeat) {
    const { records, answer } = onHeartbeat(this.group, heartbeat, this.#hasNewTopics, this.#around)
    this.#write(records)
    if (answer.error === errorCode.NONE) this.#hasNewTopics = false
    return answer
  }

  get #topics() {
    return {
      topic: (name: string) => {
        const length = this.#counts.get(name)
        return length === undefined ? undefined : { id: idOf(name), partitions: { length } }
      },
      topicById: () => undefined,
    }
  }

  get #around(): Surroundings {
    const times = { heartbeatIntervalMs: 5000, sessionTimeoutMs: 45_000 }
    const migration = { mayUpgrade: true, mayDowngrade: true, classicSizeMax: 100 }
    const settings = { patterns: re2Patterns, sizeMax: 100, assignors: ['uniform'], migration, nowMs: 0 }
    return { rules: this.#rules, topics: this.#topics, defersAssignment: this.defersAssignment, ...settings, ...times }
  }

  #named({ id, instanceId }: ModelConsumer, memberEpoch: number): Heartbeat {
    return {
      memberId: id,
      memberEpoch,
      instanceId,
      rackId: null,
      clientId: 'c',
      clientHost: '/h',
      rebalanceTimeoutMs: -1,
      topics: null,
      pattern: null,
      assignor: null,
      owned: null,
    }
  }

  #write(records: readonly GroupRecordInput[]): void {
    for (const record of records) {
      const { key, value } = encodeGroupRecord(record)
      const read = decodeGroupRecord(key, value) as ConsumerGroupRecord
      this.#records.push(read)
      this.group.apply(read)
    }
  }

  /** The laws: in the log a partition has one owner at most, and two consumers never process the same one; who may commit is the owner. */
  #check(): void {
    const owners = new Map<string, string>()
    for (const { id, assigned, revoking } of this.group.members.values()) {
      for (const key of [...keysOf(assigned), ...keysOf(revoking)]) {
        if (owners.has(key)) throw new Error(`${key} is persisted for ${owners.get(key)} and ${id}`)
        owners.set(key, id)
      }
    }
    const processors = new Map<string, string>()
    for (const { id, epoch, owned } of this.consumers) {
      const all = listed(owned).flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => ({ topicId, partition })),
      )
      for (const one of all) {
        const key = partitionKey(one.topicId, one.partition)
        if (processors.has(key)) throw new Error(`${key} is processed by ${processors.get(key)} and ${id}`)
        processors.set(key, id)
        const problem = commitProblem(
          this.group,
          {
            memberId: id,
            instanceId: null,
            generation: epoch,
            knowsEpochs: true,
            isTransactional: false,
            partitions: [one],
          },
          this.#rules,
        )
        if (problem === undefined && owners.get(key) !== id)
          throw new Error(`${id} may commit ${key}, which it has not`)
      }
    }
  }
}

/** What happens to a consumer, or to its group. */
const acts = {
  heartbeat: (model: ConsumerGroupModel, consumer: ModelConsumer) => model.heartbeat(consumer, false),
  lostAnswer: (model: ConsumerGroupModel, consumer: ModelConsumer) => model.heartbeat(consumer, true),
  giveBack: (model: ConsumerGroupModel, consumer: ModelConsumer) => model.giveBack(consumer),
  late: (model: ConsumerGroupModel, consumer: ModelConsumer, how: number) => model.late(consumer, how),
  leave: (model: ConsumerGroupModel, consumer: ModelConsumer, how: number) => model.leave(consumer, how % 2 === 0),
  subscribe(_model: ConsumerGroupModel, consumer: ModelConsumer, how: number): void {
    consumer.topics = TOPICS.filter((_, index) => ((how % 7) + 1) & (1 << index))
    consumer.pattern = PATTERNS[how % PATTERNS.length]!
    consumer.isUnheard = true
  },
  expire: (model: ConsumerGroupModel, consumer: ModelConsumer, how: number) =>
    model.expire(consumer, how % 2 === 0 ? 'session' : 'rebalance'),
  restart: (_model: ConsumerGroupModel, consumer: ModelConsumer) => consumer.restart(),
  grow: (model: ConsumerGroupModel, _consumer: ModelConsumer, how: number) => model.grow(TOPICS[how % TOPICS.length]!),
  defer(model: ConsumerGroupModel, _consumer: ModelConsumer, how: number): void {
    model.defersAssignment = how % 3 === 0
  },
  look: (model: ConsumerGroupModel) => model.look(),
  failOver: (model: ConsumerGroupModel) => model.failOver(),
}

export const consumerActs = Object.keys(acts) as readonly ConsumerActKind[]

function loaded(records: readonly ConsumerGroupRecord[]): ConsumerGroup {
  const group = new ConsumerGroup('g')
  for (const record of records) group.apply(record)
  return group
}

function* keysOf(assignment: Assignment): Generator<string, void> {
  for (const [topicId, partitions] of assignment)
    for (const partition of partitions) yield partitionKey(topicId, partition)
}

function idOf(topic: string) {
  return uuidFromBytes(new Uint8Array(16).fill(topic.charCodeAt(0)))
}
