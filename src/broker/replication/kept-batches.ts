/**
 * Appends batches that a follower has kept during its repair, for offsets that its leader cannot read. So replicas that are damaged at
 * different offsets repair each other: the follower gets in sync and takes over, and the former leader then copies from it.
 *
 * The leader may have changed since the follower kept them. They count only if the leader's log has their epoch at their offsets,
 * because the same epoch at the same offset means the same batch (KIP-101).
 */

import { apis } from '../../protocol/apis.ts'
import { joined } from '../../protocol/bytes.ts'
import { errorCode } from '../../protocol/errors.ts'
import { batchLastOffset } from '../../protocol/record-batch.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { asDiskError } from '../log/files.ts'
import { appendAll, type Failure } from './follower-answer.ts'
import type { RangeQuestion } from './leader-range.ts'
import type { Partition } from './partition.ts'
import type { EpochEnd, FetchPosition, ReplicationRules } from './rules.ts'

export interface KeptSurroundings {
  readonly world: World
  readonly rules: ReplicationRules
  readonly question: RangeQuestion
  /** Whether the caller still fetches for the partition. */
  readonly isCurrent: () => boolean
}

/**
 * Calls `done` without an argument if it has appended batches, and otherwise with the leader's failure or its own. There is no call
 * if the follower has moved on meanwhile.
 */
export function appendKeptBatches(
  { world, rules, question, isCurrent }: KeptSurroundings,
  partition: Partition,
  failure: Failure,
  done: (failure: Failure | undefined) => void,
): void {
  const position = partition.asFollower.fetchPosition
  if (position === undefined || !partition.log.damage.kept.mayRead(position.offset)) return done(failure)
  const finish = (outcome: () => Failure | undefined): void => {
    const now = partition.asFollower.fetchPosition
    if (now !== undefined && rules.isAnswerTo(position, now) && isCurrent()) done(outcome())
  }
  world.promises.mark()
  world.promises.whenSettled(
    findKeptBatches(world, question, partition, position),
    (batches) =>
      finish(() => (batches === undefined ? failure : appendAll(world.codecs, partition, position, batches))),
    (error) => {
      const { message } = asDiskError(error)
      finish(() => ({ kind: 'failed', problem: `${failure.problem}, and ${message}` }))
    },
  )
}

/** The batches that continue the log at this position, or undefined. @throws {DiskError} if a kept file cannot be read. */
async function findKeptBatches(
  { promises }: World,
  { peers, address, nodeId, timeoutMs }: RangeQuestion,
  { topic, index: partition, log }: Partition,
  { offset, leaderEpoch: currentLeaderEpoch }: FetchPosition,
): Promise<Uint8Array | undefined> {
  const askEnd = (leaderEpoch: number) =>
    promised<EpochEnd | undefined>(promises, (done) => {
      const topics = [{ topic, partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }]
      peers.request(
        address,
        apis.offsetForLeaderEpoch,
        () => ({ replicaId: nodeId, topics }),
        timeoutMs,
        (_error, response) => {
          const end = response?.topics[0]?.partitions[0]
          const isKnown = end?.errorCode === errorCode.NONE && end.endOffset >= 0
          done(undefined, isKnown ? { epoch: end.leaderEpoch, endOffset: end.endOffset } : undefined)
        },
      )
    })
  const kept = await log.damage.kept.read(offset, log.mayHaveGaps)
  if (kept === undefined || kept.leaderEpoch < (log.epochs.latest ?? 0)) return undefined
  const { leaderEpoch, baseOffset, batches } = kept
  const end = await askEnd(leaderEpoch)
  const start = leaderEpoch === (log.epochs.latest ?? 0) ? baseOffset : (await askEnd(leaderEpoch - 1))?.endOffset
  if (end?.epoch !== leaderEpoch || start === undefined || start > baseOffset) return undefined
  const shared = batches.filter((batch) => batchLastOffset(batch, 0) < end.endOffset)
  return shared.length === 0 ? undefined : joined(shared)
}
