/**
 * The workload *order processing*: shops place orders, and the members of consumer groups work them off between them, while
 * some of them dawdle, leave, fall, and come back.
 *
 * Operations: `send` (`count` orders to one partition); of members, which read all planned topics: `work` (`count` polls, with
 * what follows from them; joins first where it is in no group), `linger` (the same, but processing takes longer than the group
 * waits), `leave`, and `crash` (is gone without a word at just that time, in the middle of whatever it does); `create-topic`, where
 * members read by pattern. Who is to do something with another protocol than before leaves first, and joins again. At the end one more
 * member of each group works off what is left.
 * Oracle: `processed-orders.ts`, `commits-kept.ts`.
 */

import type { Producer } from '../client/producer.ts'
import { Actor } from './actor.ts'
import { commitsLost } from './commits-kept.ts'
import { GroupWorker } from './group-worker.ts'
import type { MemberProfile, Operation } from './history/operation.ts'
import { openedTopics, openTopic } from './late-topics.ts'
import { processedWrongly } from './processed-orders.ts'
import { planProcessing } from './processing-plan.ts'
import { readAll } from './read-all.ts'
import { recordValue } from './record-content.ts'
import { batchBytes, partitionsOf } from './topic-choices.ts'
import type { ActorSession, PlannedOperation, Workload } from './workload.ts'
import { UnknownOperationKind, WorkloadStuck } from './workload-errors.ts'

const name = 'order-processing'

/** How long the last member of a group may go without a record while some are left, in milliseconds. */
const idleMsMax = 60_000

export const orderProcessing: Workload = {
  name,
  summary: 'Members of consumer groups share orders out among them; none may be forgotten, whoever falls.',
  keepsEverything: true,
  writesRecords: true,
  generate: planProcessing,
  act: async (session, operations) => {
    const processing = new Processing(session, operations)
    for (const operation of operations) await processing.perform(operation)
    processing.close()
  },
  readAll: async (session) => {
    let { process } = session
    for (const profile of profilesIn(session.history.operations)) {
      process = await workOff({ ...session, process }, profile)
    }
    await readAll({ ...session, process })
  },
  judge: (operations, excuses, _restored, copies) => [
    ...processedWrongly(operations, excuses, copies),
    ...commitsLost(operations, excuses, copies),
  ],
}

/** One actor at work. Its producer, or its member of a group, lives until it has done everything. */
class Processing {
  readonly #session: ActorSession
  readonly #actor: Actor
  /** Settled when its member has fallen, by the operation that says so. */
  readonly #crashes: ReadonlyMap<PlannedOperation, Promise<void>>
  #producer: Producer | undefined
  #worker: GroupWorker | undefined
  /** Its member forgot then whatever else it was to do. */
  #fellAtMs = -1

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
    if (atMs < this.#fellAtMs) return
    if (kind === 'leave') return this.#worker?.leave()
    if (this.#worker?.speaksAs(member) === false) await this.#worker.leave()
    const worker = this.#workerAs(member)
    if (kind === 'work') await worker.work(count)
    else if (kind === 'linger') await worker.work(count, lingerMs(member))
    else throw new UnknownOperationKind(name, kind)
  }

  /** The one there is, or a new one where that is gone, or has not joined yet and speaks the other protocol. */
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
    this.#fellAtMs = atMs
    this.#worker?.crash()
  }

  /** A member that was not told to leave is gone without a word. */
  close(): void {
    this.#producer?.close()
    this.#worker?.crash()
  }

  async #send({ id, actor, topic, partition, count, compression = 'none' }: PlannedOperation): Promise<void> {
    const bounds = { batchBytes, deliveryTimeoutMs: 30_000, maxBlockMs: 10_000 }
    this.#producer ??= this.#session.client.producer({ ...bounds, ...this.#session.producerOptions, compression })
    const timestampMs = this.#actor.nowMs()
    const records = Array.from({ length: count }, (_, index) => ({
      value: recordValue(id, index),
      timestampMs,
      key: `${actor}/order-${id}`,
    }))
    await this.#actor.send(this.#producer, { topic, partition, acks: 'all', idempotent: true, records })
  }
}

/** One member of each group there was, without a name of its own, and as quick as it can be. */
function profilesIn(operations: readonly Operation[]): readonly MemberProfile[] {
  const profiles = new Map<string, MemberProfile>()
  for (const operation of operations) {
    if (operation.f !== 'subscribe' || operation.member === undefined) continue
    const { instance: _, workMs: __, ...profile } = operation.member
    profiles.set(profile.group, profile)
  }
  return [...profiles.values()]
}

/** With nobody else left, one member processes everything up to where the partitions end now; gives its process. */
async function workOff(session: ActorSession, profile: MemberProfile): Promise<number> {
  const { clock } = session.world
  let deadlineUs = clock.monotonicUs() + idleMsMax * 1000
  let progress = 0
  const late = profile.pattern === undefined ? [] : openedTopics(session.history.operations)
  const partitions = partitionsOf([...session.topics, ...late])
  const reader = session.client.consumer({})
  const worker = new GroupWorker(session, profile, partitions)
  let ends = await reader.endOffsets(partitions)
  while (ends.kind === 'failed' || !worker.hasReached(ends.value)) {
    if (ends.kind === 'failed') ends = await reader.endOffsets(partitions)
    if (clock.monotonicUs() > deadlineUs) {
      throw new WorkloadStuck(`The group ${profile.group} has records left, and processed none in ${idleMsMax} ms.`)
    }
    await worker.work(1)
    // A record at a time, with a commit each, takes minutes on slow disks.
    if (worker.progress(partitions) <= progress) continue
    progress = worker.progress(partitions)
    deadlineUs = clock.monotonicUs() + idleMsMax * 1000
  }
  reader.close()
  await worker.leave()
  return worker.process
}

/** Longer than the member's group waits for it. */
function lingerMs({ sessionMs, pollMs }: MemberProfile): number {
  return sessionMs + pollMs
}

/** The most time that one member lingers in these operations. No broker can shorten it. */
export function longestLingeringMs(operations: readonly PlannedOperation[]): number {
  const sums = new Map<string, number>()
  for (const { actor, kind, count, member } of operations) {
    if (kind === 'linger' && member !== undefined) sums.set(actor, (sums.get(actor) ?? 0) + count * lingerMs(member))
  }
  return Math.max(0, ...sums.values())
}
