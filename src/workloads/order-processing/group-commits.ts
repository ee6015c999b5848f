/**
 * The commits of group members by partition, and the lowest position at which a member may start when it is assigned a
 * partition.
 *
 * Within one generation, the commit that is applied last counts. That need not be the last one invoked: a client
 * without a response sends its request again, and the first copy may arrive after later commits. A later generation
 * comes after all of them, because commits of an earlier one are then refused. But an empty group that changes its
 * protocol restarts its generations. Once a group has had members of both protocols, a successor need only see what was
 * committed before it subscribed.
 *
 * The consumer protocol still accepts an earlier epoch from a member that has kept the partition (KIP-1251). There, generations do
 * not order the commits of one member.
 *
 * A power loss can also return a group to an earlier generation. The group then gives out generations and partitions a second
 * time, and it accepts the commits of a member that still holds a partition from before, because Kafka checks only the
 * member's generation. The generation of such a commit says nothing about its order.
 */

import { getOrInsert } from '../../world/maps.ts'
import type { PowerLoss } from '../checker/releases.ts'
import type { CommittedPosition, Key, Operation, OperationOf } from '../history/operation.ts'
import { commitSubject, type RequestCopies } from '../history/request-copies.ts'

/** A commit of one partition's position. Without a completion its outcome is unknown. */
export interface Commit extends CommittedPosition {
  readonly invocation: OperationOf<'commit'>
  readonly completion: OperationOf<'commit'> | undefined
  /** The member got the partition before a power loss rolled its group back, and the commit may have been applied after that. */
  readonly isFromLostAssignment: boolean
}

/** A member that must see earlier commits: it was assigned the partition in this generation. */
export interface Successor {
  readonly generation: number
  /** The indexes of the operations in which it became a member and in which it was assigned the partition. */
  readonly sinceIndex: number
  readonly givenIndex: number
}

/** A group's committed position in a partition. */
export interface Standing {
  readonly commit: Commit
  /** The lowest and the highest position that may count in its place. */
  readonly floor: number
  readonly ceiling: number
}

export class GroupCommits {
  readonly #copies: RequestCopies
  /** By group and partition, in the order of their invocations. */
  readonly #commits = new Map<string, Commit[]>()
  /** For each group, the index of the first subscription with a different protocol than the group started with. */
  readonly #mixedSince: ReadonlyMap<string, number>
  /** The groups that have had a member of the consumer protocol. */
  readonly #consumerGroups = new Set<string>()

