import type { Replica } from '../../model/nodes/node.ts'
import { innerCheck } from '../invariant.ts'

/** An index stores offsets relative to its segment in 31 bits. */
const OFFSETS_MAX = 2 ** 31 - 1

interface SegmentSize {
  readonly offset: number
  readonly bytes: number
  /** The size of its larger index. */
  readonly indexBytes: number
}

/** The state has the segments of each replica when its latest cleaning began. */
export const segmentsAreMerged = innerCheck('S19 the cleaner merges small segments', {
  statement:
    'The cleaner merges only segments that fit into one before they are cleaned. It merges the first two if they do.',
  source: "Kafka's Cleaner.groupSegmentsBySize",
  scope: 'node',
  initial: () => new Map<Replica, readonly SegmentSize[]>(),
  on: {
    CleaningBegun: (sizes, { replica }) => void sizes.set(replica, sizesOf(replica)),
    SegmentsCleaned(sizes, { replica, baseOffset, endOffset }) {
      const merged = sizes.get(replica)?.filter(({ offset }) => baseOffset <= offset && offset < endOffset) ?? []
      if (merged.length < 2) return undefined
      const bytes = merged.reduce((sum, segment) => sum + segment.bytes, 0)
      const bytesMax = Math.max(...replica.node.logConfigs(replica, 'all').map(({ segmentBytes }) => segmentBytes))
      const message = `${replica.name} merges ${bytes} bytes into segment ${baseOffset}, but segment.bytes is ${bytesMax}`
      return bytes <= bytesMax || { message, offset: baseOffset }
    },
    LogCleaned(sizes, { replica, endOffset }) {
      const [first, second, third] = sizes.get(replica) ?? []
      if (first === undefined || second === undefined || third === undefined || second.offset >= endOffset) return
      const fits = replica.node
        .logConfigs(replica, 'all')
        .every(
          ({ segmentBytes, segmentIndexBytes }) =>
            first.bytes + second.bytes <= segmentBytes && first.indexBytes + second.indexBytes <= segmentIndexBytes,
        )
      if (!fits || third.offset - first.offset >= OFFSETS_MAX) return
      const message = `${replica.name} is cleaned, but segments ${first.offset} and ${second.offset} are not merged, although they fit into one`
      return !sizesOf(replica).some(({ offset }) => offset === second.offset) || { message, offset: second.offset }
    },
  },
})

/** After a failed write or removal, the files may not be those of the log. */
function sizesOf({ name, node }: Replica): readonly SegmentSize[] {
  if (node.hadDiskTrouble) return []
  const disk = node.disk()
  return disk.numbered(name, 'log').map(({ offset }) => {
    const bytesOf = (extension: string) => disk.readNumbered(name, offset, extension)?.length ?? 0
    return { offset, bytes: bytesOf('log'), indexBytes: Math.max(bytesOf('index'), bytesOf('timeindex')) }
  })
}
