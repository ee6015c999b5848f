/**
 * The workload *order processing*. Shops place orders, and the members of consumer groups share the work. Some members
 * are slow, leave, crash, and come back.
 *
 * Operations: `send` (`count` orders to one partition), and `create-topic` if members subscribe by pattern. Members
 * read all planned topics and have these operations: `work` (joins the group if necessary, then `count` polls with
 * their processing), `linger` (the same, but processing takes longer than the group waits), `leave`, and `crash` (stops
 * abruptly at exactly that time). A member whose next operation uses the other protocol leaves and joins again. With
 * `finish`, the existing members work until their group has committed every partition to its end. Only if records are left
 * after that does a new member process them. Oracles: `processed-orders.ts`, `commits-kept.ts`.
 */

import type { Producer } from '../../client/producer.ts'
import type { EndOffset } from '../../client/topic-partition.ts'
import { Actor, keyOf } from '../actor/actor.ts'
import { GroupWorker } from '../actor/group-worker.ts'
import { performAll, producerFor, recordsFor } from '../actor/performer.ts'
import { readAll } from '../actor/read-all.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import type { MemberProfile, Operation } from '../history/operation.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind, WorkloadStuck } from '../workload-errors.ts'
import { commitsLost } from './commits-kept.ts'
import { openedTopics, openTopic } from './late-topics.ts'
import { planProcessing } from './plan.ts'
import { processedWrongly } from './processed-orders.ts'

const name = 'order-processing'

/** How long the last member of a group may go without a record while some are left, in milliseconds. */
const idleMsMax = 60_000

const memberKinds = ['work', 'linger', 'leave', 'crash', 'finish']

export const orderProcessing: Workload = {
  name,
  summary: 'Consumer groups process orders while their members crash; no order may be skipped.',
  operationKinds: ['send', ...memberKinds, 'create-topic'],
  operationProblem: ({ kind, member }) =>
    memberKinds.includes(kind) && member === undefined
      ? { field: 'member', expected: `an object, because ${kind} is an operation of a group member` }
      : undefined,
  idleMs: longestLingeringMs,
  writesRecords: true,
  generate: planProcessing,
  act: (session, operations) => performAll(new Processing(session, operations), operations),
  readAll: async (session) => {
    let { process } = session
    for (const profile of profilesIn(session.history.operations)) {
      process = await workOff({ ...session, process }, profile)
    }
    await readAll({ ...session, process })
  },
  judge: (operations, removals, copies) => [
    ...processedWrongly(operations, removals, copies),
    ...commitsLost(operations, removals, copies),
  ],
}

/** One actor. It keeps its producer or its group member until its last operation. */
class Processing {
  readonly #session: ActorSession
  readonly #actor: Actor
  /** For each `crash` operation, a promise that resolves when the member has crashed. */
  readonly #crashes: ReadonlyMap<PlannedOperation, Promise<void>>
  #producer: Producer | undefined
  #worker: GroupWorker | undefined
  /** The time of the last crash. The member drops the operations that were due before it. */
  #crashedAtMs = -1

  constructor(session: ActorSession, operations: readonly PlannedOperation[]) {
    this.#session = session
    this.#actor = new Actor(session)
    const crashes = operations.filter(({ kind }) => kind === 'crash')
    this.#crashes = new Map(crashes.map((operation) => [operation, this.#crashAt(operation.atMs)]))
  }

  async perform(operation: PlannedOperation): Promise<void> {
    const { atMs, kind, count, member } = operation
    await this.#actor.until(atMs)
    if (kind === 'send') return this.#send(operation)
    if (kind === 'create-topic') return openTopic(this.#actor, operation)
    if (kind === 'crash') return this.#crashes.get(operation)
    if (member === undefined) throw new UnknownOperationKind(name, kind)
    if (atMs < this.#crashedAtMs) return
    if (kind === 'leave') return this.#worker?.leave()
    if (this.#worker?.speaksAs(member) === false) await this.#worker.leave()
    const worker = this.#workerAs(member)
    if (kind === 'work') await worker.work(count)
    else if (kind === 'linger') await worker.work(count, lingerMs(member))
    else if (kind === 'finish') await this.#finish(member)
    else throw new UnknownOperationKind(name, kind)
  }

  /** No member joins or leaves until the group is done, so a partition that none of them reads keeps all of them waiting. */
  async #finish(member: MemberProfile): Promise<void> {
    const { client, history, topics } = this.#session
    const reader = client.consumer({})
    for (;;) {
      const ends = await reader.endOffsets(partitionsOf(topics))
      const left = ends.kind === 'ok' ? uncommitted(history.operations, member.group, ends.value) : undefined
      if (left?.length === 0) break
      const worker = this.#workerAs(member)
      await worker.work(1)
      await worker.commitReached(left ?? [])
    }
    reader.close()
  }

  /**
   * Returns the current worker. It creates a new one if that is gone, or has not joined yet and uses the other
   * protocol.
   */
  #workerAs(member: MemberProfile): GroupWorker {
    if (this.#worker === undefined || this.#worker.isGone || !this.#worker.speaksAs(member)) {
      this.#worker = new GroupWorker(
        this.#session,
        member,
        partitionsOf(this.#session.topics),
        this.#worker?.process ?? this.#session.process,
      )
    }
    return this.#worker
  }

  async #crashAt(atMs: number): Promise<void> {
    await this.#actor.until(atMs)
    this.#crashedAtMs = atMs
    this.#worker?.crash()
  }

