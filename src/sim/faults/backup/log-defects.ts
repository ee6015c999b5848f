/**
 * What can be wrong with the directory of a partition that was closed cleanly. Operators delete indexes and checkpoints, Apache Kafka
 * preallocates its indexes, and crashes tear segments and interrupt the cleaner. A defect does nothing if the log lacks its file.
 */

import { CLEAN_SHUTDOWN_MARKER, CLEANED_OFFSETS, RECOVERY_POINTS } from '../../../broker/log/directory/file-names.ts'
import { GAPS_MARKER } from '../../../broker/log/files.ts'
import { hasZeroSector } from '../../../broker/log/segments/wrong-byte.ts'
import { joined } from '../../../protocol/bytes.ts'
import {
  BATCH_FIELD,
  batchBaseOffset,
  batchCompression,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../../protocol/record-batch.ts'
import { assignOffsets } from '../../../protocol/record-batch-patch.ts'
import { encodeUtf8 } from '../../../protocol/utf8.ts'
import type { LogBackup } from './log-backup.ts'
import { batchesOf, CHECKED_FROM } from './metadata-batches.ts'

export interface LogDefect {
  /** What is wrong, as a clause: `without its indexes`. */
  readonly summary: string
  /** The damage could be taken for the work of the cleaner, so the log must not be a compacted one. */
  readonly excludesCompaction?: true
  /** No power loss explains the defect, so a load must not truncate the log. */
  readonly isKept?: true
  /** Only the notes beside the recovery points show the defect, so those must stay as the broker wrote them. */
  readonly needsNotes?: true
  /** Changes the backup. `at` selects among equal choices. Returns the offset from which records are lost, if any are. */
  apply(backup: LogBackup, at: number): number | undefined
}

type Change = (bytes: Uint8Array, at: number) => Uint8Array

const torn: Change = (bytes, at) => bytes.subarray(0, -1 - (at % 7))
const padded: Change = (bytes) => joined([bytes, new Uint8Array(408)])
const repeated: Change = (bytes) => joined([bytes, bytes])

/** Adds to the big-endian number that ends `distance` bytes before the end of the file. */
function raised(distance: number, amount: number): Change {
  return (bytes) => {
    const view = new DataView(bytes.buffer)
    const at = bytes.length - distance - 4
    view.setInt32(at, view.getInt32(at) + amount)
    return bytes
  }
}

function flipped(bytes: Uint8Array, at: number, from = 0): Uint8Array {
  bytes[from + (at % (bytes.length - from))]! ^= 1 << (at % 8)
  return bytes
}

const FAR = 1_000_000
const MALFORMED = ['', '1\n0\n', '0\n1\n', '0\n1\n0\n', '0\n1\nx 0\n', '0\n1\n0 -1\n', '0\n1\n0 \n', '0\n\0']

export const logDefects = {
  none: harmless('without a defect', () => undefined),
  'no-indexes': harmless('without its indexes', (backup) => backup.remove(backup.paths('index'))),
  'segment-without-indexes': harmless('with a segment that has no indexes', (backup, at) => {
    const base = backup.pick('.log', at)?.slice(0, -3)
    backup.remove(['index', 'timeindex', 'txnindex'].map((extension) => base + extension))
  }),
  'no-time-index': harmless('that lacks a time index', (backup, at) => backup.remove([backup.pick('.timeindex', at)])),
  'invalid-index': inFile('.index', [torn, padded, repeated, raised(0, 1), raised(0, FAR), raised(4, 1)]),
  'invalid-time-index': inFile('.timeindex', [torn, padded, repeated, raised(0, FAR)]),
  'invalid-transaction-index': inFile('.txnindex', [
    torn,
    padded,
    repeated,
    raised(0, FAR),
    raised(8, FAR),
    raised(16, FAR),
  ]),
  'interrupted-rebuild': harmless('whose indexes were being rebuilt', (backup) => {
    backup.edit(`${backup.name}/rebuilding-indexes`, (bytes) => bytes)
    for (const path of backup.paths('index')) backup.edit(path, () => new Uint8Array(0))
  }),
  'no-snapshots': harmless('without producer snapshots', (backup) => backup.remove(backup.paths('.snapshot'))),
  'invalid-snapshot': harmless('whose last producer snapshot is invalid', (backup, at) =>
    backup.edit(backup.paths('.snapshot').at(-1), (bytes) => [torn, padded, flipped][at % 3]!(bytes, at)),
  ),
  'no-epochs': harmless('without its leader epochs', (backup) => backup.remove(backup.paths('epoch-checkpoint'))),
  'invalid-epochs': harmless('with invalid leader epochs', (backup, at) => {
    const texts = [...MALFORMED, '0\n2\n9999 0\n9999 1\n', '0\n2\n9998 1\n9999 0\n']
    backup.edit(backup.paths('epoch-checkpoint')[0], () => encodeUtf8(texts[at % texts.length]!))
  }),
  'invalid-recovery-points': harmless('with invalid recovery points', (backup, at) =>
    backup.edit(RECOVERY_POINTS, () => encodeUtf8(MALFORMED[at % MALFORMED.length]!)),
  ),
  'foreign-checkpoints': harmless('whose checkpoints list a partition that is gone', (backup) =>
    backup.edit(CLEANED_OFFSETS, () => encodeUtf8('0\n1\ngone 0 7\n')),
  ),
  leftovers: harmless('with files that a crash has left', (backup) => {
    const [first] = backup.paths('.log')
    for (const path of [`${first}.cleaned`, `${first}.deleted`, `${backup.name}/x.tmp`, backup.pathOf(FAR, 'index')])
      backup.edit(path, () => new Uint8Array(8))
  }),
  'interrupted-swap': harmless('whose cleaner was interrupted', interruptSwap),
  'torn-segment': inBatch('that ends within a batch', (batch, at) => batch.subarray(0, 1 + (at % (batch.length - 1))), {
    endsFile: true,
  }),
  'corrupt-batch': inBatch('with a corrupt batch', (batch, at) => flipped(batch, at, CHECKED_FROM)),
  'rotten-batch': {
    summary: 'with a flipped bit in the last batch of a flushed segment',
    apply: flipFlushed,
    isKept: true,
  },
  'rotten-end': {
    summary: 'with several wrong bytes in the last batch of an unflushed segment',
    apply: changeUnflushed,
    isKept: true,
  },
  'zeroed-batch': inBatch('with zeros in place of a batch', (batch) => batch.fill(0)),
  'earlier-offset': inBatch(
    'with a batch that repeats offsets',
    (batch, _at, previousEnd) => {
      assignOffsets(batch, 0, previousEnd - 1, batchLeaderEpoch(batch, 0))
      return batch
    },
    { overlapsPrevious: true },
  ),
  'later-offset': {
    ...inBatch('with a batch that skips offsets', (batch, _at, previousEnd) => {
      assignOffsets(batch, 0, previousEnd + 1, batchLeaderEpoch(batch, 0))
      return batch
    }),
    excludesCompaction: true,
  },
  'garbage-tail': { summary: 'with bytes after its last batch', apply: appendGarbage },
  'missing-segment': { summary: 'that lacks a segment', apply: removeSegment },
  'lost-segment': { summary: 'that lacks a flushed segment', apply: removeFlushed, isKept: true, needsNotes: true },
} satisfies Readonly<Record<string, LogDefect>>

export type LogDefectName = keyof typeof logDefects

/** A defect after which the log must have all of its records. */
function harmless(summary: string, apply: (backup: LogBackup, at: number) => void): LogDefect {
  return { summary, apply: (backup, at) => void apply(backup, at) }
}

function inFile(ending: string, changes: readonly Change[]): LogDefect {
  return harmless(`with an invalid ${ending} file`, (backup, at) =>
    backup.edit(backup.pick(ending, at >> 3), (bytes) => changes[at % changes.length]!(bytes, at)),
  )
}

/**
 * Damages one batch above the recovery point. With `endsFile`, the later batches of its segment are gone too. With `overlapsPrevious`,
 * the batch before it is lost too if that one follows a gap, because a broker cannot tell which of the two has the wrong offset.
 */
function inBatch(
  summary: string,
  change: (batch: Uint8Array, at: number, previousEnd: number) => Uint8Array,
  { endsFile = false, overlapsPrevious = false } = {},
): LogDefect {
  return {
    summary,
    apply(backup, at) {
      const path = backup.pick('.log', at)
      if (path === undefined) return undefined
      const batches = batchesOf(backup.files.get(path)!)
      const index = (at >> 3) % batches.length
      const endBefore = (one: number) => (one === 0 ? backup.offsetOf(path) : batchLastOffset(batches[one - 1]!, 0) + 1)
      const previousEnd = endBefore(index)
      const isPreviousAfterGap = index > 0 && batchBaseOffset(batches[index - 1]!, 0) > endBefore(index - 1)
      const later = endsFile ? [] : batches.slice(index + 1)
      const damaged = change(batches[index]!.slice(), at, previousEnd)
      backup.files.set(path, joined([...batches.slice(0, index), damaged, ...later]))
      backup.remove([CLEANED_OFFSETS, ...backup.paths(GAPS_MARKER)])
      backup.markCrashed(at % 2 === 0 ? 0 : backup.offsetOf(path))
      return overlapsPrevious && isPreviousAfterGap ? endBefore(index - 1) : previousEnd
    },
  }
}

/** Every load reads that batch, whether or not it trusts the segment. */
function flipFlushed(backup: LogBackup, at: number): number | undefined {
  const path = backup.pick('.log', at)
  if (path === undefined) return undefined
  const batches = batchesOf(backup.files.get(path)!)
  const last = batches.at(-1)!
  const endOffset = batchLastOffset(backup.batches.at(-1)!, 0) + 1
  backup.files.set(path, joined([...batches.slice(0, -1), flipped(last.slice(), at, CHECKED_FROM)]))
  if (!backup.isClean) backup.markCrashed(endOffset)
  return endOf(backup, path, batches.slice(0, -1))
}

/** Only the batch itself shows where it ends. The wrong bytes are in its checksum and in a field that says where that is. */
function changeUnflushed(backup: LogBackup, at: number): number | undefined {
  const path = backup.pick('.log', at)
  if (path === undefined) return undefined
  const batches = batchesOf(backup.files.get(path)!)
  const last = batches.at(-1)!.slice()
  const { batchLength, lastOffsetDelta, recordCount, crc } = BATCH_FIELD
  // A longer length of compressed records looks like a file that is cut short, and zeros look like a lost sector.
  const fields = [
    lastOffsetDelta,
    recordCount,
    ...(batchCompression(last, 0) === 'none' ? [batchLength, batchLength] : []),
  ]
  const position = backup.files.get(path)!.length - last.length
  if (hasZeroSector(last, position) || last.subarray(-16).every((byte) => byte === 0)) return undefined
  for (const index of [fields[(at >> 3) % fields.length]! + ((at >> 5) % 4), crc, crc + 3])
    last[index]! ^= 1 + ((at >> 7) % 255)
  backup.files.set(path, joined([...batches.slice(0, -1), last]))
  backup.remove([CLEANED_OFFSETS])
  backup.markCrashed(0)
  return endOf(backup, path, batches.slice(0, -1))
}

/** No record is lost, but the broker cannot know that, so it must warn as if one was. */
function appendGarbage(backup: LogBackup, at: number): number {
  const path = backup.paths('.log').at(-1)!
  const batches = batchesOf(backup.files.get(path)!)
  backup.edit(path, (bytes) => joined([bytes, new Uint8Array(1 + (at % 100)).fill(0x55)]))
  return endOf(backup, path, batches)
}

/** The offset that follows these first batches of a segment. */
function endOf(backup: LogBackup, path: string, batches: readonly Uint8Array[]): number {
  const last = batches.at(-1)
  return last === undefined ? backup.offsetOf(path) : batchLastOffset(last, 0) + 1
}

/** Removes a segment between two others. */
function removeSegment(backup: LogBackup, at: number): number | undefined {
  const inner = backup
    .paths('.log')
    .filter((path) => backup.files.get(path)!.length > 0)
    .slice(1, -1)
  const path = inner[at % Math.max(inner.length, 1)]
  if (path === undefined) return undefined
  backup.remove([path, CLEANED_OFFSETS])
  backup.markCrashed(0)
  return backup.offsetOf(path)
}

/** Removes any segment but the first, after a crash that came when all were flushed. */
function removeFlushed(backup: LogBackup, at: number): number | undefined {
  const later = backup
    .paths('.log')
    .slice(1)
    .filter((path) => backup.files.get(path)!.length > 0)
  const path = later[at % Math.max(later.length, 1)]
  if (path === undefined) return undefined
  backup.remove([path, CLEAN_SHUTDOWN_MARKER])
  return backup.offsetOf(path)
}

/** The cleaner has merged the first two segments, and has crashed at one of the steps by which the new one replaces them. */
function interruptSwap(backup: LogBackup, at: number): void {
  const [first, second, third] = backup.paths('.log')
  if (first === undefined || second === undefined || third === undefined) return
  const merged = joined([backup.files.get(first)!, backup.files.get(second)!])
  const step = (['unsynced', 'unnamed-index', 'named', 'first-set-aside', 'both-set-aside'] as const)[at % 5]
  backup.markCrashed(backup.offsetOf(third))
  // A swap that must be undone lacks a batch, so that completing it would show.
  const isUnfinished = step === 'unsynced' || step === 'unnamed-index'
  const lastBytes = batchesOf(merged).at(-1)?.length ?? 0
  backup.files.set(`${first}.swap`, isUnfinished ? merged.subarray(0, step === 'unsynced' ? -1 : -lastBytes) : merged)
  if (step === 'unnamed-index') backup.edit(`${first.slice(0, -3)}index.cleaned`, (bytes) => bytes)
  const setAside = step === 'both-set-aside' ? [first, second] : step === 'first-set-aside' ? [first] : []
  for (const path of backup.paths('').filter((each) => !/\.(swap|snapshot)$/.test(each))) {
    if (!setAside.some((segment) => path.startsWith(segment.slice(0, -3)))) continue
    backup.files.set(`${path}.deleted`, backup.files.get(path)!)
    backup.files.delete(path)
  }
}
