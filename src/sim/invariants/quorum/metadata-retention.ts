import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import { apis } from '../../../protocol/apis.ts'
import { snapshotEndsOn } from '../../facts/log-files.ts'
import { LOCAL } from '../../model/clock.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { innerCheck } from '../invariant.ts'
import { atOffset } from './metadata-batches.ts'

interface Unchecked {
  /** For each node, when it wrote a snapshot after which retention has not been checked. */
  readonly written: Map<number, number>
  /** The log start offset of each node that has moved it since its last tick. */
  readonly trimmed: Map<number, number>
  /** When each node last received a request for a piece of a snapshot. */
  readonly downloaded: Map<number, number>
}

export const metadataRetention = innerCheck<Unchecked>('S22 metadata is retained within its limits', {
  statement:
    'A node deletes its oldest metadata snapshot exactly if it has a newer one and a retention limit is exceeded, unless a replica is downloading it. The segments before the next snapshot go with it.',
  source: 'KIP-630',
  initial: () => ({ written: new Map(), trimmed: new Map(), downloaded: new Map() }),
  on: {
    LogStartMoved: ({ trimmed }, { replica: { isMetadata, node }, startOffset }, model) => {
      if (!isMetadata) return undefined
      trimmed.set(node.id, startOffset)
      const message = `${node.name} deletes the metadata below offset ${startOffset}, although no retention limit is exceeded`
      return isExceeded(model, node, ['checkpoint', 'log'], node.wallMs) || atOffset(startOffset, message)
    },
    SnapshotWritten: ({ written }, { node }, { nowUs }) => void written.set(node, nowUs),
    RequestStarted({ downloaded }, { node, api }, { nowUs }) {
      if (api === apis.fetchSnapshot.key) downloaded.set(node, nowUs)
    },
    SnapshotLoaded: ({ written }, { node }) => void written.delete(node),
    ProcessEnded({ written, trimmed }, { node }) {
      written.delete(node)
      trimmed.delete(node)
    },
    StateEntered: ({ written }, { node, state }) => {
      if (state === 'writing-snapshot' || state === 'fetching-snapshot') written.delete(node)
    },
    NodeTick: ({ written, trimmed, downloaded }, { node: id }, model) => {
      const [node, sinceUs] = [model.node(id), written.get(id)]
      const left = leftSegment(node, trimmed.get(id))
      trimmed.delete(id)
      if (left !== undefined) return left
      if (sinceUs === undefined || !node.hasWaited(sinceUs, node.slackUs)) return undefined
      written.delete(id)
      const leaseUs = node.setting('controller.quorum.fetch.timeout.ms') * 1000
      if (!node.hasWaited(downloaded.get(id) ?? -Infinity, model.nowUs - sinceUs + leaseUs)) return undefined
      const ends = snapshotEndsOn(node.disk())
      if (node.quietSinceUs([...LOCAL, 'clock']) > sinceUs || ends.length < 2) return undefined
      // The log has grown since retention ran, so only the snapshots count.
      const writtenMs = node.wallMs - Math.ceil((model.nowUs - sinceUs) / 900)
      return (
        !isExceeded(model, node, ['checkpoint'], writtenMs) ||
        `${node.name} keeps ${ends.length} metadata snapshots, although a retention limit is exceeded`
      )
    },
  },
})

function leftSegment(node: Node, startOffset: number | undefined): string | undefined {
  if (startOffset === undefined || node.hasDiskFailed) return undefined
  const [first, second] = node.disk().numbered(METADATA_DIRECTORY, 'log')
  if (second === undefined || second.offset > startOffset) return undefined
  return `${node.name} keeps the metadata segment ${first!.offset}, although its log starts at ${startOffset}`
}

function isExceeded({ metadataLog }: Model, node: Node, extensions: readonly string[], wallMs: number): boolean {
  const disk = node.disk()
  const files = extensions.flatMap((extension) => disk.withExtension(METADATA_DIRECTORY, extension))
  const bytes = files.reduce((sum, { name }) => sum + (disk.read(METADATA_DIRECTORY, name)?.length ?? 0), 0)
  const oldestEnd = Math.min(...snapshotEndsOn(disk))
  // The clocks of successive leaders may differ, so the last record need not be the newest.
  const times = metadataLog.batches.flatMap(({ header }) => (header.lastOffset < oldestEnd ? header.maxTimestamp : []))
  const ageMs = wallMs - times.reduce((newest, time) => Math.max(newest, time), -1)
  const [bytesMax, ageMaxMs] = [node.setting('metadata.max.retention.bytes'), node.setting('metadata.max.retention.ms')]
  return (bytesMax >= 0 && bytes > bytesMax) || (ageMaxMs >= 0 && ageMs > ageMaxMs)
}
