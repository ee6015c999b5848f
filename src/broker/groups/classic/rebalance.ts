/**
 * From one generation to the next: members are asked to join again, and who has not when the time is over is left behind.
 *
 * The first rebalance of a group is held back, for members of a new application come one by one (KIP-134). Source: Kafka's
 * `GroupMetadataManager` (`prepareRebalance`, `completeClassicGroupJoin`, `expirePendingSync`).
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { assert } from '../../../world/assert.ts'
import { memberCount, timeoutReasons } from '../group-lines.ts'
import { type ClassicGroup, hasEverybodyJoined, rebalanceTimeoutMs } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupEffect, JoinAnswer, JoinedMember } from './group-events.ts'
import { chooseProtocol, metadataOf } from './group-protocols.ts'
import { metadataToWrite } from './group-record.ts'
import {
  andThen,
  enter,
  forEach,
  logged,
  NO_ASSIGNMENT,
  refusedSync,
  remove,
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
  const line = logged(`rebalancing after generation ${group.generation}, because ${reason}`)
  return andThen(unchanged(group, line), (next) => prepare(next, around))
}

/** Makes all members rejoin. Members that wait in SyncGroup learn it now, the others with their next heartbeat. */
function prepare(group: ClassicGroup, around: Surroundings): Step {
  const { phase } = group
  const effects = phase.kind === 'completing' ? refuseSyncs(group, errorCode.REBALANCE_IN_PROGRESS).effects : []
  group.members.update((member) => ({ ...member, owesSync: false }))
  return andThen({ group, effects: [...effects, { type: 'cancel-timer', timer: 'sync' }] }, (next) => {
    if (phase.kind === 'empty') return holdBack(next, around)
    const preparing = enter(next, around, { kind: 'preparing', initial: undefined })
    return hasEverybodyJoined(preparing)
      ? completeJoin(preparing, around)
      : unchanged(preparing, until(rebalanceTimeoutMs(preparing)))
  })
}

/** The first rebalance waits, whoever has joined. */
function holdBack(group: ClassicGroup, around: Surroundings): Step {
  const { initialDelayMs: delayMs } = around
  const remainingMs = Math.max(rebalanceTimeoutMs(group) - delayMs, 0)
  const initial = { delayMs, remainingMs, hasNewMember: false }
  return unchanged(enter(group, around, { kind: 'preparing', initial }), until(delayMs))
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
  const reason = timeoutReasons.join(rebalanceTimeoutMs(group))
  const left = andThen(unchanged(group, { type: 'cancel-timer', timer: 'rebalance' }), (next) =>
    forEach(next, late, (rest, { id }) => remove(rest, id, reason)),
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

/** Nobody is left: that is put on record, so that the next coordinator waits for nobody. */
function becomeEmpty(group: ClassicGroup, around: Surroundings): Step {
  const generation = nextGeneration(group)
  const empty = enter({ ...group, generation, protocol: null, leaderId: null }, around, { kind: 'empty' })
  const metadata = metadataToWrite(empty, new Map())
  return unchanged(
    empty,
    { type: 'write', write: { reason: 'empty' }, metadata },
    logged(`generation ${generation} is empty`),
  )
}

/** The leader if it has joined, else the first who has; undefined where nobody has. */
function joinedLeader({ members, leaderId }: ClassicGroup): string | undefined {
  if (leaderId !== null && members.get(leaderId)?.joining !== undefined) return leaderId
  for (const { id, joining } of members.values()) if (joining !== undefined) return id
  return undefined
}

/** Everybody hears of the generation, and has the time of a rebalance to ask for its assignment. */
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
    effects: [...effects, { type: 'set-timer', timer: 'sync', delayMs: rebalanceTimeoutMs(chosen) }],
  }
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
  const reason = timeoutReasons.sync(rebalanceTimeoutMs(group))
  const left = forEach(group, silent, (next, id) => remove(next, id, reason))
  return andThen(left, (next) => rebalance(next, `${memberCount(silent.length)} did not send SyncGroup`, around))
}

/** Nobody has an assignment; who waits for one is answered with the error. */
export function refuseSyncs(group: ClassicGroup, error: ErrorCode): Step {
  const effects = [...group.members.values()].flatMap(({ syncing, id, sessionTimeoutMs }) =>
    syncing === undefined ? [] : [refusedSync(syncing, error), sessionOf(id, sessionTimeoutMs)],
  )
  group.members.update((member) => ({ ...member, syncing: undefined, assignment: NO_ASSIGNMENT }))
  return { group, effects }
}
