import { CLEAN_SHUTDOWN_MARKER } from '../../../broker/log/directory/file-names.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { partitionsOn, segmentsOn } from '../../facts/log-files.ts'
import type { FactOf } from '../../model/facts.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'
import { timeIndexEndProblem } from './derived-files.ts'

const TEMPORARY = ['tmp', 'deleted', 'cleaned', 'swap', 'part']
const INDEXES = ['index', 'timeindex', 'txnindex']

interface State {
  closingUs: number
  /** The segment files of each partition at the last clean start, oldest first. */
  found: ReadonlyMap<string, readonly SegmentFile[]>
}

interface SegmentFile {
  readonly offset: number
  readonly bytes: number | undefined
}

export const cleanStop = innerCheck<State>('S20 clean stop', {
  statement:
    'Unless its disk is full, a broker that stops leaves the clean shutdown marker, no open file, and time indexes that end with the largest timestamp of their segment. The next start skips recovery and changes no segment. After any start, no temporary file is left in a log.',
  source: "Kafka's LogManager.shutdown and LogSegment.close; KIP-33",
  scope: 'node',
  initial: () => ({ closingUs: 0, found: new Map() }),
  on: {
    BrokerStarting(state, { node, clean }, model) {
      const disk = model.node(node).disk()
      state.found = new Map((clean ? partitionsOn(disk) : []).map((name) => [name, segmentFiles(disk, name)]))
      if (clean || disk.read('', CLEAN_SHUTDOWN_MARKER) === undefined) return undefined
      return 'the broker recovers its logs, although it has found a clean shutdown marker'
    },
    LogLoaded({ found }, fact) {
      const { name, node } = fact.replica
      const disk = node.disk()
      const filesOf = (extensions: readonly string[]) => extensions.flatMap((each) => disk.withExtension(name, each))
      const isOrphan = ({ offset }: { readonly offset: number }) => disk.readNumbered(name, offset, 'log') === undefined
      const left = (filesOf(TEMPORARY)[0] ?? filesOf(INDEXES).find(isOrphan))?.name
      return left === undefined
        ? checkSegmentsKept(fact, disk, found.get(name))
        : `${name} is loaded, but still has ${left}`
    },
    LogsClosing: (state, _, { nowUs }) => void Object.assign(state, { closingUs: nowUs }),
    BrokerStopped({ closingUs }, fact, model) {
      const node = model.node(fact.node)
      if (node.quietSinceUs(['space']) >= closingUs) return undefined
      const disk = node.disk()
      if (disk.read('', CLEAN_SHUTDOWN_MARKER) === undefined)
        return 'the broker has stopped without a clean shutdown marker'
      const [open] = disk.openFiles()
      if (open !== undefined) return `the broker has stopped, but ${open} is still open`
      return node.hadFullDisk || checkEach(partitionsOn(disk), (partition) => checkTimeIndexes(disk, partition))
    },
  },
})

function checkTimeIndexes(disk: DiskView, partition: string): Outcome {
  return checkEach(segmentsOn(disk, partition), (segment) => {
    const problem = timeIndexEndProblem(disk, partition, segment)
    return problem === undefined || { message: `${partition}: ${problem}`, partition, offset: segment.baseOffset }
  })
}

function segmentFiles(disk: DiskView, partition: string): readonly SegmentFile[] {
  return disk.numbered(partition, 'log').map((file) => ({ ...file, bytes: disk.read(partition, file.name)?.length }))
}

/** Only the segments below the log start offset may go. */
function checkSegmentsKept(
  { replica, startOffset }: FactOf<'LogLoaded'>,
  disk: DiskView,
  found: readonly SegmentFile[] | undefined,
): Outcome {
  // The metadata log is always recovered.
  if (found === undefined || replica.isMetadata) return undefined
  const filesEnd = Math.max(found.at(-1)!.offset, (replica.batches.at(-1)?.header.lastOffset ?? -1) + 1)
  // A log that starts in a gap after its last batch needs a new segment.
  if (filesEnd < startOffset) return undefined
  const listed = (files: readonly SegmentFile[]) =>
    files.map(({ offset, bytes }) => `${offset} (${bytes} bytes)`).join(', ')
  const expected = listed(found.filter((_, at) => (found[at + 1]?.offset ?? Infinity) > startOffset))
  const actual = listed(segmentFiles(disk, replica.name))
  return actual === expected || `${replica.name} was closed with the segments ${expected}, but is loaded with ${actual}`
}
