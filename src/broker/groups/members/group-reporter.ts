/** Log lines about groups: every rebalance and every removed member, with the reason. */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { Clock } from '../../../world/clock.ts'
import { Complaints } from '../../observe/complaints.ts'
import type { Observer } from '../../observe/observer.ts'
import { OFFSETS_TOPIC } from '../../coordinator/internal-topic.ts'
import { shortened } from './shortened.ts'

export class GroupLines {
  readonly #observer: Observer
  readonly #complaints: Complaints

  constructor(clock: Clock, observer: Observer) {
    this.#observer = observer
    this.#complaints = new Complaints(clock, observer, 'groups')
  }

  info(groupId: string, message: string): void {
    this.#observer.info(`group ${shortened(groupId)}: ${message}`)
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

interface Identity {
  readonly id: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
}

/** A member as log lines name it. */
export function memberLabel({ id, instanceId, clientId, clientHost }: Identity): string {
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

/** Why a member is removed by LeaveGroup. Only administrators name a member by its instance id alone. */
export function leaveReason(request: { readonly memberId: string; readonly reason?: string | null }): string {
  return withClientReason(request.memberId === '' ? 'an administrator removed it' : 'it left the group', request.reason)
}

/** Why a member is removed when one of its timeouts expires. */
export const timeoutReasons = Object.freeze({
  session: (ms: number) => `it sent no heartbeat within its session timeout of ${ms} ms`,
  join: (ms: number) => `it did not rejoin within the rebalance timeout of ${ms} ms (max.poll.interval.ms)`,
  sync: (ms: number) => `it did not send SyncGroup within the rebalance timeout of ${ms} ms`,
  rebalance: (ms: number) =>
    `it did not revoke partitions within its rebalance timeout of ${ms} ms (max.poll.interval.ms)`,
})
