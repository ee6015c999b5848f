/**
 * Rebuilds a log's leader epochs at load time, from its checkpoint and the recovered batches. If the checkpoint is
 * missing or contradicts the batches, all batches are read. The file has no checksum, so it is compared with the batches on both sides of
 * each of its offsets.
 *
 * Compaction may have removed the first batches of an epoch, or all of them. Then only the checkpoint knows where the
 * epoch began. That entry must be kept, because a replica that diverged in the previous epoch has to truncate there
 * (KIP-101).
 */

import type { BatchHeader } from '../../../protocol/record-batch.ts'
import type { World } from '../../../world/world.ts'
import type { EpochEntry } from '../checkpoint-text.ts'
import { putEpochs } from '../epoch-checkpoint.ts'
import { LeaderEpochs } from '../leader-epochs.ts'
import type { Doubt } from '../log-parts.ts'
import type { LogRules } from '../rules.ts'
import { segmentOf } from '../segments/log-read.ts'
import { walkSegment } from '../segments/log-walk.ts'
import type { Segment } from '../segments/segment.ts'
import { EpochFinder } from './epoch-finder.ts'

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
  /** It has seen the recovered batches, from `recoveredFrom` on. */
  readonly finder: EpochFinder
  readonly recoveredFrom: number
  /** The last batch before those. */
  readonly lastTrusted: BatchHeader | undefined
  /** The partition's current leader epoch, if it is known. */
  readonly epochMax: number | undefined
}

export interface RecoveredEpochs {
  readonly epochs: LeaderEpochs
  /** Set if a batch or the checkpoint has a wrong epoch. */
  readonly doubt: Doubt | undefined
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
  const { epochs, firstWrong } = await deriveEpochs(recovery)
  const reason = `the batch at offset ${firstWrong} or leader-epoch-checkpoint has a wrong leader epoch`
  const doubt = firstWrong === undefined ? undefined : { from: firstWrong, reason }
  // A leader that wrote nothing leaves its epoch at the log end. Drop it in memory; the next append updates the file.
  const persisted = checkpointed?.filter(({ startOffset }) => startOffset < endOffset)
  if (areSameEpochs(epochs.entries, persisted)) {
    return { epochs, doubt, isWritten: false, isStale: persisted?.length !== checkpointed?.length }
  }
  await putEpochs(world, directory, epochs)
  return { epochs, doubt, isWritten: true, isStale: false }
}

async function deriveEpochs(
  recovery: EpochRecovery,
): Promise<{ epochs: LeaderEpochs; firstWrong: number | undefined }> {
  const { startOffset, endOffset, checkpointed, finder, recoveredFrom } = recovery
  const found = finder.finish(recovery.epochMax)
  const trusted = new LeaderEpochs(checkpointed)
  trusted.truncateFromEnd(recoveredFrom)
  const disputed = await firstDisputed(recovery, trusted)
  // Ignore a checkpoint that the batches contradict.
  const isContradicted = disputed !== undefined || (found[0]?.epoch ?? Number.MAX_SAFE_INTEGER) < (trusted.latest ?? -1)
  const isUsable = checkpointed !== undefined && !isContradicted
  // The checkpoint may reflect a later start offset that a crash prevented from being persisted.
  const firstKnown = Math.min(checkpointed?.[0]?.startOffset ?? startOffset, recoveredFrom)
  const epochs = await epochsBelow(recovery, isUsable ? firstKnown : endOffset)
  if (isUsable) {
    for (const { epoch, startOffset: from } of trusted.entries) epochs.assign(epoch, from)
    // Damage at the end of the log is a gap that no batch follows.
    const end = { epoch: Infinity, startOffset: endOffset, gapFrom: finder.endOffset ?? recoveredFrom }
    for (const { epoch, startOffset: from, gapFrom } of [...found, end]) {
      const before = epochs.latest ?? -1
      for (const entry of checkpointed) {
        const isInGap = entry.startOffset >= gapFrom && entry.startOffset < from
        if (isInGap && entry.epoch > before && entry.epoch <= epoch) epochs.assign(entry.epoch, entry.startOffset)
      }
      if (epoch < Infinity) epochs.assign(epoch, startOf(epoch, from, startOffset))
    }
  }
  epochs.truncateFromEnd(endOffset)
  epochs.truncateFromStart(startOffset)
  return { epochs, firstWrong: disputed ?? finder.firstWrong }
}

/** The base offset of the first batch, next to the start of an epoch or last, that the checkpoint gives another epoch. */
async function firstDisputed(recovery: EpochRecovery, epochs: LeaderEpochs): Promise<number | undefined> {
  const { world, rules, segments, startOffset, endOffset, lastTrusted } = recovery
  const isDisputed = ({ leaderEpoch, baseOffset, lastOffset }: BatchHeader): boolean => {
    const [first, last] = [Math.max(baseOffset, startOffset), lastOffset].map((offset) => epochs.epochAt(offset))
    return (
      lastOffset >= startOffset &&
      rules.isEpoch(leaderEpoch) &&
      first! >= 0 &&
      (first !== leaderEpoch || last !== first)
    )
  }
  for (const { startOffset: boundary } of epochs.entries.slice(1)) {
    if (boundary <= startOffset || boundary >= endOffset) continue
    for (const segment of new Set([segmentOf(segments, boundary - 1), segmentOf(segments, boundary)])) {
      let disputed: number | undefined
      await walkSegment(world, segment, boundary - 1, (header) => {
        if (header.baseOffset < recovery.recoveredFrom && isDisputed(header)) disputed = header.baseOffset
        return disputed === undefined && header.lastOffset < boundary
      })
      if (disputed !== undefined) return disputed
    }
  }
  return lastTrusted !== undefined && isDisputed(lastTrusted) ? lastTrusted.baseOffset : undefined
}

/** The epochs of the batches that begin below `endOffset`. */
async function epochsBelow(recovery: EpochRecovery, endOffset: number): Promise<LeaderEpochs> {
  const { world, rules, segments, startOffset, checkpointed, epochMax } = recovery
  const finder = new EpochFinder(rules, checkpointed)
  for (const segment of segments) {
    const from = Math.max(segment.baseOffset, startOffset)
    if (segment.endOffset <= from || from >= endOffset) continue
    await walkSegment(world, segment, from, (header) => {
      if (header.baseOffset < endOffset && header.lastOffset >= from) finder.add(header)
      return header.baseOffset < endOffset
    })
  }
  const found = finder.finish(epochMax)
  return new LeaderEpochs(
    found.map(({ epoch, startOffset: from }) => ({ epoch, startOffset: startOf(epoch, from, startOffset) })),
  )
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
