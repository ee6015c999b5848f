/**
 * The oracle of *order processing*. It counts how often each group has processed each record.
 *
 * `order-forgotten`: members commit after processing, and at the end no member has processed an acknowledged record.
 *
 *   shop: send 4.0, 4.1 → ok at offsets 0, 1
 *   billing: process 4.1; and no member of billing ever processes 4.0
 *
 * `order-processed-twice`: members commit before processing, and two of them have processed the same record.
 *
 * Records that may be gone are excused. So are records written at lost offsets, because a consumer
 * beyond the truncation continues from its old position. Repetitions are excused after commits that may have been lost,
 * or overwritten by an older one (`commits-kept.ts`), and after a reset to a log start that had moved back.
 */

import { ascending } from '../checker/anomalies.ts'
import { type Copy, gatherEvidence, type KeyEvidence } from '../checker/evidence.ts'
import { mayBeGone } from '../checker/lost-suffix.ts'
import type { Removals } from '../checker/removals.ts'
import type { Key, MemberProfile, Operation, OperationOf, PolledRecord } from '../history/operation.ts'
import { RequestCopies } from '../history/request-copies.ts'
import { acknowledgedCopy, finalReadingOf } from '../oracles/acknowledged.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'
import { mayBeForgotten, mayBeRewoundTo } from './commits-kept.ts'
import { type Commit, GroupCommits } from './group-commits.ts'

export function processedWrongly(
  operations: readonly Operation[],
  removals: Removals,
  copies: RequestCopies = new RequestCopies(undefined),
): readonly OracleFinding[] {
  const groups = new Map<string, Group>()
  for (const operation of operations) {
    if (operation.f !== 'subscribe' || operation.member === undefined) continue
    const { group, commits } = operation.member
    const { keys } = groups.get(group) ?? { keys: new Set<Key>() }
    for (const key of operation.value) keys.add(key)
    groups.set(group, { name: group, commits, keys })
  }
  const evidence = gatherEvidence(operations, removals)
  return [...groups.values()].flatMap((group) =>
    group.commits === 'after'
      ? forgotten(operations, group, evidence)
      : processedTwice(operations, group, removals, new GroupCommits(operations, copies, removals.losses)),
  )
}

interface Group extends Pick<MemberProfile, 'commits'> {
  readonly name: string
  readonly keys: Set<Key>
}

/** Finds nothing if the history has no final read, because the groups finish their work just before it. */
function forgotten(
  operations: readonly Operation[],
  { name, keys }: Group,
  evidence: readonly KeyEvidence[],
): readonly OracleFinding[] {
  if (finalReadingOf(operations) === undefined) return []
  const processed = new Set<string>()
  for (const operation of operations) {
    if (operation.f !== 'process' || operation.type !== 'ok' || operation.group !== name) continue
    for (const { key, value } of operation.value) processed.add(`${key}/${value}`)
  }
  return evidence.flatMap((ofKey) => {
    const { key, attempts } = ofKey
    if (!keys.has(key)) return []
    const missing = [...attempts.values()]
      .map((attempt) => acknowledgedCopy(ofKey, attempt))
      .filter((copy) => copy !== undefined)
      .filter((copy) => !processed.has(`${key}/${copy.value}`) && !mayBePassedOver(ofKey, copy))
    return missing.length === 0 ? [] : [forgottenFinding(name, key, missing)]
  })
}

/** Whether the record may be gone, or may have an offset that a consumer had already passed before a loss. */
function mayBePassedOver(evidence: KeyEvidence, copy: Copy): boolean {
  const isRewritten = evidence.losses.some(
    ({ fromOffset, endOffset }) => fromOffset <= copy.offset && copy.offset < endOffset,
  )
  return isRewritten || mayBeGone(evidence, copy) || evidence.removals.mayLack(evidence.key, copy)
}

function forgottenFinding(group: string, key: Key, missing: readonly Copy[]): OracleFinding {
  const values = missing.map(({ value }) => value)
  return {
    anomaly: 'order-forgotten',
    key,
    message: `No member of the group ${group} has processed the acknowledged ${values.join(', ')} of ${key}.`,
    operations: ascending(missing.map((copy) => copy.operations[0]!)),
    values,
    offsets: ascending(missing.map(({ offset }) => offset)),
  }
}

/** At most one finding for the records of one poll. */
function processedTwice(
  operations: readonly Operation[],
  { name }: Group,
  removals: Removals,
  commits: GroupCommits,
): readonly OracleFinding[] {
  const known = new Map<string, Processing>()
  const lastPollUs = new Map<number, number>()
  const findings: OracleFinding[] = []
  for (const operation of operations) {
    if (operation.f === 'poll' && operation.type === 'invoke') lastPollUs.set(operation.process, operation.timeUs)
    if (operation.f !== 'process' || operation.type !== 'invoke' || operation.group !== name) continue
    const polledUs = lastPollUs.get(operation.process) ?? 0
    let isFound = false
    for (const record of operation.value) {
      const { key, offset, value } = record
      const place = `${key}/${offset}/${value}`
      const before = known.get(place)
      const again = { operation, polledUs, commit: commits.covering(name, key, offset, operation) }
      known.set(place, again)
      if (isFound || before === undefined || mayRepeat(commits, record, [before, again], removals)) continue
      isFound = true
      findings.push(twiceFinding(record, before.operation, operation))
    }
  }
  return findings
}

/** A member processes records after it has committed them. */
interface Processing {
  readonly operation: OperationOf<'process'>
  /** When the poll that returned the records began. */
  readonly polledUs: number
  readonly commit: Commit | undefined
}

function mayRepeat(
  commits: GroupCommits,
  record: PolledRecord,
  [before, again]: readonly [Processing, Processing],
  removals: Removals,
): boolean {
  if (before.commit === undefined || again.commit === undefined) return false
  // A replaced member may do its processing later than its successor.
  const isInOrder = before.commit.invocation.generation <= again.commit.invocation.generation
  const [first, second] = isInOrder ? [before.commit, again.commit] : [again.commit, before.commit]
  const { losses } = removals
  const sinceUs = Math.min(before.polledUs, again.polledUs)
  return (
    commits.mayRepeat(first, second, record.offset) ||
    // If the group was lost along with its commits, its generations start again.
    [first, second].some((commit) => mayBeForgotten(commit, losses, again.operation)) ||
    mayBeRewoundTo(record, losses, sinceUs, again.operation) ||
    removals.mayBeResetTo(record, first.offset, [sinceUs, again.operation.timeUs])
  )
}

function twiceFinding(
  { key, offset, value }: PolledRecord,
  before: OperationOf<'process'>,
  again: OperationOf<'process'>,
): OracleFinding {
  return {
    anomaly: 'order-processed-twice',
    key,
    message: `Processes ${before.process} and ${again.process} of the group ${again.group} have both processed ${value} at offset ${offset} of ${key}, although each committed it first.`,
    operations: [before.index, again.index],
    values: [value],
    offsets: [offset],
  }
}
