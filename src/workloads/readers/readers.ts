/**
 * Readers are actors that any workload can have: the members of a consumer group or a share group that reads its topics. They
 * write no records and leave nothing in its history. The simulator's invariants judge what they get.
 *
 * Their operations have the kind `reader`. With a `member`, the `step` is a kind of operation of *order processing*. Without one, it
 * is one of *job queue*, whose groups they use. A reader subscribes to the plan's topics and to those that its operations name.
 */

import type { ClientOptions } from '../../client/options.ts'
import { History } from '../history/history.ts'
import { shareGroups } from '../job-queue/groups.ts'
import { groupKinds, jobQueue } from '../job-queue/job-queue.ts'
import { orderProcessing } from '../order-processing/order-processing.ts'
import type { ActorSession, PlannedOperation, PlannedTopic, Workload } from '../workload.ts'

export const READER_KIND = 'reader'

const memberSteps = ['work', 'linger', 'leave', 'crash']

/** Readers notice new topics and partitions within a run, and do not prolong it if their coordinator is lost. */
const clientOptions: Partial<ClientOptions> = { metadataMaxAgeMs: 3000, defaultApiTimeoutMs: 5000 }

export function isOfReader({ kind }: PlannedOperation): boolean {
  return kind === READER_KIND
}

/** The operation as the workload that performs it knows it. Operations of other actors stay as they are. */
export function asStep(operation: PlannedOperation): PlannedOperation {
  return { ...operation, kind: operation.step ?? operation.kind }
}

/** Performs the operations of one reader in order. */
export async function read(session: ActorSession, operations: readonly PlannedOperation[]): Promise<void> {
  const topics = topicsOf(session, operations)
  if (topics.length === 0) return
  const client = session.connect(clientOptions)
  await workloadOf(operations[0]!).act(unrecorded({ ...session, client, topics }), operations.map(asStep))
  client.close()
}

/** How long one of the readers among these operations may idle on purpose. */
export function readersIdleMs(operations: readonly PlannedOperation[]): number {
  const steps = operations.filter(isOfReader).map(asStep)
  return Math.max(orderProcessing.idleMs!(steps), jobQueue.idleMs!(steps))
}

/** Validates an operation of a reader among all operations of its plan. */
export function readerProblem(
  operation: PlannedOperation,
  all: readonly PlannedOperation[],
): ReturnType<NonNullable<Workload['operationProblem']>> {
  const { actor, member, step = '' } = operation
  if ((member === undefined) !== (all.find((other) => other.actor === actor)!.member === undefined))
    return { field: 'member', expected: 'present in all operations of a reader, or in none' }
  const steps = member === undefined ? groupKinds : memberSteps
  const group = member === undefined ? 'share group' : 'consumer group'
  if (!steps.includes(step)) return { field: 'step', expected: `one of ${steps.join(', ')} in a ${group}` }
  if (member === undefined) return jobQueue.operationProblem!(asStep(operation))
  const isTaken = all.some((other) => !isOfReader(other) && other.member?.group === member.group)
  if (!isTaken && !shareGroups.has(member.group)) return undefined
  return { field: 'member', expected: "a member of a group that is neither the workload's nor a share group" }
}

/** The topics that the operations subscribe to. Those outside the plan count as having one partition. */
export function topicsOf({ topics }: ActorSession, operations: readonly PlannedOperation[]): readonly PlannedTopic[] {
  const names = new Set(operations.map(({ topic }) => topic))
  const others = [...names].filter((name) => name !== '' && !topics.some((topic) => topic.name === name))
  return [...topics, ...others.map((name) => ({ name, partitions: 1, settings: {} }))]
}

/** The session with a history of its own, which nobody checks. */
export function unrecorded(session: ActorSession): ActorSession {
  return { ...session, process: 0, history: new History({ concurrency: 1, nowUs: () => 0 }) }
}

function workloadOf({ member }: PlannedOperation): Workload {
  return member === undefined ? jobQueue : orderProcessing
}
