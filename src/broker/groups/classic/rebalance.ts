/**
 * The rebalance of a classic group: members are asked to rejoin, and those that miss the deadline are removed.
 *
 * The first rebalance is delayed, because the members of a new application start one by one (KIP-134). Source: Kafka's
 * `GroupMetadataManager` (`prepareRebalance`, `completeClassicGroupJoin`, `expirePendingSync`).
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { assert } from '../../../world/assert.ts'
import { byTimeout, memberCount } from '../members/group-reporter.ts'
import { type ClassicGroup, hasEverybodyJoined, rebalanceTimeoutMs } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupEffect, JoinAnswer, JoinedMember } from './group-events.ts'
import { chooseProtocol, metadataOf } from './group-protocols.ts'
import { metadataToWrite } from './group-record.ts'
import {
  andThen,
  enter,
  forEach,
  NO_ASSIGNMENT,
  refusedSync,
  remove,
  reported,
  type Step,
  type Surroundings,
  sessionOf,
  unchanged,
} from './group-step.ts'

/** The shortest time to wait again if no member has joined, because a rebalance timeout may be zero or negative. */
const WAIT_AGAIN_MS_MIN = 1000
const GENERATION_MAX = 2 ** 31 - 1

/** Starts a rebalance for this reason. If one is in progress, completes it if all members have joined. */
export function rebalance(group: ClassicGroup, reason: string, around: Surroundings): Step {
  if (group.phase.kind === 'preparing') return completeIfJoined(group, around)
  const report = reported({ type: 'RebalanceBegun', groupType: 'classic', generation: group.generation, reason })
  return andThen(unchanged(group, report), (next) => prepare(next, around))
}

/** Makes all members rejoin. Members that wait in SyncGroup learn it now, the others with their next heartbeat. */
function prepare(group: ClassicGroup, around: Surroundings): Step {
  const { phase } = group
  const effects = phase.kind === 'completing' ? refuseSyncs(group, errorCode.REBALANCE_IN_PROGRESS).effects : []
  group.members.update((member) => ({ ...member, owesSync: false }))
  return andThen({ group, effects: [...effects, { type: 'cancel-timer', timer: 'sync' }] }, (next) => {
    if (phase.kind === 'empty') return startInitialDelay(next, around)
    const preparing = enter(next, around, { kind: 'preparing', initial: undefined })
    return hasEverybodyJoined(preparing)
      ? completeJoin(preparing, around)
      : unchanged(preparing, until(rebalanceTimeoutMs(preparing)))
  })
}

/** The first rebalance waits for the initial delay, even if all members have joined. */
function startInitialDelay(group: ClassicGroup, around: Surroundings): Step {
  const { initialDelayMs: delayMs } = around
  const remainingMs = Math.max(rebalanceTimeoutMs(group) - delayMs, 0)
  const initial = { delayMs, remainingMs, hasNewMember: false }
  return unchanged(enter(group, around, { kind: 'preparing', initial }), until(delayMs))
}

function until(delayMs: number): GroupEffect {
  return { type: 'set-timer', timer: 'rebalance', delayMs }
}

/** Completes the rebalance if all members have joined, unless it is in its initial delay. */
export function completeIfJoined(group: ClassicGroup, around: Surroundings): Step {
  const { phase } = group
  const mayEnd = phase.kind === 'preparing' && phase.initial === undefined && hasEverybodyJoined(group)
  return mayEnd ? completeJoin(group, around) : unchanged(group)
}

/** The deadline for joining has passed. An initial delay is extended if new members have arrived during it. */
export function onRebalanceTimeout(group: ClassicGroup, around: Surroundings): Step {
  const { phase } = group
  if (phase.kind !== 'preparing') return unchanged(group)
  const { initial } = phase
  if (initial === undefined || !initial.hasNewMember || initial.remainingMs === 0) return completeJoin(group, around)
  const { delayMs, remainingMs } = initial
  const next = {
    delayMs: Math.min(around.initialDelayMs, remainingMs),
    remainingMs: Math.max(remainingMs - delayMs, 0),
    hasNewMember: false,
  }
  return unchanged({ ...group, phase: { kind: 'preparing', initial: next } }, until(next.delayMs))
}

/**
 * Forms the next generation from the members that have joined. Static members stay even if they have not, because they
 * may be restarting.
 */
export function completeJoin(group: ClassicGroup, around: Surroundings): Step {
  const late = [...group.members.values()].filter(
    (member) => member.joining === undefined && member.instanceId === null,
  )
  const removal = byTimeout('join', rebalanceTimeoutMs(group))
  const left = andThen(unchanged(group, { type: 'cancel-timer', timer: 'rebalance' }), (next) =>
    forEach(next, late, (rest, { id }) => remove(rest, id, removal)),
  )
  return andThen(left, (next) => {
    if (next.members.size === 0) return becomeEmpty(next, around)
    const leaderId = joinedLeader(next)
    if (leaderId !== undefined) return beginGeneration({ ...next, leaderId }, around)
    return unchanged(next, until(Math.max(rebalanceTimeoutMs(next), WAIT_AGAIN_MS_MIN)))
  })
}

