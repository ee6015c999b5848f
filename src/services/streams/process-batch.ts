/** Consume, transform, produce: one batch of records from one partition. */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { ProducerRecord } from '../../client/record-to-send.ts'
import { messageOf } from '../../world/message-of.ts'
import type { Process, StateTable } from './process.ts'
import { ProcessorError } from './processor-error.ts'
import type { StreamRules } from './rules.ts'
import type { TableStore } from './table-store.ts'

/** The header `topic:partition:offset:index` of each output record: its input record, and which of that record's outputs it is. */
const SOURCE_HEADER = 'samsa.source'

/** Returns whether it wrote a checkpoint: it does not if the table already includes the batch. @throws {ProcessorError} */
export async function processBatch(
  rules: StreamRules,
  changelog: TableStore,
  process: Process,
  batch: readonly ConsumedRecord[],
): Promise<boolean> {
  const endOffset = (batch.at(-1)?.offset ?? -1) + 1
  if (endOffset <= changelog.inputOffset) return false
  const changes = new Map<string, string | undefined>()
  const table = bufferedTable(changelog, changes)
  const output = batch
    .filter(({ offset }) => !rules.isProcessed(offset, changelog.inputOffset))
    .flatMap((record) => processRecord(process, record, table))
  await changelog.write({ output, changes, inputOffset: endOffset })
  return true
}

function processRecord(process: Process, record: ConsumedRecord, table: StateTable): ProducerRecord[] {
  const { topic, partition, offset, timestampMs } = record
  const output: ProducerRecord[] = []
  const emit = (emitted: ProducerRecord): void => {
    if (typeof emitted?.topic !== 'string') throw new TypeError('emit takes a record such as { topic, key, value }')
    const headers = (emitted.headers ?? []).filter(({ key }) => key !== SOURCE_HEADER)
    headers.push({ key: SOURCE_HEADER, value: `${topic}:${partition}:${offset}:${output.length}` })
    output.push({ timestampMs, ...emitted, headers })
  }
  try {
    const result: unknown = process(record, { table, emit })
    if (result instanceof Promise) throw new TypeError('it returned a promise, but must be synchronous')
    return output
  } catch (cause) {
    const reason = messageOf(cause)
    const message = `process failed at offset ${offset} of ${topic}-${partition}: ${reason}. The next start processes this record again.`
    throw new ProcessorError('PROCESS_FAILED', message, { cause })
  }
}

/** A table that reads through to the changelog and collects its writes in `changes`. */
function bufferedTable({ rows }: TableStore, changes: Map<string, string | undefined>): StateTable {
  const jsonOf = (key: string) => (changes.has(key) ? changes.get(key) : rows.get(key)?.json)
  return {
    get(key) {
      const json = jsonOf(key)
      return json === undefined ? undefined : JSON.parse(json)
    },
    set(key, value) {
      if (typeof key !== 'string') throw new TypeError(`a table key must be a string, not ${typeof key}`)
      const json = JSON.stringify(value, rejectLossyJson)
      if (json === undefined) throw new TypeError(`a table stores JSON, which cannot hold ${typeof value}`)
      changes.set(key, json)
    },
    delete(key) {
      changes.set(key, undefined)
    },
    keys: () => [...new Set([...rows.keys(), ...changes.keys()])].filter((key) => jsonOf(key) !== undefined).sort(),
  }
}

/** JSON would silently turn these into `null` and `{}`. */
function rejectLossyJson(_key: string, value: unknown): unknown {
  const isLossy = typeof value === 'number' ? !Number.isFinite(value) : value instanceof Map || value instanceof Set
  if (isLossy) throw new TypeError(`a table stores JSON, which cannot hold ${value}`)
  return value
}
