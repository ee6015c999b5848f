/**
 * `commit-lost`: a group member was assigned a partition and received records that the group had already committed.
 *
 *   process 1: commit orders-0 at 7, generation 3 → ok
 *   process 2: poll → orders-0 is assigned, generation 4; poll → offset 5
 *
 * It is excused if an older commit may have been applied after the newer one (`group-commits.ts`). It is also excused
 * if a power loss may have removed the commit, or if it has removed records below the group's position and the broker has
 * since sent a consumer back. So is a reset to the log start of a leader that still had deleted records.
 */

import { ascending } from '../checker/anomalies.ts'
import type { PowerLoss } from '../checker/releases.ts'
import type { Removals } from '../checker/removals.ts'
import type { Key, Operation, OperationOf, PolledRecord } from '../history/operation.ts'
import { RequestCopies } from '../history/request-copies.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'
import { type Commit, GroupCommits, type Standing } from './group-commits.ts'

export function commitsLost(
  operations: readonly Operation[],
  removals: Removals,
  copies: RequestCopies = new RequestCopies(undefined),
): readonly OracleFinding[] {
  const { losses } = removals
  const commits = new GroupCommits(operations, copies, losses)
  const members = new Map<number, Member>()
  const findings: OracleFinding[] = []
  for (const operation of operations) {
    const { process, index } = operation
    if (operation.f === 'subscribe') members.set(process, { sinceIndex: index, assigned: new Map() })
    if (operation.f === 'assign' || operation.f === 'leave') members.delete(process)
    const member = members.get(process)
    if (operation.f !== 'poll' || operation.type !== 'ok' || member === undefined) continue
    const { sinceIndex, assigned } = member
    const { news } = operation
    for (const key of news?.keys ?? []) {
      assigned.delete(key)
      if (news?.what !== 'assigned' || news.generation < 0) continue
      const successor = { generation: news.generation, sinceIndex, givenIndex: index }
      const standing = commits.before(news.group, key, successor)
      if (standing !== undefined) assigned.set(key, standing)
    }
    for (const record of operation.value) {
      const standing = assigned.get(record.key)
      assigned.delete(record.key)
      if (standing === undefined || record.offset >= standing.floor) continue
      const { commit, ceiling } = standing
      const cuts = losses.filter(({ fromOffset }) => fromOffset < ceiling)
      const isExcused =
        mayBeForgotten(commit, losses, operation) ||
        mayBeRewoundTo(record, cuts, commit.invocation.timeUs, operation) ||
        removals.mayBeResetTo(record, standing.floor, [commit.invocation.timeUs, operation.timeUs])
      if (!isExcused) findings.push(findingOf(operation, record, standing))
    }
  }
  return findings
}

interface Member {
  /** The index of the operation in which it became a member. */
  readonly sinceIndex: number
  /** The group's committed position in each assigned partition, until the first record of that partition arrives. */
  readonly assigned: Map<Key, Standing>
}

/** Whether a power loss before `later` has removed the commit, or a later one for which compaction may have removed it. */
export function mayBeForgotten(
  { invocation, key, offset }: Commit,
  losses: readonly PowerLoss[],
  later: Operation,
): boolean {
  return losses
    .filter(({ atTimeUs }) => invocation.timeUs <= atTimeUs && atTimeUs <= later.timeUs)
    .some(({ commits = [] }) =>
      commits.some((lost) => lost.group === invocation.group && lost.key === key && lost.offset >= offset),
    )
}

/** Whether a power loss may have sent a consumer back to the record, or further, between `sinceUs` and `later`. */
export function mayBeRewoundTo(
  record: PolledRecord,
  losses: readonly PowerLoss[],
  sinceUs: number,
  later: Operation,
): boolean {
  return losses
    .filter(({ key, atTimeUs }) => key === record.key && atTimeUs <= later.timeUs)
    .some(
      ({ rewinds }) =>
        rewinds?.some(({ offset, atUs }) => offset <= record.offset && sinceUs <= atUs && atUs <= later.timeUs) ?? true,
    )
}

function findingOf(poll: OperationOf<'poll'>, record: PolledRecord, { commit }: Standing): OracleFinding {
  const { key, offset, value } = record
  const { group, generation } = commit.invocation
  return {
    anomaly: 'commit-lost',
    key,
    message: `Process ${poll.process} was assigned ${key} and started at offset ${offset}, but the group ${group} had committed ${commit.offset} in generation ${generation}.`,
    operations: ascending([commit.completion!.index, poll.index]),
    values: [value],
    offsets: [offset],
  }
}
