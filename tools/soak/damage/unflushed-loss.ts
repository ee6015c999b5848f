/**
 * The one damage after which intact replicas may lose acknowledged records: it leaves the files that a power loss would have left, and
 * Kafka's guarantee does not cover that power loss. Either the node was the only in-sync replica under `min.insync.replicas=1`, or another
 * node was killed or damaged too. Kafka may then elect it, and the others truncate their logs to its end.
 * Source: "With several replicas" in docs/reference/durability.md; KIP-966.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeMetadataRecord } from '../../../src/protocol/metadata-records/table.ts'
import { isCompressed, LENGTH_END, splitBatches, storedRecords } from './batches.ts'
import type { Damage, DamageKind } from './damages.ts'
import { METADATA_TOPIC } from './ledger.ts'
import { ALL_TOPICS, TOPICS } from './workload.ts'

export interface UnflushedLoss {
  readonly topic: string
  /** The first unflushed offset that the damage has removed. */
  readonly fromOffset: number
}

/** A power loss changes no single bit or byte. */
const LIKE_POWER_LOSS: readonly DamageKind[] = ['sector', 'cut', 'emptied', 'deleted']

/**
 * `directory` has the node's files before the damage. `hasAnotherFailed` says whether another node is killed or damaged. Returns undefined
 * for any other damage.
 */
export function unflushedLossOf(
  directory: string,
  damage: Damage,
  hasAnotherFailed: boolean,
): UnflushedLoss | undefined {
  const [, topic = '', segment] = /^(.*)-0\/(\d+\.log)$/.exec(damage.path) ?? []
  if (!ALL_TOPICS.includes(topic) || readdirSync(directory).includes('.kafka_cleanshutdown')) return undefined
  const segments = readdirSync(join(directory, `${topic}-0`)).filter((name) => name.endsWith('.log'))
  if (segment !== segments.sort().at(-1)) return undefined
  const before = readFileSync(join(directory, damage.path))
  const tornOffset = firstTornOffset(before, damage) ?? Infinity
  const recoveryPoint = recoveryPointOf(directory, topic)
  // A file that has lost its end below the recovery point has lost its unflushed batches too.
  if (tornOffset < recoveryPoint && damage.bytes?.length === before.length) return undefined
  const fromOffset = Math.max(tornOffset, recoveryPoint)
  if (splitBatches(before).every((batch) => batch.readBigInt64BE(0) < fromOffset)) return undefined
  const wasAlone =
    TOPICS[topic]?.['min.insync.replicas'] === '1' && lastIsrOf(directory, topic).join() === String(damage.node)
  return wasAlone || hasAnotherFailed ? { topic, fromOffset } : undefined
}

/** The offset of the first batch that has changed, if it looks like a torn write. */
function firstTornOffset(before: Buffer, { kind, bytes: after = Buffer.alloc(0) }: Damage): number | undefined {
  const kept = splitBatches(after)
  const changed = splitBatches(before).find((batch, at) => kept[at]?.equals(batch) !== true)
  if (changed === undefined) return undefined
  const at = changed.byteOffset - before.byteOffset
  // Only the length says where compressed records end.
  const endsInIt =
    kind === 'bytes' && isCompressed(changed) && at + LENGTH_END + after.readInt32BE(at + 8) > after.length
  return endsInIt || LIKE_POWER_LOSS.includes(kind) ? Number(changed.readBigInt64BE(0)) : undefined
}

function recoveryPointOf(directory: string, topic: string): number {
  const lines = readFileSync(join(directory, 'recovery-point-offset-checkpoint'), 'latin1').split('\n')
  return Number(lines.find((line) => line.startsWith(`${topic} 0 `))?.split(' ')[2] ?? 0)
}

/** Empty if the segments of the node's metadata log have no change of it. */
function lastIsrOf(directory: string, topic: string): readonly number[] {
  const topicId = /topic_id: (\S+)/.exec(
    readFileSync(join(directory, `${topic}-0`, 'partition.metadata'), 'latin1'),
  )?.[1]
  let isr: readonly number[] = []
  for (const { key, value } of storedRecords(join(directory, `${METADATA_TOPIC}-0`)).values()) {
    // Only control records have a key.
    if (key !== null || value === null) continue
    const record = decodeMetadataRecord(Buffer.from(value, 'latin1'))
    if (record.type === 'PartitionChangeRecord' && record.topicId === topicId) isr = record.isr ?? isr
  }
  return isr
}
