import { META_PROPERTIES } from '../../../broker/log/directory/file-names.ts'
import { decodeUtf8 } from '../../../protocol/utf8.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { partitionsOn, segmentsOn, topicIdOn } from '../../facts/log-files.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'
import { leftoverIn, timeIndexEndProblem } from './derived-files.ts'

export const directoryIdentity = innerCheck<{ ids?: string | undefined }>('S20 a broker owns its directory', {
  statement:
    'A broker holds the lock of its directory while its logs are open, and never changes the ids in meta.properties. Each log is in a directory with its topic id and exactly its name, even on a disk that ignores case.',
  source: "KIP-853; KIP-858; Kafka's LogManager.lockLogDirs",
  scope: 'node',
  survivesDamage: true,
  initial: () => ({}),
  ReplicaConfigured(_, { node, partition }, model) {
    const names = partitionsOn(model.node(node).disk())
    if (names.includes(partition)) return true
    const other = names.find((name) => name.toLowerCase() === partition.toLowerCase())
    return other && `${partition} uses the directory of ${other}`
  },
  ReplicaRoleChanged(_, { replica: { name, node, role }, topicId }) {
    if (role !== 'none' || node.rot.isInDirectoryOf(name) || node.damage.affects(name)) return undefined
    const stored = topicIdOn(node.disk(), name) ?? topicId
    return stored === topicId || `${name} of the topic ${topicId} uses the log of the earlier topic ${stored}`
  },
  LogLoaded: (_, { replica }) => replica.node.disk().isLocked || 'a log is loaded from a directory that is not locked',
  LogsClosing: (_, { node }, model) =>
    model.node(node).disk().isLocked || 'the directory is unlocked before its logs are closed',
  BrokerReady(first, fact, model) {
    const node = model.node(fact.node)
    // The file has no checksum, so the broker cannot notice a flipped bit in an id. It replaces a directory id that is invalid.
    if (node.damage.affects('') || node.rot.isInFile(META_PROPERTIES))
      return void Object.assign(first, { ids: undefined })
    const ids = node.disk().decoded('', META_PROPERTIES, idsIn)
    first.ids ??= ids
    if (first.ids === undefined) return undefined
    return ids === first.ids || `${META_PROPERTIES} had ${first.ids}, and now has ${ids || 'no ids'}`
  },
})

function idsIn(bytes: Uint8Array): string {
  const lines = decodeUtf8(bytes)?.match(/^\w+\.id=.*/gm) ?? []
  return lines.toSorted().join(', ')
}

const TEMPORARY = ['tmp', 'deleted', 'cleaned', 'swap', 'part']

type SegmentFile = { readonly offset: number; readonly bytes: number | undefined }

/** `found` has the segment files of each partition at a clean start, oldest first. */
export const cleanStop = innerCheck('S20 clean stop', {
  statement:
    'Unless its disk is full, a broker that stops leaves the clean shutdown marker, no open file, and time indexes that end with the largest timestamp of their segment. The next start skips recovery and changes no segment. After any start, no temporary file is left in a log.',
  source: "Kafka's LogManager.shutdown and LogSegment.close; KIP-33",
  scope: 'process',
  initial: () => ({ closingUs: 0, found: new Map<string, readonly SegmentFile[]>() }),
  BrokerStarting({ found }, { node, clean }, model) {
    const disk = model.node(node).disk()
    for (const name of clean ? partitionsOn(disk) : []) found.set(name, segmentFiles(disk, name))
    if (clean || !model.node(node).hasCleanMarker) return undefined
    return 'the broker recovers its logs, although it has found a clean shutdown marker'
  },
  LogLoaded({ found }, { replica, startOffset }) {
    const left = leftoverIn(replica.node.disk(), replica.name, TEMPORARY)
    if (left !== undefined) return `${replica.name} is loaded, but still has ${left}`
    return checkSegmentsKept(replica, startOffset, found.get(replica.name))
  },
  LogsClosing: (state, _, { nowUs }) => void Object.assign(state, { closingUs: nowUs }),
  BrokerStopped({ closingUs }, fact, model) {
    const node = model.node(fact.node)
    const [open] = node.disk().openFiles()
    if (node.hasCleanMarker && open === undefined)
      return checkEach(partitionsOn(node.disk()), (partition) => checkTimeIndexes(model, node, partition))
    if (model.isExcused('an unclean stop on a full disk', node.wasFullSince(closingUs))) return undefined
    if (!node.hasCleanMarker) return 'the broker has stopped without a clean shutdown marker'
    return `the broker has stopped, but ${open} is still open`
  },
})

function checkTimeIndexes({ isExcused }: Model, node: Node, partition: string): Outcome {
  const disk = node.disk()
  return checkEach(segmentsOn(disk, partition), (segment) => {
    const problem = timeIndexEndProblem(disk, partition, segment)
    if (problem === undefined) return true
    const offset = segment.baseOffset
    const mayLack = (node.replicas.get(partition) ?? node.removed.get(partition))?.mayLackEntries(offset) === true
    if (isExcused('missing index entries, leftover files', mayLack)) return undefined
    return { message: `${partition}: ${problem}`, partition, offset }
  })
}

function segmentFiles(disk: DiskView, partition: string): readonly SegmentFile[] {
  return disk.numbered(partition, 'log').map((file) => ({ bytes: disk.read(partition, file.name)?.length, ...file }))
}

/** Only the segments below the log start offset may go. */
function checkSegmentsKept(replica: Replica, startOffset: number, found: readonly SegmentFile[] | undefined): Outcome {
  // The metadata log is always recovered.
  if (found === undefined || replica.isMetadata) return undefined
  const filesEnd = Math.max(found.at(-1)!.offset, (replica.batches.at(-1)?.header.lastOffset ?? -1) + 1)
  // A log that starts in a gap after its last batch needs a new segment.
  if (filesEnd < startOffset) return undefined
  const listed = (files: readonly SegmentFile[]) =>
    files.map(({ offset, bytes }) => `${offset} (${bytes} bytes)`).join(', ')
  const expected = listed(found.filter((_, at) => (found[at + 1]?.offset ?? Infinity) > startOffset))
  const actual = listed(segmentFiles(replica.node.disk(), replica.name))
  return actual === expected || `${replica.name} was closed with the segments ${expected}, but is loaded with ${actual}`
}