  constructor(operations: readonly Operation[], copies: RequestCopies, losses: readonly PowerLoss[]) {
    this.#copies = copies
    this.#mixedSince = protocolChanges(operations)
    const open = new Map<number, OperationOf<'commit'>>()
    const completions = new Map<Operation, OperationOf<'commit'>>()
    for (const operation of operations) {
      if (operation.f === 'subscribe' && operation.member?.protocol === 'consumer')
        this.#consumerGroups.add(operation.member.group)
      if (operation.f !== 'commit') continue
      const invocation = open.get(operation.process)
      if (operation.type === 'invoke') open.set(operation.process, operation)
      else if (invocation !== undefined) completions.set(invocation, operation)
    }
    /** When each process was last assigned each partition. */
    const assignedUs = new Map<string, number>()
    for (const operation of operations) {
      if (operation.f === 'poll' && operation.news?.what === 'assigned') {
        for (const key of operation.news.keys) assignedUs.set(`${operation.process}/${key}`, operation.timeUs)
      }
      if (operation.f !== 'commit' || operation.type !== 'invoke') continue
      const completion = completions.get(operation)
      // A commit that certainly failed does not count.
      if (completion?.type === 'fail') continue
      for (const position of operation.value) {
        const sinceUs = assignedUs.get(`${operation.process}/${position.key}`) ?? 0
        const untilUs = completion?.type === 'ok' ? completion.timeUs : Infinity
        const isFromLostAssignment = losses.some(
          ({ groups = [], atTimeUs }) => groups.includes(operation.group) && sinceUs <= atTimeUs && atTimeUs <= untilUs,
        )
        this.#of(operation.group, position.key).push({
          ...position,
          invocation: operation,
          completion,
          isFromLostAssignment,
        })
      }
    }
  }

  /**
   * The last acknowledged commit that a successor must see, and the positions that may count in its place.
   * Returns undefined if there is no such commit.
   */
  before(group: string, key: Key, successor: Successor): Standing | undefined {
    const isMixed = (this.#mixedSince.get(group) ?? Infinity) < successor.givenIndex
    const isOlder = ({ invocation, isFromLostAssignment }: Commit): boolean =>
      !isMixed && !isFromLostAssignment && invocation.generation < successor.generation
    const earlier = this.#of(group, key).filter(
      (each) =>
        each.invocation.index <
        (isOlder(each) || each.isFromLostAssignment ? successor.givenIndex : successor.sinceIndex),
    )
    const acknowledged = earlier.filter(
      (each) => each.completion?.type === 'ok' && (isOlder(each) || each.completion.index < successor.sinceIndex),
    )
    const latest = Math.max(...acknowledged.map(({ invocation }) => invocation.generation))
    const commit = acknowledged.findLast(({ invocation }) => invocation.generation === latest)
    if (commit === undefined) return undefined
    const rivals = earlier.filter((other) => this.#mayCountAfter(other, commit))
    // Whatever their generation, because the group may have restarted its generations.
    const later = this.#of(group, key).filter(
      ({ invocation: { index } }) => commit.invocation.index < index && index < successor.givenIndex,
    )
    const offsets = [commit, ...rivals].map(({ offset }) => offset)
    return { commit, floor: Math.min(...offsets), ceiling: Math.max(...offsets, ...later.map(({ offset }) => offset)) }
  }

  /** The last commit of a process before an operation, if it covers the offset and was acknowledged. */
  covering(group: string, key: Key, offset: number, { process, index }: Operation): Commit | undefined {
    const last = this.#of(group, key).findLast(
      ({ invocation }) => invocation.process === process && invocation.index < index,
    )
    return last !== undefined && last.offset > offset && last.completion?.type === 'ok' ? last : undefined
  }

  /**
   * Whether the second commit may cause the record at the offset to be delivered again, although the first one covers
   * it.
   */
  mayRepeat(first: Commit, second: Commit, offset: number): boolean {
    if (first.isFromLostAssignment || second.isFromLostAssignment) return true
    return this.#of(first.invocation.group, first.key).some(
      (other) =>
        other.offset <= offset &&
        other.invocation.process !== second.invocation.process &&
        (other.isFromLostAssignment || other.invocation.generation <= second.invocation.generation) &&
        this.#mayCountAfter(other, first),
    )
  }

  /** Whether `other` may have been applied after `commit`. */
  #mayCountAfter(other: Commit, commit: Commit): boolean {
    const { invocation, completion } = other
    const isOfSameMember =
      invocation.subscription !== undefined && invocation.subscription === commit.invocation.subscription
    const mayCross = isOfSameMember && this.#consumerGroups.has(invocation.group)
    const areOrdered = !mayCross && !other.isFromLostAssignment && !commit.isFromLostAssignment
    if (other === commit || (areOrdered && invocation.generation < commit.invocation.generation)) return false
    if (invocation.index > commit.invocation.index) return true
    const asked = { fromUs: invocation.timeUs, toUs: completion?.timeUs ?? Number.MAX_SAFE_INTEGER }
    return this.#copies.mayActAfter(commitSubject(invocation.group, other), asked, commit.invocation.timeUs)
  }

  #of(group: string, key: Key): Commit[] {
    const name = `${group}/${key}`
    return getOrInsert(this.#commits, name, () => [])
  }
}

function protocolChanges(operations: readonly Operation[]): ReadonlyMap<string, number> {
  const first = new Map<string, string>()
  const changes = new Map<string, number>()
  for (const operation of operations) {
    if (operation.f !== 'subscribe' || operation.member === undefined) continue
    const { group, protocol = 'classic' } = operation.member
    if (!first.has(group)) first.set(group, protocol)
    if (first.get(group) !== protocol && !changes.has(group)) changes.set(group, operation.index)
  }
  return changes
}
