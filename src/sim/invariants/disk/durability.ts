import {
  CLEAN_SHUTDOWN_MARKER,
  CLEANED_OFFSETS,
  HIGH_WATERMARKS,
  RECOVERY_POINTS,
  START_OFFSETS,
} from '../../../broker/log/directory/file-names.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, batchBaseOffset } from '../../../protocol/record-batch.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { firstFileFrom } from '../../facts/listing.ts'
import { noteOn, offsetCheckpointOn, restoredStart } from '../../facts/log-files.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { checkEach, eachReplica, innerCheck, type Outcome } from '../invariant.ts'
import { atOffset } from '../quorum/metadata-batches.ts'
import { SEGMENT_FILES } from './derived-files.ts'

/** The state has the replicas whose truncation must be durable before their next append. */
export const flushedIsDurable = innerCheck<Set<Replica>>('S20 flushed is durable', {
  statement:
    'The segment files of a log are synced as far as it reports them as flushed or loaded, and so is a truncation once the log appends again.',
  source: 'fsync(2); durability contract',
  scope: 'process',
  initial: () => new Set(),
  LogFlushed: (_, { replica, endOffset }) =>
    checkRecords(replica, Math.max(replica.startOffset, replica.flushedEnd), endOffset),
  LogLoaded: (_, { replica, startOffset, endOffset }) => checkRecords(replica, startOffset, endOffset),
  LogTruncated: (truncated, { replica }) => void truncated.add(replica),
  LogBegunAnew: (truncated, { replica }) => void truncated.add(replica),
  BatchAppended: (truncated, { replica }) => (truncated.delete(replica) ? checkTruncation(replica) : undefined),
})

function checkRecords({ name, node }: Replica, fromOffset: number, endOffset: number): Outcome {
  if (fromOffset >= endOffset) return undefined
  const disk = node.disk()
  const all = disk.numbered(name, 'log')
  const segments = all.slice(Math.max(0, firstFileFrom(all, fromOffset + 1) - 1), firstFileFrom(all, endOffset))
  return checkEach(segments, ({ name: file }) => {
    // A sync covers whole batches.
    const position = disk.durableFile(name, file)?.currentBytes
    // A power loss removes a file whose directory entry is not synced, and S1 reports the lost records.
    if (position === undefined) return undefined
    const bytes = disk.read(name, file)!
    if (position + BATCH_HEADER_BYTES > bytes.length || batchBaseOffset(bytes, position) >= endOffset) return true
    const offset = batchBaseOffset(bytes, position)
    const message = `${name} counts as flushed up to ${endOffset}, but ${file} is synced only up to offset ${offset}`
    return { message, offset }
  })
}

/** Otherwise a power loss could mix the truncated records with the new ones. */
function checkTruncation({ name, node, endOffset: offset }: Replica): Outcome {
  const disk = node.disk()
  return checkEach(disk.durableFilesIn(name), ({ name: file, offset: baseOffset, extension }) => {
    const { bytes, currentBytes } = disk.durableFile(name, file)!
    if (extension !== 'log' || bytes === currentBytes) return true
    // Retention and compaction need not have synced their removals yet.
    if (baseOffset < offset && currentBytes === 0) return undefined
    const message = `${name} appends after its truncation to ${offset}, but a power loss would restore the old ${file}`
    return { message, offset }
  })
}

const TOPIC_ID = 'partition.metadata'

/** A missing sync shows here at once. Otherwise it would take a power loss within a few milliseconds to find it. */
export const filesAreDurable = innerCheck('S20 files are durable when they count', {
  statement:
    'A power loss cannot take a file once the broker relies on it: a vote, a metadata snapshot, a cleaned segment, the directory and producer snapshots of a loaded log, and what a clean shutdown leaves.',
  source: 'fsync(2); KAFKA-3968; durability contract',
  scope: 'node',
  VotePersisted: (_, { node }, model) =>
    checkFile(model.node(node), METADATA_PARTITION, 'quorum-state', 'the vote counts as persisted'),
  SnapshotWritten: checkSnapshot,
  SnapshotLoaded: checkSnapshot,
  ProcessReady: eachReplica((_, { node, name, role, startOffset, flushedEnd }) => {
    if (role === 'none' || flushedEnd <= startOffset) return undefined
    return checkFile(node, name, TOPIC_ID, `the broker is ready with flushed records of ${name}`)
  }),
  LogLoaded: (_, { replica: { node, name }, startOffset }) =>
    checkEach(node.disk().numbered(name, 'snapshot', startOffset + 1), (file) =>
      checkFile(node, name, file.name, `${name} is loaded`),
    ),
  SegmentsRetiring(_, { node, partition, baseOffset }, model) {
    const files = SEGMENT_FILES.map((extension) => `${digitsOf(baseOffset)}.${extension}.swap`)
    const claim = `the cleaner gives up old segments of ${partition}`
    return checkEach(files, (file) => checkFile(model.node(node), partition, file, claim))
  },
  SegmentsCleaned: (_, fact) => checkCleaned(fact),
  BrokerStopped: (_, { node }, model) => checkStopped(model.node(node)),
})

