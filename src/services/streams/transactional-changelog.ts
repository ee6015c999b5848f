/**
 * A table and its input offset in one partition of a compacted topic, written in the same transaction as the output.
 *
 *     key              value
 *     ["fence"]        []
 *     ["value", key]   the row's JSON, or a tombstone
 *     ["position"]     [inputOffset, checksum]
 *
 * The transactional id belongs to the partition, not to the instance. A new owner's InitProducerId therefore fences every
 * earlier owner and ends its open transaction at once, without waiting for a timeout. The group's offset is not part of the
 * transaction: it may be behind the checkpoint, and the next owner then skips the difference.
 *
 * Source: KIP-129.
 */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { ProducerRecord } from '../../client/record-to-send.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { TransactionalProducer } from '../../client/transactions/transactional-producer.ts'
import { decodeUtf8OrEmpty } from '../../protocol/utf8.ts'
import type { TaskServices } from './changelog.ts'
import { fenceRecord, foreignRecord, isCount, parseList } from './changelog-records.ts'
import { succeeded } from './processor-error.ts'
import { sendAll } from './send-all.ts'
import { checksumMismatch, type ProcessedBatch, readChangelog, type TableStore } from './table-store.ts'

export const CHECKPOINT_KEY = '["position"]'

export class TransactionalChangelog implements TableStore {
  readonly #producer: TransactionalProducer
  readonly #services: Pick<TaskServices, 'rules' | 'sizes'>
  readonly #place: TopicPartition
  readonly #rows = new Map<string, { readonly json: string }>()
  #inputOffset = 0
  /** The sum of the hashes of all rows, modulo 2^32. */
  #checksum = 0

  private constructor(
    producer: TransactionalProducer,
    services: Pick<TaskServices, 'rules' | 'sizes'>,
    place: TopicPartition,
  ) {
    this.#producer = producer
    this.#services = services
    this.#place = place
  }

  /** Takes over the partition and loads its committed records. @throws {ProcessorError} */
  static async restore(
    { client, rules, sizes }: Omit<TaskServices, 'producer'>,
    place: TopicPartition,
    transactionTimeoutMs: number,
  ): Promise<TransactionalChangelog> {
    const transactionalId = `${place.topic}-${place.partition}`
    const changelog = new TransactionalChangelog(
      client.transactionalProducer({ transactionalId, transactionTimeoutMs }),
      { rules, sizes },
      place,
    )
    // The fence's offset is above all records of earlier owners. A deposed leader could report a lower end offset.
    const [endOffset] = await changelog.#commit([{ ...place, ...fenceRecord }])
    await readChangelog({ client, sizes }, place, (endOffset ?? 0) + 1, (record) => changelog.#load(record))
    // A later owner may have replaced records while we read. A second transaction proves that there is no later owner.
    await changelog.#commit([{ ...place, ...fenceRecord }])
    const checksum = [...changelog.#rows].reduce((sum, [key, { json }]) => (sum + hashOf(key, json)) >>> 0, 0)
    if (checksum !== changelog.#checksum) throw checksumMismatch(place)
    return changelog
  }

  get rows(): ReadonlyMap<string, { readonly json: string }> {
    return this.#rows
  }

  get inputOffset(): number {
    return this.#inputOffset
  }

  async write({ output, changes, inputOffset }: ProcessedBatch): Promise<void> {
    const records = [...output]
    if (!this.#services.rules.commitsAtomically && records.length > 0) await this.#commit(records.splice(0))
    let checksum = this.#checksum
    for (const [key, json] of changes) {
      const previous = this.#rows.get(key)?.json
      if (json === previous) continue
      records.push({ ...this.#place, key: JSON.stringify(['value', key]), value: json ?? null })
      checksum = (checksum - hashOf(key, previous) + hashOf(key, json)) >>> 0
    }
    records.push({ ...this.#place, key: CHECKPOINT_KEY, value: JSON.stringify([inputOffset, checksum]) })
    await this.#commit(records)
    for (const [key, json] of changes) this.#set(key, json)
    this.#inputOffset = inputOffset
    this.#checksum = checksum
  }

  close(): void {
    this.#producer.close()
  }

  /** Writes the records in one transaction, and returns their offsets. */
  async #commit(records: readonly ProducerRecord[]): Promise<(number | undefined)[]> {
    const bytesMax = this.#services.sizes?.processorPendingBytes
    return succeeded(await this.#producer.transaction((transaction) => sendAll(transaction, records, bytesMax))).value
  }

  #load(record: ConsumedRecord): void {
    const id = decodeUtf8OrEmpty(record.key)
    if (id === fenceRecord.key) return
    const text = record.value === null ? undefined : decodeUtf8OrEmpty(record.value)
    const [kind, key] = parseList(id) ?? []
    const isJson = text === undefined || parseList(`[${text}]`)?.length === 1
    if (kind === 'value' && typeof key === 'string' && isJson) return this.#set(key, text)
    const [inputOffset, checksum] = parseList(text ?? '') ?? []
    if (id !== CHECKPOINT_KEY || !isCount(inputOffset) || !isCount(checksum)) throw foreignRecord(record)
    this.#inputOffset = inputOffset
    this.#checksum = checksum
  }

  #set(key: string, json: string | undefined): void {
    if (json === undefined) this.#rows.delete(key)
    else this.#rows.set(key, { json })
  }
}

/** FNV-1a over the UTF-16 code units of a row; 0 if there is no row. */
function hashOf(key: string, json: string | undefined): number {
  if (json === undefined) return 0
  const text = `${key}\0${json}`
  let hash = 0x811c9dc5
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193)
  return hash >>> 0
}
