/**
 * A table and its input offset, stored together in one partition of a compacted topic.
 *
 * Without transactions the broker accepts writes from a zombie: an instance that lost the partition and does not know yet.
 * So the order of the log decides. A checkpoint names the offset at which its writer expects it, and counts only if it is
 * there. Any record from another writer shifts it.
 *
 * - `restore` appends a fence, which shifts the next checkpoint of every earlier writer, and reads the log up to it.
 * - `commit` appends the changed rows, then a checkpoint. Rows after the last valid checkpoint do not count.
 *
 * The output is fenced by the broker (`GivenIdentity` in `client/options.ts`). A checkpoint holds the producer id and epoch of its
 * writer's output, and `restore` ends with a checkpoint that has the next epoch. Only one writer's can count, so no epoch is used twice.
 *
 * After any failure the object is unusable: restore a new one.
 */

import { Client } from '../../client/client.ts'
import type { Producer } from '../../client/producer.ts'
import { EPOCH_MAX } from '../../client/producer-identity.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { assert } from '../../world/assert.ts'
import type { Sizes } from '../../world/sizes.ts'
import {
  type ChangelogRecord,
  type Checkpoint,
  checkpointRecord,
  decodeChangelogRecord,
  fenceRecord,
  type OutputIdentity,
  type RowVersion,
  rowRecord,
} from './changelog-records.ts'
import { ProcessorError, succeeded } from './processor-error.ts'
import type { StreamRules } from './rules.ts'
import { sendAll } from './send-all.ts'
import { checksumMismatch, type ProcessedBatch, readChangelog, type TableStore } from './table-store.ts'

/** What the tasks of one processor share. */
export interface TaskServices {
  readonly client: Client
  readonly producer: Producer
  readonly rules: StreamRules
  readonly sizes?: Sizes | undefined
}

/** One partition of a changelog, owned by this instance. */
export class Changelog implements TableStore {
  readonly #services: TaskServices
  readonly #place: TopicPartition
  /** The offset of this writer's fence. */
  readonly #epoch: number
  readonly #rows = new Map<string, RowVersion>()
  #checkpoint: Pick<Checkpoint, 'id' | 'inputOffset' | 'checksum'> | undefined
  #expectedOffset: number
  /** Defined once `restore` has loaded the table. */
  #output: { readonly identity: OutputIdentity; readonly producer: Producer } | undefined
  /** Records that no restore needs. The next commit writes their tombstones before its checkpoint. */
  #obsolete: string[] = []
  /** Deletions become obsolete one commit after the versions that they hide, which could otherwise reappear. */
  #deletions: string[] = []

  private constructor(services: TaskServices, place: TopicPartition, epoch: number) {
    this.#services = services
    this.#place = place
    this.#epoch = epoch
    this.#expectedOffset = epoch + 1
  }

  /** Takes over the partition and loads its last checkpoint. @throws {ProcessorError} */
  static async restore(services: TaskServices, place: TopicPartition): Promise<Changelog> {
    const [epoch] = await sendAll(services.producer, [{ ...place, ...fenceRecord }])
    if (epoch === undefined) throw fenced(place)
    const changelog = new Changelog(services, place, epoch)
    const { entries, topicId } = await changelog.#read()
    // A later owner may have deleted records while we read. A second fence proves that there is no later owner.
    await changelog.#append([fenceRecord])
    const previous = changelog.#load(entries)?.output
    await changelog.#takeOutput(previous?.topicId === topicId ? previous : undefined, topicId)
    return changelog
  }

  /** The rows at the last checkpoint. */
  get rows(): ReadonlyMap<string, RowVersion> {
    return this.#rows
  }

  /** The rows include all input below this offset. */
  get inputOffset(): number {
    return this.#checkpoint?.inputOffset ?? 0
  }

  /** Output is acknowledged before the checkpoint is written. A crash between the two repeats output and never loses it. */
  async write({ output, changes, inputOffset }: ProcessedBatch): Promise<void> {
    const { rules, sizes } = this.#services
    const { producer } = this.#output!
    if (rules.awaitsOutput) await sendAll(producer, output, sizes?.processorPendingBytes)
    await this.commit(changes, inputOffset)
    if (!rules.awaitsOutput) await sendAll(producer, output, sizes?.processorPendingBytes)
  }

