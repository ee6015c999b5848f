/** What processors guarantee, checked against the application's model and the final input log. */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { partitionName } from '../../../client/topic-partition.ts'
import { decodeUtf8OrEmpty } from '../../../protocol/utf8.ts'
import { CheckFailed } from '../check-failed.ts'
import type { ProgramContext } from '../program.ts'
import { type Application, INPUT, type LoggedEvent, originOf, sourceOf } from './applications.ts'

export const TABLE_IS_FOLD = 'a table equals the fold of its log'
export const OUTPUT_AT_LEAST_ONCE = 'output is produced at least once'
export const OUTPUT_ONCE = 'output is committed exactly once'
export const OUTPUT_IS_NEWEST = 'the last output of a key is its newest'
export const OUTPUT_FOLLOWS = 'output follows from the input'

/** A table as an instance held it after a restore or a checkpoint. */
export interface SeenTable {
  readonly node: string
  readonly partition: number
  readonly offset: number
  readonly table: ReadonlyMap<string, unknown>
}

/** Everything known about one input partition. `input` was read last, so it covers the tables and the output. */
export interface PartitionEvidence {
  readonly partition: number
  readonly tables: readonly SeenTable[]
  readonly output: readonly ConsumedRecord[]
  readonly input: readonly LoggedEvent[]
}

/** Checks that every table, including a zombie's, equals the model's table at its offset. */
export function checkTables(
  { model }: Application,
  { partition, tables, input }: Omit<PartitionEvidence, 'output'>,
): void {
  for (const { node, offset, table } of tables) {
    const expected = model(input.filter((event) => event.offset < offset)).table
    for (const key of new Set([...expected.keys(), ...table.keys()])) {
      const [actual, wanted] = [table, expected].map((rows) => JSON.stringify(rows.get(key)) ?? 'no row')
      if (actual === wanted) continue
      const message = `at offset ${offset} of ${INPUT}-${partition}, ${node} has ${actual} for ${key}, but replaying the log gives ${wanted}`
      throw new CheckFailed(TABLE_IS_FOLD, message, { partition: `${INPUT}-${partition}`, offset })
    }
  }
}

/** Checks that the output has every result of checkpointed input and no other, and that only duplicates share a source header. */
export function checkOutput(context: ProgramContext, { model }: Application, evidence: PartitionEvidence): void {
  const { partition, tables, input, output } = evidence
  const where = { partition: `${INPUT}-${partition}` }
  const values = new Set(output.map(({ value }) => decodeUtf8OrEmpty(value)))
  const checkpointed = Math.max(0, ...tables.map(({ offset }) => offset))
  const missing = model(input.filter(({ offset }) => offset < checkpointed)).output.find((value) => !values.has(value))
  const possible = new Set(model(input).output)
  const extra = [...values].find((value) => !possible.has(value))
  const sources = new Set(output.map(sourceOf))
  const pairs = new Set(output.map((record) => `${sourceOf(record)} ${decodeUtf8OrEmpty(record.value)}`))
  if (extra !== undefined) {
    throw new CheckFailed(
      OUTPUT_FOLLOWS,
      `the output has "${extra}", which does not follow from ${where.partition}`,
      where,
    )
  } else if (missing !== undefined) {
    throw new CheckFailed(
      OUTPUT_AT_LEAST_ONCE,
      `${where.partition} is checkpointed at offset ${checkpointed}, but the output lacks "${missing}"`,
      where,
    )
  } else if (pairs.size !== values.size || pairs.size !== sources.size) {
    throw new CheckFailed(OUTPUT_FOLLOWS, `the source headers do not identify the results of ${where.partition}`, where)
  }
  if (output.length > values.size) context.covered('processor repeated output')
}

/**
 * Checks that no result of checkpointed input is followed by an older one for its key, unless it is repeated after that.
 * `expiries` has the partitions that have forgotten a producer.
 */
export function checkLastOutput(
  { isExcused }: Pick<ProgramContext, 'isExcused'>,
  { partition, tables, output }: Omit<PartitionEvidence, 'input'>,
  expiries: ReadonlySet<string>,
): void {
  const checkpointed = Math.max(0, ...tables.map(({ offset }) => offset))
  const inputOffsetOf = (record: ConsumedRecord) => originOf(sourceOf(record)).offset
  const keyed = output.filter((record) => record.key !== null && inputOffsetOf(record) < checkpointed)
  for (const [key, records] of Map.groupBy(keyed, (record) => decodeUtf8OrEmpty(record.key))) {
    const last = records.at(-1)!
    const newest = Math.max(...records.map(inputOffsetOf))
    if (inputOffsetOf(last) === newest || isExcused('a retry that is stored twice', expiries.has(partitionName(last))))
      continue
    const message = `the last output for ${key}, at offset ${last.offset} of ${partitionName(last)}, is the result ${sourceOf(last)}, but input offset ${newest} has a newer one`
    throw new CheckFailed(OUTPUT_IS_NEWEST, message, { partition: `${INPUT}-${partition}` })
  }
}

/**
 * Checks that the committed output of an exactly-once application has no duplicate, and that each output partition has it in
 * the order of the input. With `checkOutput`, the output then equals the model's.
 */
export function checkOutputOnce(
  partition: number,
  output: readonly Pick<ConsumedRecord, 'topic' | 'partition' | 'offset' | 'headers'>[],
): void {
  const where = { partition: `${INPUT}-${partition}` }
  const offsets = new Map<string, string>()
  const lastInputOffsets = new Map<number, number>()
  for (const record of output) {
    const source = sourceOf(record)
    const at = `offset ${record.offset} of ${record.topic}-${record.partition}`
    const first = offsets.get(source)
    if (first !== undefined) {
      throw new CheckFailed(OUTPUT_ONCE, `the result ${source} is committed at ${first} and again at ${at}`, where)
    }
    const inputOffset = originOf(source).offset
    const last = lastInputOffsets.get(record.partition) ?? 0
    if (inputOffset < last) {
      throw new CheckFailed(
        OUTPUT_ONCE,
        `the result ${source} is committed at ${at}, after a result of input offset ${last}`,
        where,
      )
    }
    offsets.set(source, at)
    lastInputOffsets.set(record.partition, inputOffset)
  }
}
