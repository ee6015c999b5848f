/**
 * One instance of a stream processing application: a member of a consumer group with a table for each of its partitions.
 *
 * It restores the table of an assigned partition, processes each batch, and then commits the checkpoint's offset to the group.
 * It recovers from every failure as it does from a crash: it drops its tables and connections, and joins again.
 */

import { backoffMs } from '../../client/backoff.ts'
import type { Client } from '../../client/client.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { GroupConsumer } from '../../client/group/group-consumer.ts'
import { sleep } from '../../world/sleep.ts'
import type { World } from '../../world/world.ts'
import { Changelog, type TaskServices } from './changelog.ts'
import { changelogTopicOf, prepareChangelogTopic } from './changelog-topic.ts'
import { processBatch } from './process-batch.ts'
import { ProcessorError, succeeded } from './processor-error.ts'
import { type ProcessorOptions, type ProcessorSettings, processorSettings } from './processor-options.ts'
import { type StreamRules, streamRules } from './rules.ts'
import type { TableStore } from './table-store.ts'
import { TransactionalChangelog } from './transactional-changelog.ts'

const POLL_MS = 200
/** `stop` closes the connections if the current batch takes longer than this. */
const STOP_MS = 5000
/** Running this long without a failure counts as progress, even without input. */
const STABLE_MS = 600_000
/** How many partitions are restored or written at a time. With `sendAll` this bounds the producer's buffer. */
const CONCURRENT_TASKS_MAX = 8

/** Where a processor runs. */
export interface ProcessorHost {
  readonly world: World
  /** Returns a new client. Each restart uses its own. */
  readonly connect: () => Client
  readonly rules?: StreamRules
  /** Called before `done` settles. */
  readonly onEnd?: () => void
}

/** The work on one input partition. */
interface Task {
  readonly changelog: TableStore
  groupOffset: number
}

/** A running instance. */
export class Processor<Value = unknown> {
  /** Resolves after `stop`. Rejects with a `ProcessorError` if the processor cannot continue. */
  readonly done: Promise<void>
  readonly #world: World
  readonly #settings: ProcessorSettings
  readonly #tasks = new Map<number, Task>()
  #client: Client | undefined
  #restarts = 0
  #isStopping = false

  /** Starts at once. @throws {TypeError} on invalid options */
  constructor({ world, connect, rules = streamRules, onEnd }: ProcessorHost, options: ProcessorOptions<Value>) {
    this.#world = world
    this.#settings = processorSettings(options as ProcessorOptions)
    this.done = this.#run(connect, rules).finally(onEnd)
  }

