/** Readable names for the members of groups, in timelines and in the messages of violations. */

import type { Listeners } from '../model/facts.ts'

/** Ids that are shorter could occur in other words, and are readable anyway. */
const ID_LENGTH_MIN = 14

/** Replaces the random ids of group members by the names of their clients. A client's second member is `worker-1#2`. */
export class MemberNames {
  readonly #names = new Map<string, string>()
  readonly #counts = new Map<string, number>()

  readonly listeners: Listeners = {
    MemberIdIssued: ({ memberId, clientId }) => this.#add(memberId, clientId),
    MemberJoined: ({ memberId, clientId }) => this.#add(memberId, clientId),
    ConsumerGroupHeartbeatRequest: ({ body, request }) => this.#add(body.memberId, request.clientId ?? ''),
  }

  replaceIn(text: string): string {
    let named = text
    for (const [id, name] of this.#names) named = named.replaceAll(id, () => name)
    return named
  }

  #add(memberId: string, clientId: string): void {
    if (memberId.length < ID_LENGTH_MIN || clientId === '' || this.#names.has(memberId)) return
    const count = (this.#counts.get(clientId) ?? 0) + 1
    this.#counts.set(clientId, count)
    this.#names.set(memberId, count === 1 ? clientId : `${clientId}#${count}`)
  }
}