/** Says nothing about a file that does not exist. */
function checkFile(node: Node, directory: string, name: string, claim: string): Outcome {
  const disk = node.disk()
  const content = disk.read(directory, name)
  if (content === undefined) return undefined
  const durable = disk.durableFile(directory, name)
  if (durable?.currentBytes === content.length) return true
  const message = `${claim}, but a power loss could take ${durable ? 'the content of ' : ''}${name}`
  return directory === '' ? message : { message, partition: directory }
}

function digitsOf(offset: number): string {
  return String(offset).padStart(20, '0')
}

/** A download of the same snapshot may be replacing the file, so the durable one need not be the current one. */
function checkSnapshot(_: unknown, { node, endOffset, epoch }: Omit<FactOf<'SnapshotWritten'>, 'type'>, model: Model) {
  const disk = model.node(node).disk()
  const name = `${digitsOf(endOffset)}-${String(epoch).padStart(10, '0')}.checkpoint`
  if (disk.read(METADATA_PARTITION, name) === undefined) return undefined
  const isDurable = (disk.durableFile(METADATA_PARTITION, name)?.bytes ?? 0) > 0
  return isDurable || atOffset(endOffset, `the snapshot ${name} counts as complete, but is not durable`)
}

function checkCleaned({ replica: { node, name }, baseOffset, endOffset }: FactOf<'SegmentsCleaned'>): Outcome {
  const claim = `the segments of ${name} from ${baseOffset} to ${endOffset} count as replaced`
  const files = node.disk().durableFilesIn(name)
  const old = files.find(({ offset, extension }) => extension === 'log' && offset > baseOffset && offset < endOffset)
  if (old !== undefined) return `${claim}, but a power loss could restore ${old.name}`
  const base = digitsOf(baseOffset)
  return checkEach(SEGMENT_FILES, (extension) => checkFile(node, name, `${base}.${extension}`, claim))
}

/** `S20 checkpoints are true` checks the segments and their indexes. */
function checkStopped(node: Node): Outcome {
  if (!node.hasCleanMarker) return undefined
  const files: [directory: string, name: string][] = [['', CLEAN_SHUTDOWN_MARKER]]
  for (const { name } of [...node.replicas.values()].filter(({ role }) => role !== 'none'))
    for (const file of [{ name: TOPIC_ID }, ...node.disk().numbered(name, 'snapshot')]) files.push([name, file.name])
  return checkEach(files, ([directory, name]) => checkFile(node, directory, name, 'the broker has stopped cleanly'))
}

const OFFSET_CHECKPOINTS = [START_OFFSETS, RECOVERY_POINTS, CLEANED_OFFSETS, HIGH_WATERMARKS]

