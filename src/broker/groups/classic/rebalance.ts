/**
 * From one generation to the next: members are asked to join again, and who has not when the time is over is left behind.
 *
 * The first rebalance of a group is held back, for members of a new application come one by one (KIP-134). Source: Kafka's
 * `GroupMetadataManager` (`prepareRebalance`, `completeClassicGroupJoin`, `expirePendingSync`).
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import {
  type ClassicGroup,
  type ClassicMember,
  hasEverybodyJoined,
  rebalanceTimeoutMs,
  withEachMember,
} from './classic-group.ts'
import type { GroupEffect, JoinAnswer, JoinedMember } from './group-events.ts'
import { chooseProtocol, metadataOf } from './group-protocols.ts'
import { metadataToWrite } from './group-record.ts'
import {
  andThen,
  enter,
  NO_ASSIGNMENT,
  refusedSync,
  removeAll,
  type Step,
  type Surroundings,
  sessionOf,
  unchanged,
} from './group-step.ts'

/** A rebalance begins; the one under way ends, where nobody else is expected. */
export function rebalance(group: ClassicGroup, around: Surroundings): Step {
  return group.phase.kind === 'preparing' ? completeIfJoined(group, around) : prepare(group, around)
}

/** Everybody is to join again. Who waits for an assignment hears it now, the others with their next heartbeat. */
function prepare(group: ClassicGroup, around: Surroundings): Step {
  const { phase } = group
  const told = phase.kind === 'completing' ? refuseSyncs(group, errorCode.REBALANCE_IN_PROGRESS) : unchanged(group)
  const noSync = unchanged(
    withEachMember(told.group, (member) => ({ ...member, owesSync: false })),
    ...told.effects,
    { type: 'cancel-timer', timer: 'sync' },
  )
  return andThen(noSync, (next) => {
    if (phase.kind === 'empty') return holdBack(next, around)
    const preparing = enter(next, around, { kind: 'preparing', initial: undefined })
    return hasEverybodyJoined(preparing) ? completeJoin(preparing, around) : waitForOthers(preparing)
  })
}

/** The first rebalance waits, whoever has joined. */
function holdBack(group: ClassicGroup, around: Surroundings): Step {
  const { initialDelayMs: delayMs } = around
  const remainingMs = Math.max(rebalanceTimeoutMs(group) - delayMs, 0)
  const initial = { delayMs, remainingMs, hasNewMember: false }
  return unchanged(enter(group, around, { kind: 'preparing', initial }), until(delayMs))
}

function waitForOthers(group: ClassicGroup): Step {
  return unchanged(group, until(rebalanceTimeoutMs(group)))
}

function until(delayMs: number): GroupEffect {
  return { type: 'set-timer', timer: 'rebalance', delayMs }
}

/** Ends the rebalance under way where everybody has joined; one that is held back goes on. */
export function completeIfJoined(group: ClassicGroup, around: Surroundings): Step {
  const { phase } = group
  const mayEnd = phase.kind === 'preparing' && phase.initial === undefined && hasEverybodyJoined(group)
  return mayEnd ? completeJoin(group, around) : unchanged(group)
}

/** The time to join is over; but a first rebalance is held back for longer while new members come. */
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

/** Who has joined is the next generation. Static members keep their place though they have not: they may be restarting. */
export function completeJoin(group: ClassicGroup, around: Surroundings): Step {
  const late = [...group.members.values()].filter(
    (member) => member.joining === undefined && member.instanceId === null,
  )
  const left = removeAll(
    group,
    late.map(({ id }) => id),
  )
  return andThen(unchanged(left.group, { type: 'cancel-timer', timer: 'rebalance' }, ...left.effects), (next) => {
    if (next.members.size === 0) return becomeEmpty(next, around)
    const leaderId = joinedLeader(next)
    return leaderId === undefined ? waitForOthers(next) : beginGeneration({ ...next, leaderId }, around)
  })
}

/** Nobody is left: that is put on record, so that the next coordinator waits for nobody. */
function becomeEmpty(group: ClassicGroup, around: Surroundings): Step {
  const generation = group.generation + 1
  const empty = enter({ ...group, generation, protocol: null, leaderId: null }, around, { kind: 'empty' })
  const metadata = metadataToWrite(empty, new Map())
  return unchanged(empty, { type: 'write', write: { reason: 'empty' }, metadata })
}

/** The leader if it has joined, else the first who has; undefined where nobody has. */
function joinedLeader({ members, leaderId }: ClassicGroup): string | undefined {
  if (leaderId !== null && members.get(leaderId)?.joining !== undefined) return leaderId
  for (const { id, joining } of members.values()) if (joining !== undefined) return id
  return undefined
}

/** Everybody hears of the generation, and has the time of a rebalance to ask for its assignment. */
function beginGeneration(group: ClassicGroup, around: Surroundings): Step {
  const chosen = { ...group, generation: group.generation + 1, protocol: chooseProtocol(group) }
  const effects = [...chosen.members.values()].flatMap((member): readonly GroupEffect[] => [
    ...(member.joining === undefined
      ? []
      : [{ type: 'answer' as const, token: member.joining, answer: joinedAnswer(chosen, member) }]),
    sessionOf(member.id, member.sessionTimeoutMs),
  ])
  const told = withEachMember(chosen, (member) => ({ ...member, joining: undefined, isNew: false, owesSync: true }))
  return unchanged(enter(told, around, { kind: 'completing', isAssigning: false }), ...effects, {
    type: 'set-timer',
    timer: 'sync',
    delayMs: rebalanceTimeoutMs(told),
  })
}

/** What a member is told of the present generation; the leader is told of everybody. */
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

/** Everybody, for whoever assigns. */
export function joinedMembers({ members, protocol }: ClassicGroup): readonly JoinedMember[] {
  return [...members.values()].map((member) => ({
    memberId: member.id,
    instanceId: member.instanceId,
    metadata: metadataOf(member, protocol) ?? NO_ASSIGNMENT,
  }))
}

/** The time to ask for an assignment is over: who has not is gone, and the others share its part. */
export function onSyncTimeout(group: ClassicGroup, around: Surroundings): Step {
  const silent = [...group.members.values()].filter(({ owesSync }) => owesSync).map(({ id }) => id)
  if (silent.length === 0 || !around.rules.removesWhoNeverSyncs) return unchanged(group)
  return andThen(removeAll(group, silent), (next) => rebalance(next, around))
}

/** Nobody has an assignment; who waits for one is answered with the error. */
export function refuseSyncs(group: ClassicGroup, error: ErrorCode): Step {
  const effects = [...group.members.values()].flatMap(({ syncing, id, sessionTimeoutMs }) =>
    syncing === undefined ? [] : [refusedSync(syncing, error), sessionOf(id, sessionTimeoutMs)],
  )
  const without = withEachMember(group, (member) => ({ ...member, syncing: undefined, assignment: NO_ASSIGNMENT }))
  return unchanged(without, ...effects)
}
