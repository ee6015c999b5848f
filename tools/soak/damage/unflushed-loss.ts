/**
 * The one damage after which intact replicas may lose acknowledged records: it leaves the files that a power loss of the only in-sync
 * replica would have left. With `min.insync.replicas=1`, Kafka elects that replica again, and the others truncate their logs to its end.
 * Source: "With several replicas" in docs/reference/durability.md; KIP-966.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeMetadataRecord } from '../../../src/protocol/metadata-records/table.ts'
import { splitBatches, storedRecords } from './batches.ts'
import type { Damage, DamageKind } from './damages.ts'
import { METADATA_TOPIC } from './ledger.ts'
import { TOPICS } from './workload.ts'

export interface UnflushedLoss {
  readonly topic: string
  /** The first offset that the damage has removed. */
  readonly fromOffset: number
}

/** A power loss changes no single bit or byte. */
const LIKE_POWER_LOSS: readonly DamageKind[] = ['sector', 'cut', 'emptied', 'deleted']

/** `directory` has the node's files before the damage. Returns undefined for any other damage. */
export function unflushedLossOf(directory: string, node: number, damage: Damage): UnflushedLoss | undefined {
  const [, topic = '', segment] = /^(.*)-0\/(\d+\.log)$/.exec(damage.path) ?? []
  if (TOPICS[topic]?.['min.insync.replicas'] !== '1' || !LIKE_POWER_LOSS.includes(damage.kind)) return undefined
  if (readdirSync(directory).includes('.kafka_cleanshutdown')) return undefined
  const segments = readdirSync(join(directory, `${topic}-0`)).filter((name) => name.endsWith('.log'))
  if (segment !== segments.sort().at(-1)) return undefined
  const fromOffset = firstChangedOffset(readFileSync(join(directory, damage.path)), damage.bytes)
  if (fromOffset === undefined || fromOffset < recoveryPointOf(directory, topic)) return undefined
  return lastIsrOf(directory, topic).join() === String(node) ? { topic, fromOffset } : undefined
}

function firstChangedOffset(before: Buffer, after: Buffer = Buffer.alloc(0)): number | undefined {
  const kept = splitBatches(after)
  const changed = splitBatches(before).find((batch, at) => kept[at]?.equals(batch) !== true)
  return changed && Number(changed.readBigInt64BE(0))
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
