/**
 * Reads the metadata.version of a data directory without changing anything: from the newest snapshot, and then from the
 * records after it. Uncommitted records are included, so the level may not be committed yet.
 */

import { closeSync, existsSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { METADATA_VERSION } from '../../broker/metadata/features.ts'
import { BOOTSTRAP_FILE } from '../../broker/quorum/snapshots/bootstrap-checkpoint.ts'
import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { decodeMetadataRecord } from '../../protocol/metadata-records/table.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import { batchBytes, isControlBatch, LOG_OVERHEAD } from '../../protocol/record-batch.ts'
import { decodeRecords } from '../../protocol/records.ts'

/** A metadata batch is at most 8 MiB, so a much larger length means corruption. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024
const CHUNK_BYTES = 1024 * 1024
/** The record type of a FeatureLevelRecord. It follows the frame version. */
const FEATURE_LEVEL_RECORD = 12

/** Returns undefined if no level is found. @throws errors of the file system. */
export function metadataVersionOf(directory: string): number | undefined {
  const log = join(directory, METADATA_PARTITION)
  const names = existsSync(log) ? readdirSync(log).sort() : []
  const snapshot = names.filter((name) => name.endsWith('.checkpoint')).at(-1)
  const first = snapshot === undefined ? join(directory, BOOTSTRAP_FILE) : join(log, snapshot)
  const segments = names.filter((name) => name.endsWith('.log')).map((name) => join(log, name))
  let level: number | undefined
  for (const path of [first, ...segments]) {
    if (existsSync(path)) level = lastLevelIn(path) ?? level
  }
  return level
}

/** The last level that is set in a file. Reading stops at the first incomplete batch. */
function lastLevelIn(path: string): number | undefined {
  const fd = openSync(path, 'r')
  try {
    let level: number | undefined
    let position = 0
    let chunk = Buffer.alloc(CHUNK_BYTES)
    for (;;) {
      const count = readSync(fd, chunk, 0, chunk.length, position)
      let at = 0
      let bytes = 0
      while (count - at >= LOG_OVERHEAD) {
        bytes = batchBytes(chunk, at)
        if (bytes <= LOG_OVERHEAD || bytes > BATCH_BYTES_MAX) return level
        if (bytes > count - at) break
        level = levelIn(chunk, at) ?? level
        at += bytes
      }
      if (at === 0 && (count < chunk.length || bytes <= chunk.length)) return level
      // The next batch is larger than the chunk, so grow the chunk to read all of it.
      if (at === 0) chunk = Buffer.alloc(bytes)
      position += at
    }
  } finally {
    closeSync(fd)
  }
}

function levelIn(bytes: Uint8Array, at: number): number | undefined {
  if (isControlBatch(bytes, at)) return undefined
  let level: number | undefined
  try {
    for (const { value } of decodeRecords(bytes, at)) {
      if (value === null || value[1] !== FEATURE_LEVEL_RECORD) continue
      const record = decodeMetadataRecord(value)
      if (record.type === 'FeatureLevelRecord' && record.name === METADATA_VERSION) level = record.featureLevel
    }
  } catch (error) {
    // Corruption is left for the broker to report.
    if (!(error instanceof ProtocolError)) throw error
  }
  return level
}
