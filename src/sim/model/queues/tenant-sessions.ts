/** The share sessions of tenants at one process. The model does not follow their requests, but they count towards the limit. */

import type { BrokerEvent } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import { joined } from '../../../protocol/bytes.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { decodeResponse } from '../../../protocol/headers.ts'
import type { ShareFetchRequest } from '../../../protocol/messages/78-share-fetch.ts'
import { SHARE_SESSION_EPOCH } from '../../../protocol/messages/79-share-acknowledge.ts'

export class TenantSessions {
  /** The request that has opened each session, by group and member. */
  readonly #openers = new Map<string, object>()

  get size(): number {
    return this.#openers.size
  }

  /** `hasRoom` says whether the broker may open another session. A request that is denied gets its response at once. */
  apply(event: BrokerEvent, hasRoom: () => boolean): void {
    if (event.type !== 'RequestStarted' && event.type !== 'RequestAnswered') return
    const { api, request } = event
    if (api !== apis.shareFetch.key || request === undefined) return
    const { groupId, memberId, shareSessionEpoch } = request.body as ShareFetchRequest
    const key = `${groupId}/${memberId}`
    if (event.type === 'RequestStarted') {
      const isNew = shareSessionEpoch === SHARE_SESSION_EPOCH.open && !this.#openers.has(key)
      if (isNew && hasRoom()) this.#openers.set(key, request)
    } else if (this.#openers.get(key) === request && event.response !== undefined) {
      const frame = joined(event.response as readonly Uint8Array[])
      const { body } = decodeResponse(apis.shareFetch, request.version, frame, 4)
      if (body.errorCode !== errorCode.NONE) this.#openers.delete(key)
    }
  }

  applyEnd(group: string, member: string): void {
    this.#openers.delete(`${group}/${member}`)
  }
}
