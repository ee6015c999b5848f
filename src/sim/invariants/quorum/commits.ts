import type { Batch } from '../../facts/batch.ts'
import { listed } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { protocolRule } from '../invariant.ts'
import { atOffset, hasBatch, isAsRecent, isMajorityOf, logEndOf, reportsCommitted } from './metadata-batches.ts'

export const committedByMajority = protocolRule('S1 committed by a majority', {
  statement: 'Metadata is committed only after a majority of the voters has flushed it.',
  source: 'Raft §5.3; KIP-595; KAFKA-10533',
  MetadataBatchCommitted: (_, { node, batch }, model) =>
    model.voterSets.isDynamic ? undefined : checkHolders(model, node, batch),
  // The voters may change between a commit and its delivery.
  QuorumHighWatermarkMoved: (_, { node, highWatermark }, model) => {
    if (!model.voterSets.isDynamic || model.quorum.partOf(node)?.role !== 'leader') return undefined
    return checkHolders(model, node, model.node(node).metadataLog.batchAt(highWatermark - 1)!)
  },
})

function checkHolders(model: Model, node: number, batch: Batch) {
  const { baseOffset, lastOffset, leaderEpoch } = batch.header
  const voters = model.voterSets.at(node)
  const present = model.voterSets.presentIn(voters)
  const holders = voters.ids.filter((voter) => {
    if (lastOffset < (model.quorum.lostBy(voter)?.flushedEnd ?? 0)) return true
    const log = model.node(voter).metadataLog
    return present.includes(voter) && log.flushedEnd > lastOffset && hasBatch(log, batch)
  })
  if (isMajorityOf(voters, holders)) return true
  const what = `metadata offsets ${baseOffset} to ${lastOffset} of epoch ${leaderEpoch}`
  const few = `only ${holders.length} of ${voters.ids.length} voters have flushed them (${listed(holders)})`
  return atOffset(baseOffset, `node ${node} reports ${what} as committed, but ${few}`)
}

/**
 * A leader is compared with what was committed in earlier epochs only, because its votes may arrive after a later epoch has begun. The
 * checks at a commit find the situation of figure 8 in the Raft paper without the crashes that would lose the record. The state holds the
 * last batch that the leader of each epoch committed, in the order of the epochs.
 */
export const leaderCompleteness = protocolRule<Map<number, Batch>>('S3 leader completeness', {
  statement:
    'A quorum leader has all metadata that was committed before its epoch, and no node without it can be elected.',
  source: 'Raft §5.4; KAFKA-12619',
  initial: () => new Map(),
  QuorumRoleChanged: (committed, { node, role, epoch }, model) => {
    const last = role === 'leader' ? [...committed].findLast(([inEpoch]) => inEpoch < epoch)?.[1] : undefined
    if (last === undefined) return undefined
    if (covers(model.node(node).metadataLog, last)) return true
    const { baseOffset, leaderEpoch } = last.header
    const what = `metadata offset ${baseOffset} of epoch ${leaderEpoch}, which was reported as committed`
    return atOffset(baseOffset, `node ${node} leads in epoch ${epoch} without ${what}`)
  },
  // An earlier leader has usually committed the same records, so the check of new batches below would not see this.
  QuorumHighWatermarkMoved: (_, { node, highWatermark }, model) => {
    const part = model.quorum.partOf(node)
    if (part?.role !== 'leader') return undefined
    const problem = ownEpochProblem(model, node, part.epoch)
    if (
      problem !== undefined &&
      model.isExcused('a quorum leader that has stopped acting', model.quorum.isChangingRole(node))
    )
      return undefined
    const what = `node ${node} raises the high watermark of the metadata log to ${highWatermark}`
    return problem === undefined || atOffset(highWatermark - 1, `${what}, but ${problem}`)
  },
  MetadataBatchCommitted: (committed, { node, batch }, model) => {
    const part = model.quorum.partOf(node)
    committed.set(part?.epoch ?? 0, batch)
    // A new leader may still be delivering what its predecessor has committed.
    const isItsOwnCommit = part?.role === 'leader' && batch.header.lastOffset >= model.quorum.highWatermark
    const problem =
      (isItsOwnCommit ? ownEpochProblem(model, node, part.epoch) : undefined) ?? rivalProblem(model, batch)
    const { baseOffset, leaderEpoch } = batch.header
    if (problem === undefined) return true
    return atOffset(baseOffset, `${reportsCommitted(node, baseOffset, leaderEpoch)}, but ${problem}`)
  },
})

function ownEpochProblem(model: Model, leader: number, epoch: number): string | undefined {
  const voters = model.voterSets.at(leader)
  const holders = voters.ids.filter((voter) => model.quorum.flushedEpochOf(voter) >= epoch)
  if (isMajorityOf(voters, holders)) return undefined
  const few = `only ${holders.length} of ${voters.ids.length} voters have flushed a record of its own epoch ${epoch}`
  return `${few}, so a node without that offset can still be elected`
}

function rivalProblem(model: Model, batch: Batch): string | undefined {
  const voting = model.voters.filter((voter) => !model.quorum.wipedVoters.has(voter))
  for (const rival of voting) {
    if (covers(model.node(rival).metadataLog, batch)) continue
    const set = model.voterSets.at(rival)
    const voters = model.voterSets
      .presentIn(set)
      .filter((voter) => voting.includes(voter) && isAsRecent(logEndOf(model, rival), logEndOf(model, voter)))
    if (isMajorityOf(set, voters))
      return `node ${rival}, which does not have it, can be elected by nodes ${listed(voters)}`
  }
  return undefined
}

/** Whether a log has the batch, or a snapshot in its place. */
function covers(log: Replica, batch: Batch): boolean {
  return log.startOffset > batch.header.baseOffset || hasBatch(log, batch)
}
