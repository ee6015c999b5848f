/**
 * L7: a node goes on taking snapshots of its metadata: once more bytes of records are in its image than may lie between two, the
 * next commits find one begun, whatever befell the last one. Source: KIP-630.
 */

import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import { firstBatchFrom } from '../ghost.ts'
import type { Obligation } from './obligation.ts'

/** Commits that follow before it counts as forgotten: each of them reminds the node. */
const REMINDERS = 3

export function snapshotsAreTaken(): Obligation {
  let coveredEnd = 0
  let appliedEnd = 0
  let dueSinceUs: number | undefined
  let reminders = 0
  return {
    name: 'L7 snapshots are taken',
    source: 'KIP-630',
    onEvent(obliged, event) {
      if (event.type === 'BrokerStarting') [appliedEnd, dueSinceUs, reminders] = [0, undefined, 0]
      if (event.type === 'SnapshotWritten' || event.type === 'SnapshotLoaded') {
        coveredEnd = Math.max(coveredEnd, event.endOffset)
        ;[dueSinceUs, reminders] = [undefined, 0]
      }
      // Of an open transaction nothing is in the image, nor in a snapshot of it.
      if (event.type !== 'ImageApplied') return
      // A life counts what it is told from its own start on.
      if (appliedEnd === 0) coveredEnd = Math.max(coveredEnd, event.endOffset)
      appliedEnd = event.endOffset
      if (dueSinceUs !== undefined) reminders++
      else if (bytesBehind(obliged.ghost.partition(METADATA_DIRECTORY), coveredEnd, appliedEnd) > limitOf(obliged)) {
        dueSinceUs = obliged.nowUs()
      }
    },
    check(obliged) {
      if (dueSinceUs === undefined || reminders < REMINDERS) return
      if (obliged.nowUs() - Math.max(dueSinceUs, obliged.quietSinceUs()) <= obliged.slackUs) return
      obliged.broken(
        `metadata is applied up to ${appliedEnd} and the last snapshot ends at ${coveredEnd}, with more than ${limitOf(obliged)} bytes between them`,
        { partition: METADATA_DIRECTORY, offset: coveredEnd },
      )
    },
  }
}

function limitOf({ setting }: { setting(name: string): number }): number {
  return setting('metadata.log.max.record.bytes.between.snapshots')
}

function bytesBehind({ batches }: { batches: Parameters<typeof firstBatchFrom>[0] }, from: number, to: number): number {
  let bytes = 0
  for (let at = firstBatchFrom(batches, from); at < batches.length && batches[at]!.header.lastOffset < to; at++) {
    if (!batches[at]!.header.isControl) bytes += batches[at]!.bytes.length
  }
  return bytes
}