  /** The input partitions whose tables this instance holds. */
  get partitions(): number[] {
    return [...this.#tasks.keys()].sort((a, b) => a - b)
  }

  /** A copy of a partition's table at its last checkpoint; undefined if this instance does not hold it. */
  table(partition: number): Map<string, Value> | undefined {
    const rows = this.#tasks.get(partition)?.changelog.rows
    return rows && new Map([...rows].map(([key, { json }]) => [key, JSON.parse(json!)]))
  }

  /** Finishes the current batch and leaves the group. Settles as `done` does. */
  stop(): Promise<void> {
    this.#isStopping = true
    const { clock, sizes } = this.#world
    const timer = clock.setTimer((sizes?.processorStopMs ?? STOP_MS) * 1000, () => this.#client?.close())
    return this.done.finally(() => timer.cancel())
  }

  async #run(connect: () => Client, rules: StreamRules): Promise<void> {
    const { clock, random } = this.#world
    while (!this.#isStopping) {
      const startUs = clock.monotonicUs()
      try {
        await this.#serve(connect(), rules)
      } catch (error) {
        if (!(error instanceof ProcessorError) || error.isFatal) throw error
        if (this.#isStopping) return
        if (clock.monotonicUs() - startUs > STABLE_MS * 1000) this.#restarts = 0
        if (++this.#restarts > this.#settings.restartsMax) throw error
        this.#settings.onEvent({ kind: 'restarting', error })
        await sleep(this.#world, backoffMs(random, 100, 1000, this.#restarts))
      }
    }
  }

  async #serve(client: Client, rules: StreamRules): Promise<void> {
    const { applicationId, input, consumer } = this.#settings
    // With a cooperative assignor, a rebalance restores only the tables that move.
    const sticky = consumer.protocol === 'consumer' ? {} : { assignors: ['cooperative-sticky' as const] }
    const member = client.groupConsumer({
      isolationLevel: 'read_committed',
      ...sticky,
      ...consumer,
      groupId: applicationId,
      topics: [input],
    })
    const services = { client, producer: client.producer({ bufferBytes: 64 << 20 }), rules, sizes: this.#world.sizes }
    this.#client = client
    try {
      await prepareChangelogTopic(client, this.#settings)
      while (!this.#isStopping) {
        const polled = succeeded(await member.poll(POLL_MS))
        if (polled.kind === 'records') await this.#process(services, polled.records)
        else if (polled.kind === 'assigned') {
          await inParallel(services, polled.partitions, ({ partition }) => this.#restore(services, member, partition))
        } else for (const { partition } of polled.partitions) this.#drop(partition)
        await this.#commitOffsets(member)
      }
    } finally {
      this.#tasks.clear()
      await member.leave()
      client.close()
    }
  }

  async #restore(services: TaskServices, member: GroupConsumer, partition: number): Promise<void> {
    const { applicationId, input, exactlyOnce, transactionTimeoutMs, onEvent } = this.#settings
    const topic = changelogTopicOf(this.#settings)
    const groupOffset = member.position(input, partition) ?? 0
    const changelog = exactlyOnce
      ? await TransactionalChangelog.restore(services, { topic, partition }, transactionTimeoutMs)
      : await Changelog.restore(services, { topic, partition })
    if (groupOffset > changelog.inputOffset) {
      throw new ProcessorError(
        'STATE_LOST',
        `the group ${applicationId} is at offset ${groupOffset} of ${input}-${partition}, but the state in ${topic} ends at ${changelog.inputOffset}. Delete the group to process the missing records again.`,
      )
    }
    this.#tasks.set(partition, { changelog, groupOffset })
    onEvent({ kind: 'restored', partition, offset: changelog.inputOffset })
  }

  #drop(partition: number): void {
    this.#tasks.get(partition)?.changelog.close()
    this.#tasks.delete(partition)
  }

  #process(services: TaskServices, records: readonly ConsumedRecord[]): Promise<void> {
    return inParallel(services, [...new Set(records.map(({ partition }) => partition))], async (partition) => {
      const { changelog } = this.#tasks.get(partition)!
      const batch = records.filter((record) => record.partition === partition)
      if (!(await processBatch(services.rules, changelog, this.#settings.process, batch))) return
      this.#restarts = 0
      this.#settings.onEvent({ kind: 'checkpointed', partition, offset: changelog.inputOffset })
    })
  }

  /** A failed commit is repeated after the next poll. It loses nothing, because the checkpoint holds the offset too. */
  async #commitOffsets(member: GroupConsumer): Promise<void> {
    const offsets = [...this.#tasks]
      .filter(([, { changelog, groupOffset }]) => changelog.inputOffset > groupOffset)
      .map(([partition, { changelog }]) => ({ topic: this.#settings.input, partition, offset: changelog.inputOffset }))
    if (offsets.length === 0 || (await member.commit(offsets)).kind === 'failed') return
    for (const { partition, offset } of offsets) this.#tasks.get(partition)!.groupOffset = offset
  }
}

/** Throws the first failure only after all started work has ended, so that none outlives a restart. */
async function inParallel<T>(
  { sizes }: TaskServices,
  items: readonly T[],
  work: (item: T) => Promise<void>,
): Promise<void> {
  const atOnce = sizes?.processorTasks ?? CONCURRENT_TASKS_MAX
  for (let start = 0; start < items.length; start += atOnce) {
    const results = await Promise.allSettled(items.slice(start, start + atOnce).map(work))
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }
}
