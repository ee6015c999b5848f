/** Describes what a node does with its process and its logs. */

import { readEndTxnMarker } from '../../protocol/control-records.ts'
import type { Batch } from '../facts/batch.ts'
import type { Replica } from '../model/nodes/node.ts'
import { isStatePartition, producerOf } from '../model/transactions/stored-state.ts'
import type { Line } from './entry.ts'
import { loggedLine } from './logged-line.ts'
import { type Narration, offsetRange, producerClause } from './narration.ts'
import { voterChangeLine } from './voter-lines.ts'

export const logLines: Narration = {
  BrokerStarting: ({ node, clean }, model) => {
    if (clean) return { what: 'starts without recovery, assuming a clean shutdown', kind: 'decision' }
    if (model.node(node).lastEnd === 'none') return { what: 'starts for the first time', kind: 'routine' }
    return { what: 'starts after an unclean shutdown and must recover' }
  },
  BrokerReady: ({ partitions }) => ({ what: `is ready with ${partitions} partitions`, kind: 'routine' }),
  BrokerStopping: () => ({ what: 'stops cleanly' }),
  BrokerStopped: () => ({ what: 'has stopped' }),
  TopicPublished: ({ topic, partitions }) => ({
    what: `publishes topic ${topic} with ${partitions} partitions`,
    kind: 'routine',
  }),
  DiskFilled: () => ({ what: 'has a full disk and rejects records' }),
  DiskHasRoom: () => ({ what: 'has free disk space and accepts records again' }),
  DiskFailed: ({ path, code }) => loggedLine(`stops: ${path} failed with ${code}`),
  ProcessFailed: ({ message }) => loggedLine(message),
  ApplyFailed: ({ to, recordType }) => ({ what: `fails to apply a ${recordType} to its ${to}` }),

  LogLoaded: ({ replica, startOffset, endOffset, recovered, truncatedBytes }) => {
    const cut = truncatedBytes > 0 ? `, ${truncatedBytes} bytes truncated` : ''
    const before = replica.endOffset > endOffset ? `; it had ended at ${replica.endOffset}` : ''
    const what = `${recovered ? 'recovers' : 'loads'} ${replica.name}: [${startOffset}, ${endOffset})${cut}${before}`
    if (endOffset + replica.endOffset + truncatedBytes === 0) return routine(what, replica)
    return decision(what, replica, endOffset, Math.max(endOffset + 1, replica.endOffset))
  },
  LogDamaged: ({ replica, offset }) =>
    decision(`finds ${replica.name} damaged at offset ${offset}`, replica, offset, offset + 1),
  LogMissing: ({ replica }) => decision(`finds no log of ${replica.name} on its disk`, replica, 0, replica.endOffset),
  BatchAppended: (fact, model) => {
    const change = voterChangeLine(fact, model)
    if (change !== undefined) return change
    const { replica, batch } = fact
    const { baseOffset, lastOffset, leaderEpoch, producerId, isControl, isTransactional } = batch.header
    const epoch = replica.node.isInCluster ? ` in epoch ${leaderEpoch}` : ''
    const transactionalId = isTransactional ? model.transactions.ownerOf(producerId) : undefined
    // The state that a coordinator appends has its own line.
    const isRoutine = replica.role !== 'leader' || isStatePartition(replica.name)
    return {
      what: `appends ${offsetRange(baseOffset, lastOffset + 1)} of ${replica.name}${epoch}${contentOf(batch)}`,
      partition: replica.name,
      offsets: [baseOffset, lastOffset + 1],
      ...(transactionalId !== undefined && { transactionalId }),
      ...(isRoutine ? { kind: 'routine' } : isControl && isTransactional && { kind: 'decision' }),
    }
  },
  LogFlushed: ({ replica, endOffset }) => ({
    ...routine(`has flushed ${replica.name} up to offset ${endOffset}`, replica),
    offsets: [replica.flushedEnd, endOffset],
  }),
  SegmentRolled: ({ replica, baseOffset }) => routine(`creates segment ${baseOffset} of ${replica.name}`, replica),
  SegmentDeleted: ({ replica, baseOffset }) => ({
    what: `deletes segment ${baseOffset} of ${replica.name}`,
    partition: replica.name,
  }),
  ProducerExpired: ({ replica, producerId }) => ({
    what: `forgets the idle producer ${producerId} of ${replica.name}`,
    partition: replica.name,
  }),
  SegmentsCleaned: ({ replica, baseOffset, endOffset }) =>
    decision(`compacts ${offsetRange(baseOffset, endOffset)} of ${replica.name}`, replica, baseOffset, endOffset),
  LogStartMoved: ({ replica, startOffset }) => {
    const what = `moves the log start offset of ${replica.name} from ${replica.startOffset} to ${startOffset}`
    return decision(what, replica, replica.startOffset, startOffset)
  },
  LogTruncated: ({ replica, endOffset }) => {
    const what = `truncates ${replica.name} from offset ${replica.endOffset} to ${endOffset}`
    const highWatermark = replica.isMetadata ? '' : `; its high watermark is ${replica.highWatermark}`
    return decision(what + highWatermark, replica, endOffset, replica.endOffset)
  },
  LogBegunAnew: ({ replica, offset }) => {
    const what = `empties ${replica.name} and restarts it at offset ${offset}`
    return decision(replica.isMetadata ? `${what}, after a snapshot` : what, replica, 0, offset + 1)
  },
}

/** A decision about the offsets `[start, end)` of a replica. */
export function decision(what: string, replica: Replica, start: number, end: number): Line {
  return { what, kind: 'decision', partition: replica.name, offsets: [start, end] }
}

function contentOf({ header, bytes }: Batch): string {
  const { isControl, isTransactional } = header
  if (!isTransactional) return producerClause(header)
  const marker = isControl ? readEndTxnMarker(bytes, 0) : undefined
  if (marker === undefined) return `, in a transaction of ${producerOf(header)}`
  return `, ${marker.isAborted ? 'an abort' : 'a commit'} marker of ${producerOf(header)} from coordinator epoch ${marker.coordinatorEpoch}`
}

function routine(what: string, replica: Replica): Line {
  return { what, kind: 'routine', partition: replica.name }
}
