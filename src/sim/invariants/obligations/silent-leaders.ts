/**
 * Part of L6: a generation ends when its leader has not sent the assignment within the rebalance timeout. Whoever is answered as
 * a member of it after that shows that the coordinator still waits. Source: KAFKA-12890.
 */

import type { BrokerEvent } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { JoinGroupResponse } from '../../../protocol/messages/11-join-group.ts'
import type { SeenRequest, SeenResponse } from '../../facts/wire-tap.ts'
import type { Obliged } from './obligation.ts'

interface Owed {
  readonly leader: string | null
  readonly generationId: number
  readonly sinceUs: number
  readonly withinMs: number
}

/** What the requests of members have in common. */
interface OfGroup {
  readonly groupId: string
  readonly generationId: number
}

export class SilentLeaders {
  /** By group. */
  readonly #owed = new Map<string, Owed>()

  onEvent(obliged: Obliged, event: BrokerEvent): void {
    // A coordinator that loads its groups anew has forgotten the generation.
    if (event.type === 'BrokerStarting' || event.type === 'ReplicaRoleChanged') this.#owed.clear()
    if (event.type !== 'RequestStarted' || event.api !== apis.syncGroup.key) return
    for (const [group, owed] of this.#owed) {
      if (owed.leader === event.clientId && obliged.nowUs() <= deadlineUs(obliged, owed)) this.#owed.delete(group)
    }
  }

  /** A group that changes its protocol needs no leader. */
  onRequest({ api, body }: SeenRequest): void {
    if (api === apis.consumerGroupHeartbeat) this.#owed.delete((body as OfGroup).groupId)
  }

  /** `withinMs` is the longest rebalance timeout of any member. */
  onResponse(obliged: Obliged, { request, body }: SeenResponse, withinMs: number): void {
    const { api, clientId } = request
    this.onRequest(request)
    if (api !== apis.joinGroup && api !== apis.syncGroup && api !== apis.heartbeat) return
    if ((body as { readonly errorCode: number }).errorCode !== errorCode.NONE) return
    const { groupId, generationId: asked } = request.body as OfGroup
    if (api === apis.joinGroup) {
      const { generationId, members, skipAssignment } = body as JoinGroupResponse
      if (members.length === 0 || skipAssignment) return
      this.#owed.set(groupId, { leader: clientId, generationId, sinceUs: obliged.nowUs(), withinMs })
      return
    }
    const owed = this.#owed.get(groupId)
    if (owed === undefined || owed.generationId !== asked) return
    // A heartbeat may have been decided long before its answer left.
    if ((api === apis.heartbeat ? request.atUs : obliged.nowUs()) <= deadlineUs(obliged, owed)) return
    obliged.broken(
      `generation ${asked} of the group ${groupId} continues, although its leader ${owed.leader} sent no assignment within ${owed.withinMs} ms`,
    )
  }
}

function deadlineUs({ quietSinceUs, momentUs }: Obliged, { sinceUs, withinMs }: Owed): number {
  return Math.max(sinceUs, quietSinceUs()) + withinMs * 1000 + 2 * momentUs
}
