import { CLEANED_OFFSETS } from '../../../../broker/log/directory/file-names.ts'
import type { Batch } from '../../../facts/batch.ts'
import { DiskView } from '../../../facts/disk-view.ts'
import { offsetCheckpointOn, segmentsOn } from '../../../facts/log-files.ts'
import type { QueriedLog, RestoredLog } from '../../../faults/backup/log-restorer.ts'
import type { LogState } from '../../../faults/backup/spare-log.ts'
import { asProblem, checkEach, innerCheck, type Outcome } from '../../invariant.ts'
import { firstViolation } from '../../responses/codes.ts'
import { indexProblem, leftoverIn, timeIndexEndProblem, timeIndexProblem } from '../derived-files.ts'
import { checkTransactionIndex, storedTransactions } from '../transaction-indexes.ts'
import { checkProducers } from './producers.ts'
import { checkQueries } from './queries.ts'
import { recordsProblem } from './records.ts'

export const restoredLogs = innerCheck('S20 a damaged log is recovered', {
  statement:
    'A broker loads a log up to its first torn batch, keeps what follows a damaged one, and rebuilds lost or invalid indexes, producer snapshots and leader epochs. It can then truncate, compact, read and search that log, and survives a crash or a disk failure during any of this.',
  source: "Kafka's LogLoader; KAFKA-1112; KAFKA-6264",
  LogRestored(_, { node, partition, summary, outcome }) {
    if ('field' in outcome || 'told' in outcome) return undefined
    const problem = 'error' in outcome ? outcome.error : checkLog(partition, outcome)
    if (problem === true || problem === undefined) return true
    const { message } = asProblem(problem)
    return { message: `a copy of ${partition} of node ${node} ${summary}: ${message}`, partition }
  },
})

function checkLog(name: string, restored: RestoredLog | QueriedLog): Outcome {
  const disk = new DiskView(restored.disk)
  const segments = segmentsOn(disk, name)
  if ('queries' in restored) return checkQueries(restored, segments)
  const { state, lostFrom, wasInterrupted } = restored
  const batches = segments.flatMap((segment) => segment.batches)
  const stored = storedTransactions(segments)
  const problem =
    recordsProblem(restored, segments, stored) ??
    leftoverProblem(disk, name, restored) ??
    removalProblem(disk, name, state) ??
    snapshotsProblem(disk, name, restored) ??
    epochsProblem(state, batches)
  if (problem !== undefined) return problem
  if (lostFrom !== undefined && !wasInterrupted && state.problems.length === 0)
    return 'records are lost without a warning'
  return firstViolation(
    checkEach(segments.entries(), ([at, segment]) => {
      const maxTimestamp = Math.max(-1, ...segment.batches.map(({ header }) => header.maxTimestamp))
      if (state.maxTimestamps[at] !== maxTimestamp)
        return `the largest timestamp of segment ${segment.baseOffset} is ${maxTimestamp}, but the broker has ${state.maxTimestamps[at]}`
      const unfinished = at === segments.length - 1 ? undefined : timeIndexEndProblem(disk, name, segment)
      const index = indexProblem(disk, name, segment) ?? timeIndexProblem(disk, name, segment) ?? unfinished
      return index ?? checkTransactionIndex(disk, name, segment, stored)
    }),
    checkProducers(restored, batches, stored),
  )
}

function leftoverProblem(disk: DiskView, name: string, { state, step, wasInterrupted }: RestoredLog) {
  // The cleaner deletes the replaced segments later.
  const temporary = ['tmp', 'cleaned', 'swap', ...(step.kind === 'compaction' && !wasInterrupted ? [] : ['deleted'])]
  const gone = [...offsetCheckpointOn(disk, CLEANED_OFFSETS).keys()].find((partition) => partition !== name)
  if (gone !== undefined) return `${CLEANED_OFFSETS} still lists ${gone}`
  if (disk.read(name, 'rebuilding-indexes') !== undefined) return 'it still has rebuilding-indexes'
  const left = leftoverIn(disk, name, temporary) ?? disk.numbered(name, 'snapshot', state.endOffset + 1)[0]?.name
  return left && `it still has ${left}`
}

/** A segment that was removed or renamed must not come back, because new records may take its offsets. */
function removalProblem(disk: DiskView, name: string, { startOffset }: LogState): string | undefined {
  const segments = disk.durableFilesIn(name).filter((file) => /\.log(\.swap)?$/.test(file.name))
  const gone = segments.find(
    (file) => Number.parseInt(file.name, 10) >= startOffset && disk.read(name, file.name) === undefined,
  )
  return gone && `a power loss could restore ${gone.name}`
}

/** Without its snapshots, a log forgets the producers whose batches were deleted or compacted. */
function snapshotsProblem(disk: DiskView, name: string, { step, state }: RestoredLog): string | undefined {
  const end = Math.min(state.endOffset, step.kind === 'truncation' ? step.offset : Infinity)
  // The cleaner removes the snapshots of the segments that it merges into an earlier one.
  const isMerged = (offset: number) =>
    step.kind === 'compaction' && disk.readNumbered(name, offset, 'log') === undefined
  const needed = step.snapshots.filter((offset) => offset > state.startOffset && offset <= end && !isMerged(offset))
  const lost = needed.find((offset) => disk.readNumbered(name, offset, 'snapshot') === undefined)
  return lost === undefined ? undefined : `it has lost the producer snapshot at ${lost}`
}

function epochsProblem({ epochs, startOffset }: LogState, batches: readonly Batch[]): string | undefined {
  for (const { header } of batches) {
    for (const offset of [header.baseOffset, header.lastOffset].filter((each) => each >= startOffset)) {
      const epoch = epochs.findLast((entry) => entry.startOffset <= offset)?.epoch
      if (epoch !== header.leaderEpoch)
        return `offset ${offset} has the leader epoch ${header.leaderEpoch}, but the broker has ${epoch}`
    }
  }
  return undefined
}
