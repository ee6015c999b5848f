/**
 * A log on a simulated disk, through all its lives: each begins with what the one before has left, and ends cleanly, by a
 * kill, or by a power loss. It knows nothing of what the log should hold.
 */

import type { LogConfig } from '../../src/broker/config/topic-settings.ts'
import { LogDirectory } from '../../src/broker/log/directory/log-directory.ts'
import type { PartitionLog } from '../../src/broker/log/partition-log.ts'
import { logRules } from '../../src/broker/log/rules.ts'
import { Observer } from '../../src/broker/observe/observer.ts'
import { batchBytes, batchLastOffset } from '../../src/protocol/record-batch.ts'
import type { Uuid } from '../../src/protocol/uuid.ts'
import type { DiskError } from '../../src/world/disk.ts'
import { SimulatedMachine } from '../support/worlds/simulated-machine.ts'

const PARTITION = 'orders-0'
const TOPIC_ID = 'oNQbK3Q1TxiKpGVDqZ3CQA' as Uuid

/** A record as the log finds it by its timestamp; undefined if there is none. */
type Found = { offset: number; timestamp: number } | undefined

export class StoredLog {
  readonly machine: SimulatedMachine
  readonly #config: LogConfig
  #directory!: LogDirectory
  #log!: PartitionLog
  #powerLosses = 0
  #wasCreated = true

  constructor(seed: number, config: LogConfig) {
    this.machine = new SimulatedMachine(seed)
    this.#config = config
  }

  /** Of the present life. */
  get log(): PartitionLog {
    return this.#log
  }

  get directory(): LogDirectory {
    return this.#directory
  }

  /** Whether the present life found no log and made one. */
  get wasCreated(): boolean {
    return this.#wasCreated
  }

  /** Whether there is no batch in any file. */
  get isEmpty(): boolean {
    return this.#log.segments.every(({ bytes }) => bytes === 0)
  }

  /** Loads the log, or makes it. The caller lets time pass. */
  async open(): Promise<void> {
    const { world } = this.machine
    const observer = new Observer(world.trace)
    const directory = await LogDirectory.open({ world, observer, rules: logRules, nodeId: 1 })
    await directory.start(async () => {
      const present = (await directory.partitionDirectories()).find((found) => found.directory === PARTITION)
      if (present !== undefined && present.topicId !== TOPIC_ID) directory.setAside(PARTITION)
      this.#wasCreated = present?.topicId !== TOPIC_ID
      if (this.#wasCreated) await directory.forgetMissingLogs(new Set())
      this.#log =
        present?.topicId === TOPIC_ID
          ? await directory.load(PARTITION, this.#config)
          : directory.create(PARTITION, TOPIC_ID, this.#config)
    })
    this.#directory = directory
  }

  crash(how: 'kill' | 'powerLoss'): void {
    this.machine.crash(how, ++this.#powerLosses)
  }

  /** The next life begins, with whatever is there. */
  async comeBack(): Promise<void> {
    this.machine.startProcess()
    await this.machine.run(this.open())
  }

  read(read: Parameters<PartitionLog['read']>[0]): Promise<Uint8Array> {
    return this.machine.run(this.asked<Uint8Array>((done) => this.#log.read(read, done)))
  }

  /** The batches of the log, as its readers get them, up to where they get none. */
  async readAll(): Promise<Uint8Array[]> {
    const batches: Uint8Array[] = []
    const upTo = this.#log.endOffset
    for (let offset = this.#log.startOffset; offset < upTo; ) {
      const bytes = await this.read({ offset, upTo, maxBytes: 2000, atLeastOne: true })
      if (bytes.length === 0) break
      for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
        batches.push(bytes.slice(at, at + batchBytes(bytes, at)))
      }
      const next = batchLastOffset(batches.at(-1)!, 0) + 1
      if (next <= offset) break
      offset = next
    }
    return batches
  }

  find(timestamp: number): Promise<Found> {
    return this.machine.run(this.asked<Found>((done) => this.#log.offsetForTimestamp(timestamp, done)))
  }

  findNewest(): Promise<Found> {
    return this.machine.run(this.asked<Found>((done) => this.#log.offsetOfMaxTimestamp(done)))
  }

  /** What the log answers by a callback. The caller lets time pass. */
  asked<T>(start: (done: (error: DiskError | undefined, value: T) => void) => void): Promise<T> {
    const { promises } = this.machine.world
    return new Promise<T>((resolve, reject) => {
      start((error, value) => {
        promises.mark()
        if (error === undefined) resolve(value)
        else reject(error)
      })
    })
  }
}
