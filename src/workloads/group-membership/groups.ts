/** Chooses the groups of a plan of the workload *group membership*: their members, and the protocol that each speaks when. */

import type { MemberProfile } from '../history/operation.ts'
import type { Choose } from '../workload.ts'
import { allGroupIds, MEMBERLESS_GROUP } from './administrator.ts'

/**
 * - `classic`, `consumer`: all members speak that protocol.
 * - `mixed`: each member keeps its protocol, so classic members live in a consumer group for long.
 * - `migrating`: a rolling restart moves the members to the consumer protocol, and another moves them back.
 * - `restless`: each process of a member chooses its protocol.
 * - `redeployed`: a few static members are restarted often, each time with another protocol, subscription and assignor. Little else
 *   happens, because any rebalance would repair what a restart has left wrong.
 *
 * A plan takes consecutive entries.
 */
const kinds = [
  ...(['consumer', 'mixed', 'redeployed', 'classic', 'migrating'] as const),
  ...(['consumer', 'restless', 'redeployed', 'classic', 'mixed'] as const),
]

type Kind = (typeof kinds)[number]

const namesWithMembers = allGroupIds.filter((name) => name !== MEMBERLESS_GROUP)

export const GROUPS_MAX = namesWithMembers.length

const somePatterns = ['', 'events-[ac]', 'events-(b|late)']

export interface PlannedMember {
  readonly actor: string
  /** Whether each of its processes chooses its topic, and finds the instance id that the previous one has left to it. */
  readonly isRedeployed: boolean
  /** Whether its processes start with all topics, or with one. */
  readonly readsAll: boolean
  /** When a rolling restart reaches it, in milliseconds. */
  readonly restartsMs: readonly number[]
  /** The profile of a process that starts at this time. */
  profileAt(atMs: number): MemberProfile
}

/** The choices of one group, which differ from those of the others. */
export function chooserOfGroup(choose: Choose, ordinal: number): Choose {
  return (purpose, at, below) => choose(`group-${ordinal}.${purpose}`, at, below)
}

/** The members of the group with this ordinal, which is below `GROUPS_MAX`. Rolling restarts end before `spanMs`. */
export function chooseMembers(ofPlan: Choose, ordinal: number, spanMs: number): readonly PlannedMember[] {
  const choose = chooserOfGroup(ofPlan, ordinal)
  const pick = <T>(purpose: string, at: number, items: readonly T[]): T => items[choose(purpose, at, items.length)]!
  const group = namesWithMembers[ordinal]!
  const kind = kinds[(ofPlan('first-kind', 0, kinds.length) + ordinal) % kinds.length]!
  if (kind === 'redeployed') return chooseRedeployed(choose, group, spanMs)
  const staticOneIn = pick('static', 0, [1, 2, 2, 100])
  const readsAll = pick('reads-all', 0, [true, false])
  const usesRanges = choose('assignor', 0, 2) === 0
  // A group waits as long as its most patient member, so in a busy group only short rebalance timeouts ever expire.
  const pollsMs = pick('polls', 0, [[200], [300, 400], [400, 900, 2000]])
  const patterns = pick<readonly string[]>('patterns', 0, [[], ['events-.*'], somePatterns])
  const count = pick('members', 0, ordinal === 0 ? [3, 4, 5, 6, 12] : [2, 3, 3, 4])
  return Array.from({ length: count }, (_, index) => {
    // Now and then two members have the same instance id.
    const isStatic = choose('is-static', index, staticOneIn) === 0
    const instance = isStatic ? { instance: `desk-${choose('shares-desk', index, 6) === 0 ? 0 : index}` } : {}
    const timeouts = { sessionMs: pick('session', index, [600, 1000, 1600]), pollMs: pick('poll', index, pollsMs) }
    const usual = { group, commits: 'after', ...instance, ...timeouts } as const
    const pattern = patterns[index % Math.max(1, patterns.length)]
    const profiles: Readonly<Record<Protocol, MemberProfile>> = {
      classic: { ...usual, assignor: usesRanges ? 'range' : 'cooperative-sticky' },
      consumer: {
        ...usual,
        ...(pattern && { pattern }),
        protocol: 'consumer',
        assignor: usesRanges ? 'range' : 'uniform',
      },
    }
    const turnMs = Math.floor((spanMs * (index + 1)) / (3 * count))
    const restartsMs = kind === 'migrating' ? [turnMs + (spanMs >> 3), turnMs + (spanMs >> 1)] : []
    return {
      actor: `${group}-${index}`,
      isRedeployed: false,
      readsAll,
      restartsMs,
      profileAt: (atMs) => profiles[protocolOf(choose, kind, { index, restartsMs, atMs })],
    }
  })
}

/** The members take turns. Some restarts follow each other so soon that the next target assignment is still deferred. */
function chooseRedeployed(choose: Choose, group: string, spanMs: number): readonly PlannedMember[] {
  const pick = <T>(purpose: string, at: number, items: readonly T[]): T => items[choose(purpose, at, items.length)]!
  const count = pick('members', 0, [1, 1, 2, 3])
  const timesMs: number[] = []
  for (let atMs = 300; atMs < spanMs; atMs += pick('pause', atMs, [150, 300, 600, 1200])) timesMs.push(atMs)
  return Array.from({ length: count }, (_, index) => {
    const restartsMs = timesMs.filter((_, turn) => (turn >> 1) % count === index)
    const usual = { group, commits: 'after', instance: `desk-${index}`, sessionMs: 1000, pollMs: 900 } as const
    const profileAt = (atMs: number): MemberProfile => {
      const startMs = restartsMs.findLast((restartMs) => restartMs <= atMs) ?? index
      const usesRanges = choose('assignor', startMs, 2) === 0
      if (choose('protocol', startMs, 2) === 0)
        return { ...usual, assignor: usesRanges ? 'range' : 'cooperative-sticky' }
      const pattern = pick('pattern', startMs, ['', ...somePatterns])
      return { ...usual, ...(pattern && { pattern }), protocol: 'consumer', assignor: usesRanges ? 'range' : 'uniform' }
    }
    return { actor: `${group}-${index}`, isRedeployed: true, readsAll: false, restartsMs, profileAt }
  })
}

type Protocol = 'classic' | 'consumer'

function protocolOf(
  choose: Choose,
  kind: Exclude<Kind, 'redeployed'>,
  {
    index,
    restartsMs,
    atMs,
  }: { readonly index: number; readonly restartsMs: readonly number[]; readonly atMs: number },
): Protocol {
  switch (kind) {
    case 'mixed':
      return index % 3 === 0 ? 'consumer' : 'classic'
    case 'migrating':
      return restartsMs.filter((restartMs) => restartMs <= atMs).length === 1 ? 'consumer' : 'classic'
    case 'restless':
      return choose('protocol', atMs, 3) === 0 ? 'consumer' : 'classic'
    default:
      return kind
  }
}
