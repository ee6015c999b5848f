/**
 * Creates topics, with Kafka's validations and error codes. Each topic has its own outcome, and all accepted topics go
 * into one batch.
 *
 * An existing topic is reported only after its creation is committed. Policies are not supported. Source:
 * Kafka's `ReplicationControlManager.createTopics`.
 */

import { CONFIG_RESOURCE, isInternalTopic, METADATA_TOPIC } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import { topicSettingProblem } from '../config/topic-settings.ts'
import { newUuid } from '../log/directory/uuids.ts'
import { type Assignment, byHand, placed } from './assignments.ts'
import { problemOfConflict } from './config-validation.ts'
import type { Controller } from './controller.ts'
import type { Deadline } from './deadline.ts'
import { type AskedByName, decideByName, type PlanByName } from './decide-by-name.ts'
import { configRecord, partitionRecord } from './records.ts'
import { type ChargePartitions, Refusal } from './refusal.ts'
import { topicNameProblem } from './topic-name.ts'

/** A topic to create. −1 for partitions or replicas selects the broker's default. */
export interface NewTopic {
  readonly name: string
  readonly numPartitions: number
  readonly replicationFactor: number
  readonly assignments: readonly { readonly partitionIndex: number; readonly brokerIds: readonly number[] }[]
  readonly configs: readonly { readonly name: string; readonly value: string | null }[]
}

/** A CreateTopics request. Without a deadline it never times out. */
export interface TopicsToCreate {
  readonly topics: readonly NewTopic[]
  readonly validateOnly: boolean
  readonly deadline?: Deadline
  /** The topics that the sender may not create. Default: none. */
  readonly denied?: ReadonlySet<string>
  /** Default: the sender has no quota. */
  readonly charge?: ChargePartitions | undefined
}

export interface TopicOutcome {
  readonly name: string
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
  readonly topicId: Uuid
  readonly numPartitions: number
  readonly replicationFactor: number
  readonly configs: ReadonlyMap<string, string>
}

/** The most records that one request may create, as in Kafka. */
export const RECORDS_MAX = 10_000

/** Creates the valid topics. `done` gets one outcome per name, in request order, after the commit. */
export function createTopics(
  controller: Controller,
  { topics, validateOnly, deadline, denied, charge }: TopicsToCreate,
  done: (outcomes: readonly TopicOutcome[]) => void,
): void {
  const mayBeAskedFor = (name: string): boolean => name !== METADATA_TOPIC && denied?.has(name) !== true
  const decision = { topics, validateOnly, deadline, mayBeAskedFor, refused }
  decideByName(controller, { ...decision, plan: (byName) => plan(controller, byName, mayBeAskedFor, charge) }, done)
}

/** Plans the records and outcomes. Yields after each topic or partition. */
function* plan(
  controller: Controller,
  byName: AskedByName<NewTopic>,
  mayBeAskedFor: (name: string) => boolean,
  charge: ChargePartitions | undefined,
): Generator<void, PlanByName<TopicOutcome> | Refusal> {
  const distinct = [...byName].flatMap(([name, named]) => (named.length === 1 && mayBeAskedFor(name) ? named : []))
  if (partitionsOf(controller, distinct) > RECORDS_MAX)
    return new Refusal(errorCode.POLICY_VIOLATION, 'Excessively large number of partitions per request.')
  const batch = new Batch(controller)
  const outcomes: TopicOutcome[] = []
  for (const [name, [topic, ...others]] of byName) {
    const outcome =
      others.length > 0 ? duplicate(name) : mayBeAskedFor(name) ? yield* batch.add(topic!, charge) : forbidden(name)
    if (outcome instanceof Refusal && outcome.errorCode === errorCode.POLICY_VIOLATION) return outcome
    outcomes.push(outcome instanceof Refusal ? refused(name, outcome) : outcome)
    if (batch.records.length > RECORDS_MAX) return tooLarge()
    yield
  }
  return { records: batch.records, outcomes }
}

