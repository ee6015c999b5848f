/**
 * Generates the plan of the workload *changing topics*.
 *
 * Actors: `writer-0` … (one writer for each partition), `tailer` (follows a topic), `loader` (reads partitions from their
 * beginning), `admin-0` … (one for each topic; alters, grows and recreates it, and deletes its records), `tuner` (alters the
 * defaults of one broker or of all), and in half of the plans `application` (`applications.ts`). An edited plan must still
 * have only one writer for each partition.
 */

import { chooseCompression } from '../choices/compression-choices.ts'
import { type Draft, numbered } from '../choices/operation-order.ts'
import { rushOf } from '../choices/rushes.ts'
import type { Choose, PlannedTopic, WorkloadPlan } from '../workload.ts'
import { chooseAlteration, chooseInitialSettings } from './alterations.ts'
import { applicationNames, applicationOperations } from './applications.ts'

const burstMax = 12
const pollsMax = 4
const partitionsMax = 3
/** The first writer is idempotent, so that every run checks for duplicates. */
const sendKinds = ['send-idempotent', 'send-idempotent', 'send-all', 'send-leader']

const changeKinds = [
  ...['alter-topic', 'alter-topic', 'alter-topic', 'alter-topic', 'alter-cluster', 'alter-broker'],
  ...['delete-records', 'add-partitions', 'recreate', 'recreate'],
]

/** Generates the topics and about `size` operations. */
export function planChangingTopics(choose: Choose, size: number): WorkloadPlan {
  const topics = ['shipments', 'invoices'].slice(0, 1 + choose('topics', 0, 2)).map((name, ordinal) => ({
    name,
    partitions: 1 + choose('partitions', ordinal, 2),
    settings: chooseInitialSettings(choose, ordinal),
  }))
  const schedule = new Schedule(choose, topics, 4000 + choose('span', 0, 10_001))
  schedule.addChanges(Math.max(2, size >> 2))
  schedule.addReads(Math.max(2, size >> 3))
  if (choose('has-application', 0, 2) === 0) schedule.addApplication()
  schedule.addSends(Math.max(size >> 1, size - schedule.drafts.length))
  return { topics, operations: numbered(schedule.drafts) }
}

/** The operations of a plan while they are drawn. Changes come first, because they decide which partitions exist. */
class Schedule {
  readonly drafts: Draft[] = []
  readonly #choose: Choose
  readonly #topics: readonly PlannedTopic[]
  readonly #spanMs: number

  constructor(choose: Choose, topics: readonly PlannedTopic[], spanMs: number) {
    this.#choose = choose
    this.#topics = topics
    this.#spanMs = spanMs
  }

  /** The first fifth of the run has no changes, so that the topics have records by then. */
  addChanges(count: number): void {
    const firstMs = Math.floor(this.#spanMs / 5)
    const times = Array.from(
      { length: count },
      (_, at) => firstMs + this.#choose('change-when', at, this.#spanMs - firstMs),
    )
    let previousMs = -1
    for (const [ordinal, drawnMs] of times.sort((a, b) => a - b).entries()) {
      // A change that follows at once arrives while the brokers are applying the previous one.
      const followsAtOnce = ordinal > 0 && this.#choose('change-at-once', ordinal, 3) === 0
      previousMs = followsAtOnce ? previousMs : Math.max(previousMs, drawnMs)
      this.drafts.push(...this.#change(ordinal, previousMs))
      previousMs = this.drafts.at(-1)!.atMs
    }
  }

  addReads(count: number): void {
    for (let ordinal = 0; ordinal < count; ordinal++) {
      const atMs = ordinal === 0 ? 0 : this.#choose('read-when', ordinal, this.#spanMs)
      const polls = 1 + this.#choose('polls', ordinal, pollsMax)
      const isTail = ordinal === 0 || this.#choose('read-kind', ordinal, 3) > 0
      const reader = isTail
        ? { actor: 'tailer', kind: 'tail', topic: this.#topics[0]!.name, partition: 0 }
        : { actor: 'loader', kind: 'load', ...this.#partition('read', ordinal, atMs) }
      this.drafts.push({ atMs, ...reader, count: polls })
    }
  }

  addApplication(): void {
    const name = applicationNames[this.#choose('application', 0, applicationNames.length)]!
    this.drafts.push(
      ...applicationOperations(name, this.#choose('application-when', 0, this.#spanMs >> 1), this.#spanMs),
    )
  }

  addSends(count: number): void {
    const writers = 1 + this.#choose('writers', 0, 3)
    for (let ordinal = 0; ordinal < count; ordinal++) {
      const { lead, afterMs } = rushOf(this.#choose, ordinal)
      const atMs = Math.min(this.#spanMs, this.#choose('when', lead, this.#spanMs) + afterMs)
      const { topic, partition } = this.#partition('send', lead, atMs)
      const writer = (this.#topics.findIndex(({ name }) => name === topic) + partition) % writers
      this.drafts.push({
        atMs,
        actor: `writer-${writer}`,
        kind: sendKinds[writer === 0 ? 0 : this.#choose('style', writer, sendKinds.length)]!,
        topic,
        partition,
        count: 1 + this.#choose('count', ordinal, burstMax),
        ...chooseCompression(this.#choose, writer),
      })
    }
  }

  #change(ordinal: number, atMs: number): readonly Draft[] {
    const choose = this.#choose
    const kind = changeKinds[choose('change-kind', ordinal, changeKinds.length)]!
    const { topic, partition } = this.#partition('change', ordinal, atMs)
    const actor = `admin-${this.#topics.findIndex(({ name }) => name === topic)}`
    const change = { atMs, actor, kind, topic, partition: 0, count: 1 }
    switch (kind) {
      case 'alter-topic':
        return [{ ...change, settings: chooseAlteration(choose, ordinal, 'topic') }]
      case 'delete-records':
        return [{ ...change, partition, count: 1 + choose('deleted', ordinal, burstMax) }]
      case 'add-partitions':
        return [{ ...change, count: this.#partitionsAt(topic, atMs) + 1 }]
      case 'recreate': {
        const creation = {
          atMs: atMs + [0, 0, 50, 600][choose('absence', ordinal, 4)]!,
          kind: 'create-topic',
          count: 1 + choose('new-partitions', ordinal, partitionsMax),
          settings: chooseInitialSettings(choose, this.#topics.length + ordinal),
        }
        return [
          { ...change, kind: 'delete-topic' },
          { ...change, ...creation },
        ]
      }
      default: {
        const broker = kind === 'alter-broker' ? choose('broker', ordinal, 5) : 0
        const settings = chooseAlteration(choose, ordinal, 'broker')
        return [{ ...change, actor: 'tuner', topic: '', partition: broker, settings }]
      }
    }
  }

  /** A partition that is planned to exist at that time. */
  #partition(purpose: string, ordinal: number, atMs: number): { readonly topic: string; readonly partition: number } {
    const topic = this.#topics[this.#choose(`${purpose}-topic`, ordinal, this.#topics.length)]!.name
    return { topic, partition: this.#choose(`${purpose}-partition`, ordinal, this.#partitionsAt(topic, atMs)) }
  }

  #partitionsAt(name: string, timeMs: number): number {
    const sized = this.drafts.findLast(
      ({ topic, kind, atMs }) =>
        topic === name && atMs <= timeMs && (kind === 'create-topic' || kind === 'add-partitions'),
    )
    return sized?.count ?? this.#topics.find((topic) => topic.name === name)!.partitions
  }
}
