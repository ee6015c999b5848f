/**
 * The final read, with which every workload ends. It lists all topics, reads the workload's partitions from their start
 * to the end that they had when it began, and lists the topics again. If retention may delete records in the meantime,
 * it then looks up the log starts: the records above them existed throughout.
 *
 * The oracles recognise the final read by this shape (`acknowledged.ts`). No faults are active, so it must finish. It
 * retries for `readAllMsMax` and is then reported as stuck.
 */

import type { Consumer } from '../../client/consumer.ts'
import type { ConsumerOptions } from '../../client/options.ts'
import type { EndOffset, TopicPartition } from '../../client/topic-partition.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import type { TopicShape } from '../history/operation.ts'
import { lostPositionErrors } from '../oracles/positions-lost.ts'
import type { ActorSession } from '../workload.ts'
import { WorkloadStuck } from '../workload-errors.ts'
import { Actor, keyOf, type Reading } from './actor.ts'

/** The time limit of the final read, in milliseconds of the session's clock. */
const readAllMsMax = 120_000

/** The pause between two attempts, in milliseconds. */
const pauseMs = 200

/** Implements `Workload.readAll` for workloads without transactions. */
export function readAll(session: ActorSession): Promise<void> {
  return readThroughout(session, 'all')
}

/** Like `readAll`, but a consumer whose position is deleted continues at the log start without an error. */
export function readWhatIsLeft(session: ActorSession): Promise<void> {
  return readThroughout(session, 'what is left')
}

/** Implements `Workload.readAll` for workloads with transactions. It waits until every open transaction has ended. */
export function readCommitted(session: ActorSession): Promise<void> {
  return readThroughout(session, 'committed')
}

/**
 * Implements `Workload.readAll` for workloads that delete and recreate topics. It reads the topics that exist. A broker may
 * list a topic that was just deleted, so the read starts again if the listing changes.
 */
export async function readWhatExists(session: ActorSession): Promise<void> {
  const reader = new Reader(session, { autoOffsetReset: 'earliest', includeTopicIds: true })
  const own = ownTopics(session)
  const list = async () => (await reader.listTopics()).filter(({ topic }) => own.has(topic))
  for (;;) {
    const listed = await list()
    const isStale = async () => JSON.stringify(await list()) !== JSON.stringify(listed)
    const partitions = partitionsOf(listed.map(({ topic, partitions }) => ({ name: topic, partitions })))
    const isRead = (await reader.read(partitions, isStale)) && (await reader.lookUpEarliest(partitions, isStale))
    if (isRead && !(await isStale())) return
    await reader.retry('The list of topics did not become stable')
  }
}

async function readThroughout(session: ActorSession, what: 'all' | 'committed' | 'what is left'): Promise<void> {
  const reader = new Reader(session, {
    autoOffsetReset: what === 'what is left' ? 'earliest' : 'error',
    isolationLevel: what === 'committed' ? 'read_committed' : 'read_uncommitted',
  })
  const own = ownTopics(session)
  const listed = (await reader.listTopics()).filter(({ topic }) => own.has(topic))
  const shown = new Set(listed.map(({ topic }) => topic))
  const planned = session.topics.filter(({ name }) => !shown.has(name))
  const topics = [...listed.map(({ topic, partitions }) => ({ name: topic, partitions })), ...planned]
  const partitions = partitionsOf(topics)
  await reader.read(partitions)
  if (what === 'what is left' || session.cleanup.deletes) await reader.lookUpEarliest(partitions)
  await reader.listTopics()
}

/** The topics that the workload planned or tried to create. Other programs' records mean nothing to its oracles. */
function ownTopics({ topics, history }: ActorSession): ReadonlySet<string> {
  const created = history.operations.flatMap((each) => (each.f === 'create-topic' ? [each.value.topic] : []))
  return new Set([...topics.map(({ name }) => name), ...created])
}

