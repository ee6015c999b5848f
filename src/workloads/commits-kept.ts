/**
 * `commit-lost`: a member of a group was given a partition, and records that the group had committed before.
 *
 *   process 1: commit orders-0 at 7, generation 3 → ok
 *   process 2: poll → orders-0 is assigned, generation 4; poll → offset 5
 *
 * Excused: an older commit that may have been carried out behind the newer one (`group-commits.ts`); a loss of power that may have
 * taken the commit, or records below it, for a position that is not in the log goes back to its start.
 */

import { ascending } from './checker/anomalies.ts'
import type { LostSuffix } from './checker/lost-suffix.ts'
import { type Commit, GroupCommits, type Standing } from './group-commits.ts'
import type { CommittedPosition, Key, Operation, OperationOf, PolledRecord } from './history/operation.ts'
import type { OracleFinding } from './oracle-anomalies.ts'
import { RequestCopies } from './request-copies.ts'

/** Where groups keep what they have committed. */
const offsetsTopic = '__consumer_offsets'

export function commitsLost(
  operations: readonly Operation[],
  excuses: readonly LostSuffix[],
  copies: RequestCopies = new RequestCopies(undefined),
): readonly OracleFinding[] {
  const commits = new GroupCommits(operations, copies)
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
      const { commit } = standing
      const isExcused = mayBeForgotten(commit, excuses, operation) || mayHaveEndedBefore(commit, excuses, operation)
      if (!isExcused) findings.push(findingOf(operation, record, standing))
    }
  }
  return findings
}

interface Member {
  /** Index of the operation in which it became one. */
  readonly sinceIndex: number
  /** Where the group stood in what it was assigned, until the first record of that comes. */
  readonly assigned: Map<Key, Standing>
}

/** Whether a loss of power before `later` may have taken a commit. */
export function mayBeForgotten({ invocation }: Commit, excuses: readonly LostSuffix[], later: Operation): boolean {
  return excuses.some(
    ({ key, atTimeUs }) => key.startsWith(offsetsTopic) && invocation.timeUs <= atTimeUs && atTimeUs <= later.timeUs,
  )
}

/** Whether the log may have ended before the offset at some time before `later`: who stood there begins anew. */
export function mayHaveEndedBefore(
  { key, offset }: CommittedPosition,
  excuses: readonly LostSuffix[],
  later: Operation,
): boolean {
  return excuses.some((loss) => loss.key === key && loss.fromOffset < offset && loss.atTimeUs <= later.timeUs)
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