  /** A member without a `leave` operation stops without leaving its group. */
  close(): void {
    this.#producer?.close()
    this.#worker?.crash()
  }

  async #send(operation: PlannedOperation): Promise<void> {
    const { id, actor, topic, partition } = operation
    this.#producer ??= producerFor(this.#session, operation)
    const records = recordsFor(this.#actor, operation, () => `${actor}/order-${id}`)
    await this.#actor.send(this.#producer, { topic, partition, acks: 'all', idempotent: true, records })
  }
}

/** The ends that no acknowledged commit of the group has reached. */
function uncommitted(
  operations: readonly Operation[],
  group: string,
  ends: readonly EndOffset[],
): readonly EndOffset[] {
  const commits = operations.flatMap((one) =>
    one.f === 'commit' && one.type === 'ok' && one.group === group ? one.value : [],
  )
  return ends.filter(
    (end) => end.offset > 0 && !commits.some(({ key, offset }) => key === keyOf(end) && offset >= end.offset),
  )
}

/** One profile for each group: a dynamic member that works as fast as possible. */
function profilesIn(operations: readonly Operation[]): readonly MemberProfile[] {
  const profiles = new Map<string, MemberProfile>()
  for (const operation of operations) {
    if (operation.f !== 'subscribe' || operation.member === undefined) continue
    const { instance: _, workMs: __, ...profile } = operation.member
    profiles.set(profile.group, profile)
  }
  return [...profiles.values()]
}

/** Runs the only remaining member until it has reached the current log ends. Returns its process. */
export async function workOff(session: ActorSession, profile: MemberProfile): Promise<number> {
  const { clock } = session.world
  let deadlineUs = clock.monotonicUs() + idleMsMax * 1000
  let progress = 0
  const late = profile.pattern === undefined ? [] : openedTopics(session.history.operations)
  const partitions = partitionsOf([...session.topics, ...late])
  const reader = session.client.consumer({ isolationLevel: profile.isolation ?? 'read_uncommitted' })
  const worker = new GroupWorker(session, profile, partitions)
  let ends = await reader.endOffsets(partitions)
  const isDone = ends.kind === 'ok' && uncommitted(session.history.operations, profile.group, ends.value).length === 0
  while (!isDone && (ends.kind === 'failed' || !worker.hasReached(ends.value))) {
    if (ends.kind === 'failed') ends = await reader.endOffsets(partitions)
    if (clock.monotonicUs() > deadlineUs) {
      throw new WorkloadStuck(`The group ${profile.group} has records left, but processed none in ${idleMsMax} ms.`)
    }
    await worker.work(1)
    // Processing one record per commit takes minutes on slow disks.
    if (worker.progress(partitions) <= progress) continue
    progress = worker.progress(partitions)
    deadlineUs = clock.monotonicUs() + idleMsMax * 1000
  }
  reader.close()
  await worker.leave()
  return worker.process
}

/** Longer than the group waits for the member. */
function lingerMs({ sessionMs, pollMs }: MemberProfile): number {
  return sessionMs + pollMs
}

/** The longest time that one member lingers in these operations. No broker can shorten it. */
function longestLingeringMs(operations: readonly PlannedOperation[]): number {
  const sums = new Map<string, number>()
  for (const { actor, kind, count, member } of operations) {
    if (kind === 'linger' && member !== undefined) sums.set(actor, (sums.get(actor) ?? 0) + count * lingerMs(member))
  }
  return Math.max(0, ...sums.values())
}