function forbidden(name: string): Refusal {
  return name === METADATA_TOPIC
    ? new Refusal(errorCode.INVALID_REQUEST, `Creation of internal topic ${METADATA_TOPIC} is prohibited.`)
    : new Refusal(
        errorCode.TOPIC_AUTHORIZATION_FAILED,
        'The request needs the Create permission on the topic or the cluster.',
      )
}

/** The total number of partitions requested. */
function partitionsOf({ options }: Controller, topics: readonly NewTopic[]): number {
  const counts = topics.map(({ numPartitions, assignments }) => {
    if (assignments.length > 0) return assignments.length
    return numPartitions === -1 ? options.settings.value('num.partitions') : Math.max(numPartitions, 0)
  })
  return counts.reduce((sum, count) => sum + count, 0)
}

/** The error for a request that needs too many records. */
export function tooLarge(): Refusal {
  const why = `Unable to perform excessively large batch operation: it takes more than ${RECORDS_MAX} records`
  return new Refusal(errorCode.POLICY_VIOLATION, why)
}

/** The records of the topics accepted so far. */
class Batch {
  readonly records: MetadataRecord[] = []
  readonly #controller: Controller
  /** The accepted names, by their lower case. */
  readonly #names = new Map<string, string>()

  constructor(controller: Controller) {
    this.#controller = controller
  }

