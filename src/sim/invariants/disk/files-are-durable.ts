import { CLEAN_SHUTDOWN_MARKER } from '../../../broker/log/directory/file-names.ts'
import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'

const TOPIC_ID = 'partition.metadata'
const SEGMENT_FILES = ['log', 'index', 'timeindex', 'txnindex']

/** A missing sync shows here at once. Otherwise it would take a power loss within a few milliseconds to find it. */
export const filesAreDurable = innerCheck('S20 files are durable when they count', {
  statement:
    'A power loss cannot take a file once the broker relies on it: a vote, a metadata snapshot, a cleaned segment, the directory and producer snapshots of a loaded log, and what a clean shutdown leaves.',
  source: 'fsync(2); KAFKA-3968; durability contract',
  scope: 'node',
  on: {
    VotePersisted: (_, { node }, model) =>
      checkFile(model.node(node), METADATA_DIRECTORY, 'quorum-state', 'the vote counts as persisted'),
    SnapshotWritten: checkSnapshot,
    SnapshotLoaded: checkSnapshot,
    ProcessReady: (_, { node }, model) =>
      checkEach(model.node(node).replicas.values(), ({ node, name, role, startOffset, flushedEnd }) =>
        role === 'none' || flushedEnd <= startOffset
          ? undefined
          : checkFile(node, name, TOPIC_ID, `the broker is ready with flushed records of ${name}`),
      ),
    LogLoaded: (_, { replica: { node, name }, startOffset }) =>
      checkEach(node.disk().numbered(name, 'snapshot', startOffset + 1), (file) =>
        checkFile(node, name, file.name, `${name} is loaded`),
      ),
    SegmentsRetiring: (_, { node, partition, baseOffset }, model) =>
      checkEach(SEGMENT_FILES, (extension) =>
        checkFile(
          model.node(node),
          partition,
          `${digitsOf(baseOffset)}.${extension}.swap`,
          `the cleaner gives up old segments of ${partition}`,
        ),
      ),
    SegmentsCleaned: (_, fact) => checkCleaned(fact),
    BrokerStopped: (_, { node }, model) => checkStopped(model.node(node)),
  },
})

/** Says nothing about a file that does not exist. A failed sync may have dropped pages that no later one writes. */
function checkFile(node: Node, directory: string, name: string, claim: string): Outcome {
  const disk = node.disk()
  const content = disk.read(directory, name)
  if (content === undefined) return undefined
  const durable = disk.durableFile(directory, name)
  if (durable !== undefined && (durable.currentBytes === content.length || node.hadDiskTrouble)) return true
  return lossOf(directory, `${claim}, but a power loss could take ${durable ? 'the content of ' : ''}${name}`)
}

function digitsOf(offset: number): string {
  return String(offset).padStart(20, '0')
}

function lossOf(partition: string, message: string): Outcome {
  return partition === '' ? message : { message, partition }
}

/** A download of the same snapshot may be replacing the file, so the durable one need not be the current one. */
function checkSnapshot(
  _: unknown,
  { node, endOffset, epoch }: FactOf<'SnapshotWritten' | 'SnapshotLoaded'>,
  model: Model,
): Outcome {
  const disk = model.node(node).disk()
  const name = `${digitsOf(endOffset)}-${String(epoch).padStart(10, '0')}.checkpoint`
  if (disk.read(METADATA_DIRECTORY, name) === undefined) return undefined
  const isDurable = (disk.durableFile(METADATA_DIRECTORY, name)?.bytes ?? 0) > 0
  return isDurable || lossOf(METADATA_DIRECTORY, `the snapshot ${name} counts as complete, but is not durable`)
}

function checkCleaned({ replica: { node, name }, baseOffset, endOffset }: FactOf<'SegmentsCleaned'>): Outcome {
  const claim = `the segments of ${name} from ${baseOffset} to ${endOffset} count as replaced`
  const old = node
    .disk()
    .durableFilesIn(name)
    .find(({ offset, extension }) => extension === 'log' && offset > baseOffset && offset < endOffset)
  if (old !== undefined) return `${claim}, but a power loss could restore ${old.name}`
  const base = digitsOf(baseOffset)
  return checkEach(SEGMENT_FILES, (extension) => checkFile(node, name, `${base}.${extension}`, claim))
}

/** `S20 checkpoints are true` checks the segments and their indexes. */
function checkStopped(node: Node): Outcome {
  const disk = node.disk()
  if (disk.read('', CLEAN_SHUTDOWN_MARKER) === undefined) return undefined
  const files = [...node.replicas.values()]
    .filter(({ role }) => role !== 'none')
    .flatMap(({ name }) =>
      [TOPIC_ID, ...disk.numbered(name, 'snapshot').map((file) => file.name)].map((file) => [name, file] as const),
    )
  return checkEach([['', CLEAN_SHUTDOWN_MARKER] as const, ...files], ([directory, name]) =>
    checkFile(node, directory, name, 'the broker has stopped cleanly'),
  )
}
