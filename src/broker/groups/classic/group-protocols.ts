/** Chooses and compares the protocols of members. It does not interpret their metadata. */

import { areSameBytes } from '../../../protocol/bytes.ts'
import type { ClassicMember, MemberProtocol } from './classic-member.ts'

/** The members of a group, as far as the choice of a protocol depends on them. */
interface Voters {
  values(): Iterable<ClassicMember>
  allSupport(protocol: string): boolean
}

/**
 * The protocol of the next generation. Each member votes for its favourite among the protocols that all members support.
 * Returns undefined if there is none, which JoinGroup prevents and only stored records can cause.
 */
export function chooseProtocol(members: Voters): string | undefined {
  const votes = new Map<string, number>()
  for (const { protocols } of members.values()) {
    const name = protocols.find((each) => members.allSupport(each.name))?.name
    if (name === undefined) return undefined
    votes.set(name, (votes.get(name) ?? 0) + 1)
  }
  return votes.size === 0 ? undefined : [...votes].reduce((best, each) => (each[1] > best[1] ? each : best))[0]
}

/** The distinct names of the protocols. */
export function protocolNames(protocols: readonly MemberProtocol[]): ReadonlySet<string> {
  return new Set(protocols.map(({ name }) => name))
}

/** The member's metadata for a protocol, or undefined if it does not support it. */
export function metadataOf({ protocols }: ClassicMember, protocol: string | null): Uint8Array | undefined {
  return protocols.find(({ name }) => name === protocol)?.metadata
}

/** Whether two lists have the same protocols with the same metadata, in the same order. */
export function areSameProtocols(one: readonly MemberProtocol[], other: readonly MemberProtocol[]): boolean {
  if (one === other) return true
  if (one.length !== other.length) return false
  return one.every(({ name, metadata }, at) => name === other[at]!.name && areSameBytes(metadata, other[at]!.metadata))
}