  *add(topic: NewTopic, charge: ChargePartitions | undefined): Generator<void, TopicOutcome | Refusal> {
    const { name } = topic
    const problem = this.#nameProblem(name) ?? configProblem(this.#controller, topic)
    if (problem !== undefined) return problem
    const assignments = yield* assign(this.#controller, topic)
    if (assignments instanceof Refusal) return assignments
    // A default quota must not keep the brokers from creating the topics of their coordinators.
    const throttled = isInternalTopic(name) ? undefined : charge?.(assignments.length)
    if (throttled !== undefined) return throttled
    this.#names.set(name.toLowerCase(), name)
    const topicId = newUuid(this.#controller.options.world.random)
    const configs = new Map(topic.configs.map((config) => [config.name, config.value!]))
    this.records.push({ type: 'TopicRecord', version: 0, name, topicId })
    for (const [key, value] of configs) this.records.push(configRecord(CONFIG_RESOURCE.topic, name, key, value))
    for (const [index, assignment] of assignments.entries()) {
      this.records.push(partitionRecord(topicId, index, assignment))
      yield
    }
    return {
      name,
      errorCode: errorCode.NONE,
      errorMessage: null,
      topicId,
      configs,
      numPartitions: assignments.length,
      replicationFactor: assignments[0]!.replicas.length,
    }
  }

  #nameProblem(name: string): Refusal | undefined {
    const invalid = (why: string): Refusal => new Refusal(errorCode.INVALID_TOPIC_EXCEPTION, why)
    const problem = topicNameProblem(name)
    if (problem !== undefined) return invalid(`Topic name is invalid: ${problem}`)
    const { state } = this.#controller
    if (state.topicNamed(name) !== undefined) {
      return new Refusal(errorCode.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`)
    }
    // As in Kafka, only topics that existed before the request are checked for collisions.
    const like = state.topicLike(name)
    if (like !== undefined) return invalid(`Topic '${name}' collides with existing topic: ${like}`)
    const rival = this.#controller.options.ignoresCase ? this.#inAnotherCase(name) : undefined
    if (rival === undefined) return undefined
    return invalid(
      `Topic '${name}' collides with topic '${rival}': the disk ignores letter case, so they would share their directories. Choose another name.`,
    )
  }

  /** The name of an internal topic is reserved before that topic exists. */
  #inAnotherCase(name: string): string | undefined {
    const lower = name.toLowerCase()
    if (lower !== name && (lower === METADATA_TOPIC || isInternalTopic(lower))) return lower
    return this.#controller.state.topicInAnyCase(name) ?? this.#names.get(lower)
  }
}

function configProblem(controller: Controller, { configs }: NewTopic): Refusal | undefined {
  // A null is rejected even if a later entry sets the same config.
  const none = configs.find(({ value }) => value === null)
  if (none !== undefined) return new Refusal(errorCode.INVALID_CONFIG, topicSettingProblem(none.name, null) ?? null)
  // If a config is listed twice, the last value wins.
  const settings = new Map(configs.map((config) => [config.name, config.value!]))
  for (const [name, value] of settings) {
    const problem = topicSettingProblem(name, value)
    if (problem !== undefined) return new Refusal(errorCode.INVALID_CONFIG, problem)
  }
  return problemOfConflict(controller.options.settings, CONFIG_RESOURCE.topic, settings)
}

/** Assigns the replicas of each partition. */
function* assign(controller: Controller, topic: NewTopic): Generator<void, readonly Assignment[] | Refusal> {
  const { numPartitions, replicationFactor, assignments } = topic
  if (assignments.length > 0) return yield* assignByHand(controller, topic)
  if (replicationFactor === 0 || replicationFactor < -1) {
    const why = 'Replication factor must be larger than 0, or -1 to use the default value.'
    return new Refusal(errorCode.INVALID_REPLICATION_FACTOR, why)
  }
  if (numPartitions === 0 || numPartitions < -1) {
    const why = 'Number of partitions was set to an invalid non-positive value.'
    return new Refusal(errorCode.INVALID_PARTITIONS, why)
  }
  const { settings } = controller.options
  const replicas = replicationFactor === -1 ? settings.value('default.replication.factor') : replicationFactor
  const count = numPartitions === -1 ? settings.value('num.partitions') : numPartitions
  if (count <= RECORDS_MAX) return yield* placed(controller, count, replicas)
  // Another topic's negative count kept the request's total small. A placement error takes precedence.
  const one = yield* placed(controller, 1, replicas)
  return one instanceof Refusal ? one : tooLarge()
}

function* assignByHand(controller: Controller, topic: NewTopic): Generator<void, readonly Assignment[] | Refusal> {
  const begin = 'A manual partition assignment was specified, but'
  if (topic.replicationFactor !== -1) {
    return new Refusal(errorCode.INVALID_REQUEST, `${begin} replication factor was not set to -1.`)
  }
  if (topic.numPartitions !== -1) {
    return new Refusal(errorCode.INVALID_REQUEST, `${begin} numPartitions was not set to -1.`)
  }
  const bad = (why: string): Refusal => new Refusal(errorCode.INVALID_REPLICA_ASSIGNMENT, why)
  const byIndex = new Map<number, Assignment>()
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (byIndex.has(partitionIndex)) {
      return bad(`Found multiple manual partition assignments for partition ${partitionIndex}`)
    }
    const first = topic.assignments[0]!.brokerIds.length
    const assigned = byHand(controller.state, partitionIndex, brokerIds, byIndex.size === 0 ? undefined : first)
    if (assigned instanceof Refusal) return assigned
    byIndex.set(partitionIndex, assigned)
    yield
  }
  const inOrder: Assignment[] = []
  for (let index = 0; index < byIndex.size; index++) {
    const assigned = byIndex.get(index)
    if (assigned === undefined) return bad('partitions should be a consecutive 0-based integer sequence')
    inOrder.push(assigned)
  }
  return inOrder
}

function refused(name: string, { errorCode: code, errorMessage }: Refusal): TopicOutcome {
  return {
    name,
    errorCode: code,
    errorMessage,
    topicId: ZERO_UUID,
    numPartitions: -1,
    replicationFactor: -1,
    configs: new Map(),
  }
}

function duplicate(name: string): Refusal {
  return new Refusal(errorCode.INVALID_REQUEST, `Duplicate topic name: ${name}`)
}
