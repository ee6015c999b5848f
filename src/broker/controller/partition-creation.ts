/**
 * Adds partitions to existing topics, with one outcome per topic and all records in one batch. The partition count
 * never decreases. Source: Kafka's `ReplicationControlManager.createPartitions`.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import { type Assignment, byHand, placed } from './assignments.ts'
import type { Controller } from './controller.ts'
import type { Deadline } from './deadline.ts'
import { type AskedByName, decideByName, type PlanByName } from './decide-by-name.ts'
import { partitionRecord } from './records.ts'
import { type ChargePartitions, Refusal } from './refusal.ts'
import { RECORDS_MAX, tooLarge } from './topic-creation.ts'

/** The new total partition count. `assignments` covers the new partitions, or is null for automatic placement. */
export interface NewPartitions {
  readonly name: string
  readonly count: number
  readonly assignments: readonly { readonly brokerIds: readonly number[] }[] | null
}

/** A CreatePartitions request. Without a deadline it never times out. */
export interface PartitionsToCreate {
  readonly topics: readonly NewPartitions[]
  readonly validateOnly: boolean
  readonly deadline?: Deadline
  /** The topics that the sender may not alter. Default: none. */
  readonly denied?: ReadonlySet<string>
  /** Default: the sender has no quota. */
  readonly charge?: ChargePartitions | undefined
}

export interface PartitionsOutcome {
  readonly name: string
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
}

/** Creates the valid partitions. `done` gets one outcome per name, in request order, after the commit. */
export function createPartitions(
  controller: Controller,
  { topics, validateOnly, deadline, denied, charge }: PartitionsToCreate,
  done: (outcomes: readonly PartitionsOutcome[]) => void,
): void {
  const mayBeAskedFor = (name: string): boolean => denied?.has(name) !== true
  const decision = { topics, validateOnly, deadline, mayBeAskedFor, refused: outcomeOf }
  decideByName(controller, { ...decision, plan: (byName) => plan(controller, byName, mayBeAskedFor, charge) }, done)
}

/** Plans the records and outcomes. Yields after each topic or partition. */
function* plan(
  controller: Controller,
  byName: AskedByName<NewPartitions>,
  mayBeAskedFor: (name: string) => boolean,
  charge: ChargePartitions | undefined,
): Generator<void, PlanByName<PartitionsOutcome> | Refusal> {
  const records: MetadataRecord[] = []
  const outcomes: PartitionsOutcome[] = []
  for (const [name, [topic, ...others]] of byName) {
    const denial = mayBeAskedFor(name) ? undefined : new Refusal(errorCode.TOPIC_AUTHORIZATION_FAILED, null)
    const added = others.length > 0 ? duplicate() : (denial ?? (yield* addRecords(controller, topic!, records, charge)))
    outcomes.push(outcomeOf(name, added))
    if (records.length > RECORDS_MAX) return tooLarge()
    yield
  }
  return { records, outcomes }
}

/** Adds the records for one topic's new partitions, or returns the error. */
function* addRecords(
  controller: Controller,
  asked: NewPartitions,
  records: MetadataRecord[],
  charge: ChargePartitions | undefined,
): Generator<void, Refusal | undefined> {
  const topic = controller.state.topicNamed(asked.name)
  if (topic === undefined) return new Refusal(errorCode.UNKNOWN_TOPIC_OR_PARTITION, null)
  const assignments = countProblem(topic, asked) ?? (yield* assign(controller, topic, asked))
  if (assignments instanceof Refusal) return assignments
  const throttled = charge?.(assignments.length)
  if (throttled !== undefined) return throttled
  for (const [index, assigned] of assignments.entries()) {
    records.push(partitionRecord(topic.id, topic.partitions.length + index, assigned))
    yield
  }
  return undefined
}

function countProblem({ name, partitions }: TopicImage, { count, assignments }: NewPartitions): Refusal | undefined {
  const partitionCount = partitions.length
  const invalid = (why: string): Refusal => new Refusal(errorCode.INVALID_PARTITIONS, why)
  if (count === partitionCount) return invalid(`Topic already has ${partitionCount} partition(s).`)
  if (count < partitionCount) {
    const now = `The topic ${name} currently has ${partitionCount} partition(s)`
    return invalid(`${now}; ${count} would not be an increase.`)
  }
  const additional = count - partitionCount
  if (assignments !== null && assignments.length !== additional) {
    const why = `Attempted to add ${additional} additional partition(s), but only ${assignments.length} assignment(s) were specified.`
    return new Refusal(errorCode.INVALID_REPLICA_ASSIGNMENT, why)
  }
  return additional > RECORDS_MAX ? tooLarge() : undefined
}

/** The new partitions get the replication factor of partition 0. */
function* assign(
  controller: Controller,
  topic: TopicImage,
  { count, assignments }: NewPartitions,
): Generator<void, readonly Assignment[] | Refusal> {
  const { state } = controller
  const replicas = topic.partitions[0]!.replicas.length
  if (assignments === null) return yield* placed(controller, count - topic.partitions.length, replicas)
  const assigned: Assignment[] = []
  for (const [index, { brokerIds }] of assignments.entries()) {
    const one = byHand(state, topic.partitions.length + index, brokerIds, replicas)
    if (one instanceof Refusal) return one
    assigned.push(one)
    yield
  }
  return assigned
}

function outcomeOf(name: string, refusal: Refusal | undefined): PartitionsOutcome {
  return { name, errorCode: refusal?.errorCode ?? errorCode.NONE, errorMessage: refusal?.errorMessage ?? null }
}

function duplicate(): Refusal {
  return new Refusal(errorCode.INVALID_REQUEST, 'Duplicate topic name.')
}
