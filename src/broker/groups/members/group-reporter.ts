/** Reports the decisions about groups: as trace events and named states, and as log lines with the reason. */

import { OFFSETS_TOPIC, SHARE_STATE_TOPIC } from '../../../protocol/constants.ts'
import { type ErrorCode, errorCode, errorName } from '../../../protocol/errors.ts'
import type { Clock } from '../../../world/clock.ts'
import { Complaints } from '../../observe/complaints.ts'
import type { GroupChange, MemberIdentity, MemberTimeout, RemovalCause } from '../../observe/group-events.ts'
import type { Observer } from '../../observe/observer.ts'
import type { StateName } from '../../observe/states.ts'
import { shortened } from './shortened.ts'

export class GroupReporter {
  readonly #observer: Observer
  readonly #complaints: Complaints

  constructor(clock: Clock, observer: Observer) {
    this.#observer = observer
    this.#complaints = new Complaints(clock, observer, 'groups')
  }

  report(group: string, change: GroupChange): void {
    const line = lineOf(change)
    if (line !== undefined) this.#observer.info(`group ${shortened(group)}: ${line}`)
    if (!this.#observer.watching) return
    this.#observer.tell({ group, ...change })
    const state = stateAfter(change)
    if (state !== undefined) this.enter(group, state)
  }

  enter(group: string, state: StateName): void {
    this.#observer.enter(state, { group })
  }

  /** Warns that a share group is waiting for a share coordinator. Its members only see that partitions are missing. */
  notInitialized(groupId: string, error: ErrorCode): void {
    this.#complaints.warn(
      `group ${shortened(groupId)}: some partitions are not assigned yet, because their state could not be created in ` +
        `${SHARE_STATE_TOPIC} (${errorName(error)}); the next heartbeat tries again`,
    )
  }

  /** Warns that a share group has lost its progress in a partition. */
  stateLost(groupId: string, partition: string): void {
    this.#complaints.warn(
      `group ${shortened(groupId)}: ${SHARE_STATE_TOPIC} had no state for ${partition}, so the group starts there again as ` +
        'share.auto.offset.reset says; to start elsewhere, stop its members and set its offsets',
    )
  }

  /** Warns if a write failed because of its size. Clients only see UNKNOWN_SERVER_ERROR, and retrying does not help. */
  written(groupId: string, error: ErrorCode): void {
    if (error !== errorCode.UNKNOWN_SERVER_ERROR) return
    this.#complaints.warn(
      `group ${shortened(groupId)}: its members, subscriptions and assignments do not fit in one record batch; ` +
        `raise max.message.bytes of the topic ${OFFSETS_TOPIC}`,
    )
  }
}

/** The log line for a change. Returns undefined if it has none. */
export function lineOf(change: GroupChange): string | undefined {
  switch (change.type) {
    case 'MemberRemoved':
      return `removed ${memberLabel({ ...change, id: change.memberId })}: ${change.reason}`
    case 'RebalanceBegun': {
      const when = change.groupType === 'classic' ? 'after generation' : 'to epoch'
      return `rebalancing ${when} ${change.generation}, because ${change.reason}`
    }
    case 'GenerationCompleted': {
      const about = `protocol ${shortened(change.protocol)}, leader ${shortened(change.leaderId)}`
      return `generation ${change.generation} is stable with ${memberCount(change.members)} (${about})`
    }
    case 'GroupEmptied':
      return `${change.groupType === 'classic' ? 'generation' : 'epoch'} ${change.generation} is empty`
    case 'GroupConverted':
      return change.groupType === 'consumer'
        ? 'upgraded to the consumer protocol'
        : 'downgraded to the classic protocol, because no member uses the consumer protocol any more'
    default:
      return undefined
  }
}

const memberStates = {
  stable: undefined,
  revoking: 'member-revoking',
  waiting: 'member-awaiting-partitions',
  away: 'static-member-away',
} as const

function stateAfter(change: GroupChange): StateName | undefined {
  switch (change.type) {
    case 'MemberIdIssued':
      return 'member-id-pending'
    case 'MemberJoined':
      return change.replacedId === undefined ? undefined : 'static-member-replaced'
    case 'RebalanceBegun':
      return change.groupType === 'classic' ? 'awaiting-joins' : undefined
    case 'GenerationBegun':
      return 'awaiting-assignment'
    case 'MemberReconciled':
      return memberStates[change.state]
    case 'GroupConverted':
      return 'group-converted'
    default:
      return undefined
  }
}

/** A member of either protocol. */
interface Member extends Omit<MemberIdentity, 'memberId'> {
  readonly id: string
}

export function identityOf({ id, instanceId, clientId, clientHost }: Member): MemberIdentity {
  return { memberId: id, instanceId, clientId, clientHost }
}

/** A member as log lines name it. */
export function memberLabel({ id, instanceId, clientId, clientHost }: Member): string {
  const instance = instanceId === null ? '' : `, instance id ${shortened(instanceId)}`
  return `member ${shortened(id)} (client id ${shortened(clientId)}, host ${clientHost.replace(/^\//, '')}${instance})`
}

export function memberCount(members: number): string {
  return members === 1 ? '1 member' : `${members} members`
}

/** A reason, followed by the one that the client gave, if any (KIP-800). */
export function withClientReason(reason: string, clientReason: string | null | undefined): string {
  return clientReason ? `${reason} (the client says: ${shortened(clientReason)})` : reason
}

/** Why a member is removed. */
export interface Removal {
  readonly cause: RemovalCause
  /** A clause for the log. */
  readonly reason: string
}

export function memberRemoved(member: Member, removal: Removal): GroupChange {
  return { type: 'MemberRemoved', ...identityOf(member), ...removal }
}

/** A static member takes the place of its previous incarnation. */
export function memberReplaced(previous: Member, member: Member): readonly GroupChange[] {
  const reason = `member ${shortened(member.id)} joined with its instance id`
  return [
    memberRemoved(previous, { cause: 'replacement', reason }),
    { type: 'MemberJoined', ...identityOf(member), replacedId: previous.id },
  ]
}

/** A removal by LeaveGroup. Only administrators name a member by its instance id alone. */
export function byLeave(request: { readonly memberId: string; readonly reason?: string | null }): Removal {
  const reason = request.memberId === '' ? 'an administrator removed it' : 'it left the group'
  return { cause: 'leave', reason: withClientReason(reason, request.reason) }
}

export function byTimeout(cause: MemberTimeout, ms: number): Removal {
  const reasons = {
    session: `it sent no heartbeat within its session timeout of ${ms} ms`,
    join: `it did not rejoin within the rebalance timeout of ${ms} ms (max.poll.interval.ms)`,
    sync: `it did not send SyncGroup within the rebalance timeout of ${ms} ms`,
    rebalance: `it did not revoke partitions within its rebalance timeout of ${ms} ms (max.poll.interval.ms)`,
  }
  return { cause, reason: reasons[cause] }
}