  /** Stores the changes (JSON by key; undefined deletes) and the offset, all or nothing. @throws {ProcessorError} */
  async commit(changes: ReadonlyMap<string, string | undefined>, inputOffset: number): Promise<void> {
    assert(inputOffset > this.inputOffset, 'each checkpoint covers more input, so its keys are new')
    await this.#store(changes, inputOffset)
  }

  close(): void {
    this.#output?.producer.close()
  }

  async #takeOutput(previous: OutputIdentity | undefined, topicId: string): Promise<void> {
    const { client, rules } = this.#services
    const identity =
      previous !== undefined && previous.epoch < EPOCH_MAX && rules.keepsProducerId
        ? { ...previous, epoch: previous.epoch + 1 }
        : { producerId: succeeded(await Client.newProducerId(client)).value, epoch: 0, topicId }
    this.#output = { identity, producer: Client.producerAs(client, { identity }) }
    await this.#store(new Map(), this.inputOffset)
  }

  async #store(changes: ReadonlyMap<string, string | undefined>, inputOffset: number): Promise<void> {
    const records: ChangelogRecord[] = this.#obsolete.map((key) => ({ key, value: null }))
    const versions: RowVersion[] = []
    let checksum = this.#checkpoint?.checksum ?? 0
    for (const [key, json] of changes) {
      const previous = this.#rows.get(key)
      if (json === previous?.json) continue
      const record = rowRecord(this.#epoch, inputOffset, key, json)
      const offset = this.#expectedOffset + records.length
      records.push(record)
      versions.push({ kind: 'row', id: record.key, offset, key, json })
      checksum = (checksum - (previous?.offset ?? 0) + (json === undefined ? 0 : offset)) >>> 0
    }
    await this.#append(records)
    const position = { inputOffset, expectedOffset: this.#expectedOffset, checksum }
    const checkpoint = checkpointRecord(this.#epoch, position, this.#output!.identity)
    await this.#append([checkpoint])

    this.#obsolete = this.#deletions
    this.#deletions = []
    if (this.#checkpoint !== undefined) this.#obsolete.push(this.#checkpoint.id)
    this.#checkpoint = { id: checkpoint.key, inputOffset, checksum }
    for (const version of versions) this.#apply(version)
  }

  async #append(records: readonly ChangelogRecord[]): Promise<void> {
    const { producer, rules, sizes } = this.#services
    const placed = records.map((record) => ({ ...this.#place, ...record }))
    for (const offset of await sendAll(producer, placed, sizes?.processorPendingBytes)) {
      if (!rules.isUninterrupted(this.#expectedOffset++, offset)) throw fenced(this.#place)
    }
  }

  /** Returns the rows and checkpoints that have no tombstone, in log order, and the topic's id. */
  async #read(): Promise<{ entries: (RowVersion | Checkpoint)[]; topicId: string }> {
    const entries = new Map<string, RowVersion | Checkpoint>()
    const topicId = await readChangelog(this.#services, this.#place, this.#epoch + 1, (record) => {
      const entry = decodeChangelogRecord(record)
      if (entry.kind === 'row' || entry.kind === 'checkpoint') entries.set(entry.id, entry)
      else entries.delete(entry.id)
    })
    return { entries: [...entries.values()], topicId }
  }

  /** Returns the last valid checkpoint. */
  #load(entries: readonly (RowVersion | Checkpoint)[]): Checkpoint | undefined {
    const checkpoint = entries
      .filter((entry) => entry.kind === 'checkpoint')
      .findLast(({ expectedOffset, offset }) => this.#services.rules.isUninterrupted(expectedOffset, offset))
    this.#checkpoint = checkpoint
    for (const entry of entries) {
      if (entry.kind === 'row' && entry.offset < (checkpoint?.offset ?? 0)) this.#apply(entry)
      else if (entry !== checkpoint) this.#obsolete.push(entry.id)
    }
    const checksum = [...this.#rows.values()].reduce((sum, { offset }) => (sum + offset) >>> 0, 0)
    if (checksum !== (checkpoint?.checksum ?? 0)) throw checksumMismatch(this.#place)
    return checkpoint
  }

  #apply(version: RowVersion): void {
    const previous = this.#rows.get(version.key)
    if (previous !== undefined) this.#obsolete.push(previous.id)
    if (version.json !== undefined) this.#rows.set(version.key, version)
    else {
      this.#rows.delete(version.key)
      this.#deletions.push(version.id)
    }
  }
}

function fenced({ topic, partition }: TopicPartition): ProcessorError {
  return new ProcessorError('FENCED', `another instance wrote to ${topic}-${partition}, so the table must be restored`)
}
