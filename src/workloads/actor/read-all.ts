/**
 * The final read, with which every workload ends. It lists all topics, reads the workload's partitions from their start
 * to the end that they had when it began, and lists the topics again. If retention may delete records in the meantime,
 * it then looks up the log starts: the records above them existed throughout.
 *
 * The oracles recognise the final read by this shape (`acknowledged.ts`). No faults are active, so it must finish. It
 * retries for `readAllMsMax` and is then reported as stuck.
 */

import type { Consumer } from '../../client/consumer.ts'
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

/** Implements `Workload.readAll` for workloads that never delete records. */
export function readAll(session: ActorSession): Promise<void> {
  return readThroughout(session, 'all')
}

/** Implements `Workload.readAll` for workloads in which retention deletes records even during the read. */
export function readWhatIsLeft(session: ActorSession): Promise<void> {
  return readThroughout(session, 'what is left')
}

async function readThroughout(session: ActorSession, what: 'all' | 'what is left'): Promise<void> {
  const reader = new Reader(session, what === 'all' ? 'error' : 'earliest')
  const own = ownTopics(session)
  const listed = (await reader.listTopics()).filter(({ topic }) => own.has(topic))
  const shown = new Set(listed.map(({ topic }) => topic))
  const planned = session.topics.filter(({ name }) => !shown.has(name))
  const topics = [...listed.map(({ topic, partitions }) => ({ name: topic, partitions })), ...planned]
  const partitions = partitionsOf(topics)
  await reader.read(partitions)
  if (what === 'what is left') await reader.lookUpEarliest(partitions)
  await reader.listTopics()
}

/** The topics that the workload planned or tried to create. Other programs' records mean nothing to its oracles. */
function ownTopics({ topics, history }: ActorSession): ReadonlySet<string> {
  const created = history.operations.flatMap((each) => (each.f === 'create-topic' ? [each.value.topic] : []))
  return new Set([...topics.map(({ name }) => name), ...created])
}

class Reader {
  readonly #session: ActorSession
  readonly #actor: Actor
  readonly #autoOffsetReset: 'error' | 'earliest'
  readonly #deadlineUs: number

  constructor(session: ActorSession, autoOffsetReset: 'error' | 'earliest') {
    this.#session = session
    this.#actor = new Actor(session)
    this.#autoOffsetReset = autoOffsetReset
    this.#deadlineUs = session.world.clock.monotonicUs() + readAllMsMax * 1000
  }

  async listTopics(): Promise<readonly TopicShape[]> {
    for (;;) {
      const shapes = await this.#actor.listTopics()
      if (shapes !== undefined) return shapes
      await this.#retry('The topics could not be listed')
    }
  }

  async read(partitions: readonly TopicPartition[]): Promise<void> {
    const consumer = this.#session.client.consumer({ autoOffsetReset: this.#autoOffsetReset })
    const reading: Reading = { partitions, from: 'beginning' }
    this.#actor.assign(consumer, reading)
    const ends = await this.#endsOf(consumer, partitions)
    for (;;) {
      const unread = ends.filter((end) => end.offset > (consumer.position(end.topic, end.partition) ?? 0))
      if (unread.length === 0) break
      const polled = await this.#actor.poll(consumer)
      const problem = polled.kind === 'failed' ? polled : undefined
      if (problem !== undefined && lostPositionErrors.has(problem.error)) this.#actor.assign(consumer, reading)
      const where = unread.map((end) => `${keyOf(end)} before offset ${end.offset}`).join(', ')
      const what = `The final read did not finish (${where})`
      if (problem === undefined) this.#checkTime(what)
      else await this.#retry(`${what} (${problem.message})`)
    }
    consumer.close()
  }

  async lookUpEarliest(partitions: readonly TopicPartition[]): Promise<void> {
    const consumer = this.#session.client.consumer({})
    while ((await this.#actor.earliestOffsets(consumer, partitions)) === undefined) {
      await this.#retry('The earliest offsets could not be listed')
    }
    consumer.close()
  }

  async #endsOf(consumer: Consumer, partitions: readonly TopicPartition[]): Promise<readonly EndOffset[]> {
    for (;;) {
      const outcome = await consumer.endOffsets(partitions)
      if (outcome.kind === 'ok') return outcome.value
      await this.#retry(`The end offsets could not be listed (${outcome.message})`)
    }
  }

  #retry(what: string): Promise<void> {
    this.#checkTime(what)
    return this.#actor.pause(pauseMs)
  }

  #checkTime(what: string): void {
    if (this.#session.world.clock.monotonicUs() <= this.#deadlineUs) return
    throw new WorkloadStuck(`${what} within ${readAllMsMax} ms, although all faults are healed.`)
  }
}
