import type { DiskView } from '../../facts/disk-view.ts'
import type { DiskSegment } from '../../facts/log-files.ts'
import { checkEach, innerCheck } from '../invariant.ts'
import { indexFile, timeIndexEndProblem } from './derived-files.ts'

export const indexesAreComplete = innerCheck('S20 indexes are complete', {
  statement:
    "A segment's offset index has an entry exactly every index.interval.bytes, and the time index of a finished segment ends with its highest timestamp. Each roll takes a producer snapshot, and no index or snapshot outlives its segment.",
  source: 'Kafka’s LogSegment.append and onBecomeInactiveSegment',
  scope: 'node',
  on: {
    SegmentRolled(_, { replica: { name, node }, baseOffset: offset }) {
      if (node.hadDiskTrouble) return undefined
      const hasSnapshot = node.disk().readNumbered(name, offset, 'snapshot') !== undefined
      return hasSnapshot || { message: `${name} has no producer snapshot for its new segment ${offset}`, offset }
    },
    LogInspected(_, { replica, disk, segments }) {
      const { name, node } = replica
      if (replica.log === undefined || replica.isTruncated || node.hadFullDisk) return
      const firstBase = disk.numbered(name, 'log')[0]?.offset ?? 0
      const orphan = ['index', 'timeindex', 'txnindex', 'snapshot']
        .map((kind) => disk.numbered(name, kind)[0])
        .find((file) => file && file.offset < firstBase)
      if (orphan !== undefined && node.incarnation === 1)
        return `${name} still has ${orphan.name}, but its first segment is ${firstBase}`
      const intervals = node.logConfigs(replica, 'all').map(({ indexIntervalBytes }) => indexIntervalBytes)
      return checkEach(segments, (segment) => {
        const problem =
          spacingProblem(disk, name, segment, intervals) ??
          (segment === segments.at(-1) ? undefined : timeIndexEndProblem(disk, name, segment))
        return problem === undefined || { message: `${name}: ${problem}`, offset: segment.baseOffset }
      })
    },
  },
})

function spacingProblem(
  disk: DiskView,
  name: string,
  { baseOffset, batches }: DiskSegment,
  intervals: readonly number[],
): string | undefined {
  const index = indexFile(disk, name, baseOffset, 'index')
  if (index === undefined) return `segment ${baseOffset} has no offset index`
  let [at, indexedPosition] = [0, 0]
  for (const { position, header } of batches) {
    const isIndexed = at + 8 <= index.byteLength && index.getInt32(at + 4) === position
    const distance = position - indexedPosition
    if (intervals.every((interval) => distance > interval !== isIndexed)) {
      return `offset ${header.lastOffset} is ${isIndexed ? '' : 'not '}indexed, ${distance} bytes after the previous entry; index.interval.bytes is ${intervals.at(-1)}`
    }
    if (isIndexed) [at, indexedPosition] = [at + 8, position]
  }
  return undefined
}
