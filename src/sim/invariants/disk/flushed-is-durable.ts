import { BATCH_HEADER_BYTES, batchBaseOffset } from '../../../protocol/record-batch.ts'
import { firstFileFrom } from '../../facts/listing.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'

/** The state has the replicas whose truncation must be durable before their next append. */
export const flushedIsDurable = innerCheck<Set<Replica>>('S20 flushed is durable', {
  statement:
    'The segment files of a log are synced as far as it reports them as flushed or loaded, and so is a truncation once the log appends again.',
  source: 'fsync(2); durability contract',
  scope: 'node',
  initial: () => new Set(),
  on: {
    LogFlushed: (_, { replica, endOffset }) =>
      checkRecords(replica, Math.max(replica.startOffset, replica.flushedEnd), endOffset),
    LogLoaded: (_, { replica, startOffset, endOffset }) => checkRecords(replica, startOffset, endOffset),
    LogTruncated: (truncated, { replica }) => void truncated.add(replica),
    LogBegunAnew: (truncated, { replica }) => void truncated.add(replica),
    ProcessEnded: (truncated) => truncated.clear(),
    BatchAppended: (truncated, { replica }) => (truncated.delete(replica) ? checkTruncation(replica) : undefined),
  },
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
    return {
      message: `${name} counts as flushed up to ${endOffset}, but ${file} is synced only up to offset ${offset}`,
      offset,
    }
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
    return {
      message: `${name} appends after its truncation to ${offset}, but a power loss would restore the old ${file}`,
      offset,
    }
  })
}
