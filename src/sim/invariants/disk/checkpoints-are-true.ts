import {
  CLEAN_SHUTDOWN_MARKER,
  CLEANED_OFFSETS,
  HIGH_WATERMARKS,
  RECOVERY_POINTS,
  START_OFFSETS,
} from '../../../broker/log/directory/file-names.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { firstFileFrom } from '../../facts/listing.ts'
import { offsetCheckpointOn } from '../../facts/log-files.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'

const OFFSET_CHECKPOINTS = [START_OFFSETS, RECOVERY_POINTS, CLEANED_OFFSETS, HIGH_WATERMARKS]
const SEGMENT_FILES = ['log', 'index', 'timeindex', 'txnindex']

export const checkpointsAreTrue = innerCheck('S20 checkpoints are true', {
  statement:
    'Everything that a restart would trust is durable: the segments and indexes below a recovery point, and all files after a clean shutdown. No segment is deleted, and no deletion is acknowledged, before the new log start offset is checkpointed.',
  source: 'KAFKA-10471; KAFKA-1112; durability contract',
  scope: 'node',
  on: {
    LogInspected(_, { replica, disk }) {
      const recoveryPoint = offsetCheckpointOn(disk, RECOVERY_POINTS).get(replica.name)
      if (replica.log === undefined || recoveryPoint === undefined || replica.isTruncated) return
      if (recoveryPoint <= replica.flushedEnd) return checkSynced(replica, disk, recoveryPoint)
      return `the recovery point of ${replica.name} is ${recoveryPoint}, but it is flushed only up to ${replica.flushedEnd}`
    },
    // Without this file, the next start would take a lost segment for a gap that compaction has left.
    BrokerReady: (_, { node }, model) =>
      model.node(node).disk().durableFile('', RECOVERY_POINTS) !== undefined ||
      `the broker is ready without a durable ${RECOVERY_POINTS}`,
    // A restart would apply the entries of a removed log to the new one.
    ReplicaRoleChanged(_, { replica: { name, node, role, endOffset } }) {
      if (role !== 'none' || endOffset > 0 || !node.isServing || !node.removed.has(name) || node.hadFullDisk) return
      const stale = OFFSET_CHECKPOINTS.find((file) => (offsetCheckpointOn(node.disk(), file).get(name) ?? 0) > 0)
      return stale === undefined || `${name} is created again, but ${stale} has the offset of the removed log`
    },
    SegmentDeleted(_, { replica, baseOffset: offset }) {
      if (replica.isMetadata) return
      const checkpointed = offsetCheckpointOn(replica.node.disk(), START_OFFSETS).get(replica.name) ?? 0
      const message = `segment ${offset} of ${replica.name} was deleted, but the checkpoint has the log start offset ${checkpointed}`
      return checkpointed > offset || { message, offset }
    },
    LogTruncated: (_, { replica, endOffset }) => checkUntrusted(replica, endOffset),
    LogBegunAnew(_, { replica }) {
      const disk = replica.node.disk()
      if (disk.numbered(replica.name, 'log').length < 2) return
      return checkUntrusted(replica, offsetCheckpointOn(disk, START_OFFSETS).get(replica.name) ?? 0)
    },
    RecordsDeleted(_, { replica, errorCode: code, lowWatermark: offset }) {
      const { name, node, role } = replica
      if (code !== errorCode.NONE || role !== 'leader' || node.replicas.get(name) !== replica) return
      const disk = node.disk()
      const checkpointed = offsetCheckpointOn(disk, START_OFFSETS).get(name) ?? 0
      // A log that was restarted at an offset has no segment below it.
      const restored = Math.max(checkpointed, disk.numbered(name, 'log')[0]?.offset ?? offset)
      const message = `the deletion of ${name} below ${offset} was acknowledged, but a restart would load the log from ${restored}`
      return restored >= offset || { message, offset }
    },
    BatchAppended(_, { replica }) {
      const isFirst = replica.endOffset === replica.flushedEnd && !replica.isMetadata
      if (!isFirst || replica.node.disk().durableFile('', CLEAN_SHUTDOWN_MARKER) === undefined) return
      return `${replica.name} appends, but a power loss would restore the marker of the last clean shutdown`
    },
    BrokerStopped(_, fact, model) {
      const node = model.node(fact.node)
      const disk = node.disk()
      if (disk.read('', CLEAN_SHUTDOWN_MARKER) === undefined) return
      const [recoveryPoints, startOffsets] = [
        offsetCheckpointOn(disk, RECOVERY_POINTS),
        offsetCheckpointOn(disk, START_OFFSETS),
      ]
      return checkEach(node.replicas.values(), (replica) => {
        const { name: partition, role, startOffset, endOffset } = replica
        if (role === 'none') return undefined
        const [start, end] = [startOffsets.get(partition) ?? 0, recoveryPoints.get(partition) ?? 0]
        if (start === startOffset && end === endOffset) return checkSynced(replica, disk, Infinity)
        return {
          message: `${partition} holds [${startOffset}, ${endOffset}), but a clean shutdown has checkpointed [${start}, ${end})`,
          partition,
        }
      })
    },
  },
})

/** A restart trusts each segment that is followed by one that begins below the recovery point. */
function checkSynced({ name: partition, startOffset }: Replica, disk: DiskView, recoveryPoint: number): Outcome {
  const segments = disk.numbered(partition, 'log')
  const isTrusted = (at: number): boolean => {
    const next = segments[at + 1]?.offset ?? Number.MAX_SAFE_INTEGER
    // A power loss removes a segment whose directory entry is not synced, and S1 reports the lost records.
    return next < recoveryPoint && next > startOffset && disk.durableFile(partition, segments[at]!.name) !== undefined
  }
  if (!segments.some((_, at) => isTrusted(at))) return undefined
  for (const { name, offset, extension } of disk.unsyncedIn(partition)) {
    const at = firstFileFrom(segments, offset)
    if (segments[at]?.offset !== offset || !SEGMENT_FILES.includes(extension) || !isTrusted(at)) continue
    // A segment that the cleaner has just renamed is durable under its temporary name.
    if (disk.durableFile(partition, `${name}.swap`) !== undefined) continue
    return {
      message: `a restart would trust ${name} of ${partition} without recovery, but it is not synced`,
      partition,
    }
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
