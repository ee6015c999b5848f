import { sameBatch, sameBytes } from '../../facts/batch.ts'
import type { DiskSegment } from '../../facts/log-files.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { innerCheck, type Problem } from '../invariant.ts'
import { epochCheckpointProblem, indexProblem, snapshotProblem, timeIndexProblem } from './derived-files.ts'

export const storageRefinement = innerCheck<{ isDirty: boolean; isClosing: boolean }>('S20 storage refinement', {
  statement:
    'The segments hold exactly the appended batches, and the indexes, producer snapshots and epoch checkpoint agree with them.',
  source: 'KAFKA-10471; KAFKA-3968; KAFKA-1112',
  scope: 'node',
  initial: () => ({ isDirty: false, isClosing: false }),
  on: {
    // A shutdown completes a restart of a log, with its first batch. `S20 checkpoints are true` checks that it is flushed.
    BatchAppended: (state) => void Object.assign(state, { isDirty: !state.isClosing }),
    LogsClosing: (state) => void Object.assign(state, { isDirty: false, isClosing: true }),
    BrokerStarting(state, { clean }) {
      state.isClosing = false
      if (!clean || !state.isDirty) return
      return 'the broker assumes a clean shutdown, although records were appended after the last one'
    },
    LogInspected(_, fact) {
      const problem = logProblem(fact)
      return problem === undefined || { ...problem, message: `${fact.replica.name}: ${problem.message}` }
    },
  },
})

function logProblem({ replica, disk, fromOffset, segments }: FactOf<'LogInspected'>): Problem | undefined {
  const problem = batchesProblem(segments, replica, Math.max(replica.startOffset, fromOffset))
  if (problem !== undefined) return { ...problem, about: 'records' }
  for (const segment of segments) {
    const offset = segment.baseOffset
    const index = indexProblem(disk, replica.name, segment)
    if (index !== undefined) return { message: index, offset, about: 'offset index' }
    const timeIndex = timeIndexProblem(disk, replica.name, segment)
    if (timeIndex !== undefined) return { message: timeIndex, offset, about: 'time index' }
  }
  const snapshots = snapshotProblem(disk, replica, fromOffset)
  if (snapshots !== undefined) return { message: snapshots, about: 'producer snapshot' }
  const epochs = epochCheckpointProblem(disk, replica)
  return epochs === undefined ? undefined : { message: epochs, about: 'epoch checkpoint' }
}

/** A compacted log may lack batches or records, but not the last batch of a segment. S19 checks which ones. */
function batchesProblem(segments: readonly DiskSegment[], replica: Replica, first: number): Problem | undefined {
  const { mayBeCompacted } = replica
  let offset = segments[0]?.baseOffset ?? 0
  if (offset > first)
    return { message: `the log on disk starts at ${offset}, but should have records from ${first} on`, offset: first }
  for (const segment of segments) {
    if (segment.baseOffset !== offset) {
      return { message: `a segment starts at ${segment.baseOffset}, but the previous one ends at ${offset}`, offset }
    }
    for (const { header, bytes } of segment.batches) {
      if (header.baseOffset !== offset && !mayBeCompacted) return { message: `offset ${offset} is missing`, offset }
      if (header.baseOffset < offset)
        return { message: `offset ${header.baseOffset} is out of order after ${offset}`, offset }
      offset = header.baseOffset
      const appended = replica.batchAt(offset)
      if (appended?.header.baseOffset !== offset) return { message: `offset ${offset} was never appended`, offset }
      const isSame = mayBeCompacted ? sameBatch(bytes, appended.bytes) : sameBytes(bytes, appended.bytes)
      if (!isSame) return { message: `offset ${offset} differs from what was appended`, offset }
      offset = header.lastOffset + 1
    }
    if (segment.garbageBytes > 0)
      return { message: `${segment.garbageBytes} bytes at offset ${offset} are not a valid batch`, offset }
  }
  // A compacted log may have been truncated to an offset in a gap.
  const isComplete = mayBeCompacted ? replica.batchesFrom(offset).length === 0 : offset >= replica.endOffset
  if (isComplete) return undefined
  return { message: `the log on disk ends at ${offset}, but records were appended up to ${replica.endOffset}`, offset }
}