export const checkpointsAreTrue = innerCheck('S20 checkpoints are true', {
  statement:
    'Everything that a restart would trust is durable: the segments and indexes below a recovery point, and all files after a clean shutdown. No segment is deleted, and no deletion is acknowledged, before the new log start offset and its copy are checkpointed.',
  source: 'KAFKA-10471; KAFKA-1112; durability contract',
  scope: 'node',
  LogInspected(_, { replica, disk }, model) {
    const recoveryPoint = offsetCheckpointOn(disk, RECOVERY_POINTS).get(replica.name)
    if (replica.log === undefined || recoveryPoint === undefined || replica.isTruncated) return
    if (recoveryPoint <= replica.flushedEnd) return checkSynced(replica, disk, recoveryPoint, model)
    return `the recovery point of ${replica.name} is ${recoveryPoint}, but it is flushed only up to ${replica.flushedEnd}`
  },
  // Without this file, the next start would take a lost segment for a gap that compaction has left.
  BrokerReady: (_, { node }, model) =>
    model.node(node).disk().durableFile('', RECOVERY_POINTS) !== undefined ||
    `the broker is ready without a durable ${RECOVERY_POINTS}`,
  // A restart would apply the entries of a removed log to the new one.
  ReplicaRoleChanged(_, { replica: { name, node, role, endOffset } }, { isExcused }) {
    const removed = node.removed.get(name)
    if (role !== 'none' || endOffset > 0 || !node.isServing || removed === undefined) return
    const stale = OFFSET_CHECKPOINTS.find((file) => (offsetCheckpointOn(node.disk(), file).get(name) ?? 0) > 0)
    if (stale === undefined) return true
    if (isExcused('missing index entries, leftover files', node.wasFullSince(removed.createdUs))) return
    return `${name} is created again, but ${stale} has the offset of the removed log`
  },
  SegmentDeleted(_, { replica, baseOffset: offset }) {
    if (replica.isMetadata) return
    const copy = noteOn(replica.node.disk(), 'start', replica.name) ?? 0
    const checkpointed = Math.min(checkpointOf(replica, START_OFFSETS), copy)
    const message = `segment ${offset} of ${replica.name} was deleted, but the checkpoint has the log start offset ${checkpointed}`
    return checkpointed > offset || { message, offset }
  },
  LogTruncated: (_, { replica, endOffset }) => checkUntrusted(replica, endOffset),
  LogBegunAnew(_, { replica }) {
    if (replica.node.disk().numbered(replica.name, 'log').length < 2) return
    return checkUntrusted(replica, checkpointOf(replica, START_OFFSETS))
  },
  RecordsDeleted(_, { replica, errorCode: code, lowWatermark: offset }) {
    const { name, node, role } = replica
    if (code !== errorCode.NONE || role !== 'leader' || node.replicas.get(name) !== replica) return
    const restored = Math.min(restoredStart(node.disk(), name), restoredStart(node.disk(), name, true))
    const message = `the deletion of ${name} below ${offset} was acknowledged, but a restart would load the log from ${restored}`
    return restored >= offset || { message, offset }
  },
  BatchAppended(_, { replica }) {
    const isFirst = replica.endOffset === replica.flushedEnd && !replica.isMetadata
    if (!isFirst || replica.node.disk().durableFile('', CLEAN_SHUTDOWN_MARKER) === undefined) return
    return `${replica.name} appends, but a power loss would restore the marker of the last clean shutdown`
  },
  BrokerStopped: eachReplica((_, replica, model) => {
    const { name, node, role, startOffset, endOffset } = replica
    if (role === 'none' || !node.hasCleanMarker) return undefined
    const start = checkpointOf(replica, START_OFFSETS)
    const end = checkpointOf(replica, RECOVERY_POINTS)
    if (start === startOffset && end === endOffset) return checkSynced(replica, node.disk(), Infinity, model)
    return `${name} holds [${startOffset}, ${endOffset}), but a clean shutdown has checkpointed [${start}, ${end})`
  }),
})

function checkpointOf({ node, name }: Replica, file: string): number {
  return offsetCheckpointOn(node.disk(), file).get(name) ?? 0
}

/** A restart trusts each segment that is followed by one that begins below the recovery point, and below any gap around that. */
function checkSynced(
  { name: partition, node, startOffset }: Replica,
  disk: DiskView,
  recoveryPoint: number,
  { isExcused }: Model,
): Outcome {
  const segments = disk.numbered(partition, 'log')
  const isTrusted = (at: number): boolean => {
    const next = segments[at + 1]?.offset ?? Number.MAX_SAFE_INTEGER
    if (next >= recoveryPoint || next <= startOffset) return false
    if (recoveryPoint < Infinity && next >= (noteOn(disk, 'flushed', partition) ?? Infinity)) return false
    // A power loss removes a segment whose directory entry is not synced, and S1 reports the lost records.
    return disk.durableFile(partition, segments[at]!.name) !== undefined
  }
  if (!segments.some((_, at) => isTrusted(at))) return undefined
  for (const { name, offset, extension } of disk.unsyncedIn(partition)) {
    const at = firstFileFrom(segments, offset)
    if (segments[at]?.offset !== offset || !SEGMENT_FILES.includes(extension) || !isTrusted(at)) continue
    // A segment that the cleaner has just renamed is durable under its temporary name.
    if (disk.durableFile(partition, `${name}.swap`) !== undefined) continue
    // A lookup that meets a flipped entry drops it without a sync. Every lookup confirms its entry, whatever a power loss leaves.
    const wasHit = extension === 'index' && node.rot.hasHitIndex(partition, offset, 'index')
    if (isExcused('files with a flipped bit', wasHit)) continue
    return `a restart would trust ${name} of ${partition} without recovery, but it is not synced`
  }
  return true
}

/** A power loss may undo a removal in part, and the next start accepts gaps below the recovery point. */
function checkUntrusted({ name, node, isMetadata }: Replica, offset: number): Outcome {
  if (isMetadata) return undefined
  const recoveryPoint = offsetCheckpointOn(node.disk(), RECOVERY_POINTS).get(name) ?? 0
  const message = `the records of ${name} from ${offset} on are removed, but its recovery point is still ${recoveryPoint}`
  return recoveryPoint <= offset || { message, offset }
}
