/**
 * Rebuilds a log's leader epochs at load time, from its checkpoint and the recovered batches. If the checkpoint is
 * missing or contradicts the batches, all batches are read.
 *
 * Compaction may have removed the first batches of an epoch, or all of them. Then only the checkpoint knows where the
 * epoch began. That entry must be kept, because a replica that diverged in the previous epoch has to truncate there
 * (KIP-101).
 */

import type { World } from '../../../world/world.ts'
import type { EpochEntry } from '../checkpoint-text.ts'
import { putEpochs } from '../epoch-checkpoint.ts'
import { LeaderEpochs } from '../leader-epochs.ts'
import type { LogRules } from '../rules.ts'
import { walkSegment } from '../segments/log-walk.ts'
import type { Segment } from '../segments/segment.ts'

/** An epoch and the offset of its first recovered batch. */
export interface FoundEpoch extends EpochEntry {
  /** The end of the previous batch. This epoch, and epochs without batches, may have begun anywhere from here on. */
  readonly gapFrom: number
}

export interface EpochRecovery {
  readonly world: World
  readonly rules: LogRules
  readonly directory: string
  /** The log's segments, ascending; at least one. */
  readonly segments: readonly Segment[]
  readonly startOffset: number
  readonly endOffset: number
  /** The checkpoint's entries. Undefined if it is unreadable. */
  readonly checkpointed: readonly EpochEntry[] | undefined
  /** The epochs found in the recovered batches, from `recoveredFrom` on. */
  readonly found: readonly FoundEpoch[]
  readonly recoveredFrom: number
}

export interface RecoveredEpochs {
  readonly epochs: LeaderEpochs
  /** Whether the checkpoint was replaced. The next directory sync makes that durable. */
  readonly isWritten: boolean
  /**
   * Whether the checkpoint has an obsolete epoch at the log end, which must be removed before records are durable
   * there.
   */
  readonly isStale: boolean
}

/** @throws {DiskError} if a file cannot be read or written. */
export async function recoverEpochs(recovery: EpochRecovery): Promise<RecoveredEpochs> {
  const { world, directory, checkpointed, endOffset } = recovery
  const epochs = await deriveEpochs(recovery)
  // A leader that wrote nothing leaves its epoch at the log end. Drop it in memory; the next append updates the file.
  const persisted = checkpointed?.filter(({ startOffset }) => startOffset < endOffset)
  if (areSameEpochs(epochs.entries, persisted)) {
    return { epochs, isWritten: false, isStale: persisted?.length !== checkpointed?.length }
  }
  await putEpochs(world, directory, epochs)
  return { epochs, isWritten: true, isStale: false }
}

async function deriveEpochs(recovery: EpochRecovery): Promise<LeaderEpochs> {
  const { startOffset, endOffset, checkpointed, found, recoveredFrom } = recovery
  const trusted = new LeaderEpochs(checkpointed)
  trusted.truncateFromEnd(recoveredFrom)
  // Ignore a checkpoint that the batches contradict.
  const isContradicted = (found[0]?.epoch ?? Number.MAX_SAFE_INTEGER) < (trusted.latest ?? -1)
  const isUsable = checkpointed !== undefined && !isContradicted
  // The checkpoint may reflect a later start offset that a crash prevented from being persisted.
  const firstKnown = Math.min(checkpointed?.[0]?.startOffset ?? startOffset, recoveredFrom)
  const epochs = await epochsBelow(recovery, isUsable ? firstKnown : endOffset)
  if (isUsable) {
    for (const { epoch, startOffset: from } of trusted.entries) epochs.assign(epoch, from)
    for (const { epoch, startOffset: from, gapFrom } of found) {
      const before = epochs.latest ?? -1
      for (const entry of checkpointed) {
        const isInGap = entry.startOffset >= gapFrom && entry.startOffset < from
        if (isInGap && entry.epoch > before && entry.epoch <= epoch) epochs.assign(entry.epoch, entry.startOffset)
      }
      epochs.assign(epoch, startOf(epoch, from, startOffset))
    }
  }
  epochs.truncateFromEnd(endOffset)
  epochs.truncateFromStart(startOffset)
  return epochs
}

/** The epochs of the batches that begin below `endOffset`. */
async function epochsBelow(
  { world, rules, segments, startOffset }: EpochRecovery,
  endOffset: number,
): Promise<LeaderEpochs> {
  const epochs = new LeaderEpochs()
  for (const segment of segments) {
    const from = Math.max(segment.baseOffset, startOffset)
    if (segment.endOffset <= from || from >= endOffset) continue
    await walkSegment(world, segment, from, ({ leaderEpoch, baseOffset, lastOffset }) => {
      const isLater = lastOffset >= from && rules.isEpoch(leaderEpoch) && leaderEpoch > (epochs.latest ?? -1)
      if (baseOffset < endOffset && isLater) epochs.assign(leaderEpoch, startOf(leaderEpoch, baseOffset, startOffset))
      return baseOffset < endOffset
    })
  }
  return epochs
}

/** The cleaner keeps the first batch of every epoch except 0, which begins where the log does. */
function startOf(epoch: number, firstBatch: number, logStart: number): number {
  return epoch === 0 ? Math.min(firstBatch, logStart) : firstBatch
}

function areSameEpochs(found: readonly EpochEntry[], persisted: readonly EpochEntry[] | undefined): boolean {
  return (
    found.length === persisted?.length &&
    found.every(
      ({ epoch, startOffset }, at) => persisted[at]!.epoch === epoch && persisted[at]!.startOffset === startOffset,
    )
  )
}