/** A generation is an int32, and a negative one means "not a member". */
function nextGeneration({ generation }: ClassicGroup): number {
  return generation < 0 || generation === GENERATION_MAX ? 1 : generation + 1
}

/** Persists that the group is empty, so that the next coordinator does not wait for its old members. */
function becomeEmpty(group: ClassicGroup, around: Surroundings): Step {
  const generation = nextGeneration(group)
  const empty = enter({ ...group, generation, protocol: null, leaderId: null }, around, { kind: 'empty' })
  const metadata = metadataToWrite(empty, new Map())
  return unchanged(empty, reported({ type: 'GroupEmptied', groupType: 'classic', generation }), {
    type: 'write',
    write: { reason: 'empty' },
    metadata,
  })
}

/** The current leader if it has joined, otherwise the oldest member that has. Undefined if none has. */
function joinedLeader({ members, leaderId }: ClassicGroup): string | undefined {
  if (leaderId !== null && members.get(leaderId)?.joining !== undefined) return leaderId
  for (const { id, joining } of members.values()) if (joining !== undefined) return id
  return undefined
}

/** Responds to all JoinGroup requests. Members then have one rebalance timeout to send SyncGroup. */
function beginGeneration(group: ClassicGroup, around: Surroundings): Step {
  const protocol = chooseProtocol(group.members)
  assert(protocol !== undefined, 'the members of a group have a protocol in common')
  const chosen = { ...group, generation: nextGeneration(group), protocol }
  const effects = [...chosen.members.values()].flatMap((member): readonly GroupEffect[] => [
    ...(member.joining === undefined
      ? []
      : [{ type: 'answer' as const, token: member.joining, answer: joinedAnswer(chosen, member) }]),
    sessionOf(member.id, member.sessionTimeoutMs),
  ])
  chosen.members.update((member) => ({ ...member, joining: undefined, isNew: false, owesSync: true }))
  return {
    group: enter(chosen, around, { kind: 'completing', isAssigning: false }),
    effects: [
      generationReport('GenerationBegun', chosen),
      ...effects,
      { type: 'set-timer', timer: 'sync', delayMs: rebalanceTimeoutMs(chosen) },
    ],
  }
}

export function generationReport(
  type: 'GenerationBegun' | 'GenerationCompleted',
  { generation, protocol, leaderId, members }: ClassicGroup,
): GroupEffect {
  return reported({ type, generation, protocol: protocol ?? '', leaderId: leaderId ?? '', members: members.size })
}

/** The JoinGroup response for the current generation. Only the leader gets the member list. */
export function joinedAnswer(group: ClassicGroup, { id }: ClassicMember): JoinAnswer {
  const { generation, protocolType, protocol, leaderId } = group
  return {
    kind: 'join',
    error: errorCode.NONE,
    memberId: id,
    generation,
    protocolType,
    protocol,
    leaderId: leaderId ?? '',
    skipAssignment: false,
    members: id === leaderId ? joinedMembers(group) : [],
  }
}

/** The member list for the leader. */
export function joinedMembers({ members, protocol }: ClassicGroup): readonly JoinedMember[] {
  return [...members.values()].map((member) => ({
    memberId: member.id,
    instanceId: member.instanceId,
    metadata: metadataOf(member, protocol) ?? NO_ASSIGNMENT,
  }))
}

/** The deadline for SyncGroup has passed. Members that missed it are removed, and the group rebalances. */
export function onSyncTimeout(group: ClassicGroup, around: Surroundings): Step {
  const silent = [...group.members.values()].filter(({ owesSync }) => owesSync).map(({ id }) => id)
  if (silent.length === 0 || !around.rules.removesWhoNeverSyncs) return unchanged(group)
  const removal = byTimeout('sync', rebalanceTimeoutMs(group))
  const left = forEach(group, silent, (next, id) => remove(next, id, removal))
  return andThen(left, (next) => rebalance(next, `${memberCount(silent.length)} did not send SyncGroup`, around))
}

/** Clears all assignments and fails the pending SyncGroup requests. */
export function refuseSyncs(group: ClassicGroup, error: ErrorCode): Step {
  const effects = [...group.members.values()].flatMap(({ syncing, id, sessionTimeoutMs }) =>
    syncing === undefined ? [] : [refusedSync(syncing, error), sessionOf(id, sessionTimeoutMs)],
  )
  group.members.update((member) => ({ ...member, syncing: undefined, assignment: NO_ASSIGNMENT }))
  return { group, effects }
}
