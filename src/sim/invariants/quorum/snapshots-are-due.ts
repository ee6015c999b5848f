import { bytesOf } from '../../facts/batch.ts'
import { innerCheck } from '../invariant.ts'
import { atOffset } from './metadata-batches.ts'

/** After a start that replayed more records than this, a node takes a snapshot at once. */
const REPLAYED_RECORDS_MAX = 1000

/** Where and when a node's count began, and the same for the snapshot that it is writing. */
interface Count {
  readonly offset: number
  readonly sinceUs: number
  readonly next?: Count
}

export const snapshotsAreDue = innerCheck<Map<number, Count>>('S22 snapshots are taken only when due', {
  statement: 'A node takes a snapshot only after the configured bytes or time since its last one.',
  source: 'KIP-630',
  initial: () => new Map(),
  on: {
    BrokerStarting: (counts, { node }, { nowUs }) => void counts.set(node, { offset: 0, sinceUs: nowUs }),
    SnapshotLoaded: (counts, { node, endOffset }) =>
      void counts.set(node, { sinceUs: 0, ...counts.get(node), offset: endOffset }),
    SnapshotWritten: (counts, { node }) => void counts.set(node, counts.get(node)?.next ?? { offset: 0, sinceUs: 0 }),
    StateEntered: (counts, { node: id, state }, model) => {
      const [count, node] = [counts.get(id), model.node(id)]
      if (state !== 'writing-snapshot' || count === undefined) return undefined
      counts.set(id, { ...count, next: { offset: node.imageEnd, sinceUs: model.nowUs } })
      const batches = model.metadataLog.batches.filter(
        ({ header }) => header.baseOffset >= count.offset && header.lastOffset < node.imageEnd,
      )
      const bytes = bytesOf(batches)
      const isDue =
        bytes >= node.setting('metadata.log.max.record.bytes.between.snapshots') ||
        node.mayHaveWaited(count.sinceUs, node.setting('metadata.log.max.snapshot.interval.ms') * 1000) ||
        // The records of an open transaction were replayed too, although the image does not have them yet.
        Math.max(node.imageEnd, node.deliveredEnd) - count.offset > REPLAYED_RECORDS_MAX
      const after = `${bytes} bytes and ${Math.round((model.nowUs - count.sinceUs) / 1000)} ms`
      return isDue || atOffset(node.imageEnd, `${node.name} takes a metadata snapshot after only ${after}`)
    },
  },
})