/** Checks whether the topics have changed since the partitions were listed. */
type IsStale = () => Promise<boolean>

class Reader {
  readonly #session: ActorSession
  readonly #actor: Actor
  readonly #options: ConsumerOptions
  readonly #deadlineUs: number

  constructor(session: ActorSession, options: ConsumerOptions) {
    this.#session = session
    this.#actor = new Actor(session)
    this.#options = options
    this.#deadlineUs = session.world.clock.monotonicUs() + readAllMsMax * 1000
  }

  async listTopics(): Promise<readonly TopicShape[]> {
    for (;;) {
      const shapes = await this.#actor.listTopics(this.#options.includeTopicIds)
      if (shapes !== undefined) return shapes
      await this.retry('The topics could not be listed')
    }
  }

  /** Returns false if it gave up because the partitions are stale. */
  async read(partitions: readonly TopicPartition[], isStale?: IsStale): Promise<boolean> {
    const consumer = this.#session.client.consumer(this.#options)
    const reading: Reading = { partitions, from: 'beginning' }
    this.#actor.assign(consumer, reading)
    const ends = await this.#endsOf(consumer, partitions, isStale)
    const isRead = ends !== undefined && (await this.#pollTo(ends, consumer, reading, isStale))
    consumer.close()
    return isRead
  }

  /** Returns false if it gave up because the partitions are stale. */
  async lookUpEarliest(partitions: readonly TopicPartition[], isStale?: IsStale): Promise<boolean> {
    const consumer = this.#session.client.consumer({})
    let found = await this.#actor.earliestOffsets(consumer, partitions)
    while (found === undefined && !(isStale !== undefined && (await isStale()))) {
      await this.retry('The earliest offsets could not be listed')
      found = await this.#actor.earliestOffsets(consumer, partitions)
    }
    consumer.close()
    return found !== undefined
  }

  /** Pauses before another attempt. @throws {WorkloadStuck} if the time is up. */
  retry(what: string): Promise<void> {
    this.#checkTime(what)
    return this.#actor.pause(pauseMs)
  }

  async #pollTo(ends: readonly EndOffset[], consumer: Consumer, reading: Reading, isStale?: IsStale): Promise<boolean> {
    for (;;) {
      const unread = ends.filter((end) => end.offset > (consumer.position(end.topic, end.partition) ?? 0))
      if (unread.length === 0) return true
      const polled = await this.#actor.poll(consumer)
      const problem = polled.kind === 'failed' ? polled : undefined
      const hasProgressed = polled.kind === 'records' && polled.records.length > 0
      if (!hasProgressed && isStale !== undefined && (await isStale())) return false
      if (problem !== undefined && lostPositionErrors.has(problem.error)) this.#actor.assign(consumer, reading)
      const where = unread.map((end) => `${keyOf(end)} before offset ${end.offset}`).join(', ')
      const what = `The final read did not finish (${where})`
      if (problem === undefined) this.#checkTime(what)
      else await this.retry(`${what} (${problem.message})`)
    }
  }

  async #endsOf(
    consumer: Consumer,
    partitions: readonly TopicPartition[],
    isStale?: IsStale,
  ): Promise<readonly EndOffset[] | undefined> {
    for (;;) {
      // A read_committed consumer would stop at the first open transaction.
      const outcome = await (this.#options.isolationLevel === 'read_committed'
        ? this.#session.client.offsets(partitions, 'latest')
        : consumer.endOffsets(partitions))
      if (outcome.kind === 'ok') return outcome.value
      if (isStale !== undefined && (await isStale())) return undefined
      await this.retry(`The end offsets could not be listed (${outcome.message})`)
    }
  }

  #checkTime(what: string): void {
    if (this.#session.world.clock.monotonicUs() <= this.#deadlineUs) return
    throw new WorkloadStuck(`${what} within ${readAllMsMax} ms, although all faults are healed.`)
  }
}
