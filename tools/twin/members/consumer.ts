/** A consumer as one of the two brokers knows it: who it is there, and what it must do next. */

import { type Api, apis } from '../../../src/protocol/apis.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import type { Message } from '../../../src/protocol/schema.ts'
import type { ConsumerAct } from './consumer-act.ts'

export interface Request {
  readonly api: Api<Message, Message>
  readonly body: Readonly<Record<string, unknown>>
}

interface Identity {
  readonly memberId: string
  readonly generationId: number
}

type Answer = Readonly<Record<string, unknown>>

const TIMEOUTS = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 }

export class Consumer {
  readonly #part: number
  readonly #group: string
  /** Of the first two: they are static members. */
  readonly #instanceId: string | null
  #wants: 'joinGroup' | 'syncGroup' | 'heartbeat' = 'joinGroup'
  #is: Identity = { memberId: '', generationId: -1 }
  #was: Identity = { memberId: '', generationId: 0 }
  #metadata = 1
  #assigns: readonly string[] = []

  constructor(number: number, group: string) {
    this.#part = number
    this.#group = group
    this.#instanceId = number < 2 ? `static-${number}` : null
  }

  get memberId(): string {
    return this.#is.memberId
  }

  request({ kind, which }: ConsumerAct): Request {
    if (kind === 'restart') this.#become({ memberId: '', generationId: -1 })
    if (kind === 'news') this.#metadata++
    if (kind === 'restart' || kind === 'join' || kind === 'news') this.#wants = 'joinGroup'
    if (kind === 'leave') return this.#leave()
    if (kind === 'commit') return this.#commit(this.#is)
    if (kind === 'as-before') return this.#asBefore(which)
    if (this.#wants === 'joinGroup') return this.#join()
    return this.#wants === 'syncGroup' ? this.#sync(this.#is) : this.#heartbeat(this.#is)
  }

  /** Goes on with an answer, as clients do. */
  hear(api: Api<Message, Message>, answer: Answer): void {
    const { errorCode: code, memberId, generationId } = answer as unknown as Identity & { readonly errorCode: number }
    const isStranger = code === errorCode.UNKNOWN_MEMBER_ID || code === errorCode.FENCED_INSTANCE_ID
    if (api.key === apis.leaveGroup.key || api.key === apis.offsetCommit.key) return
    if (code === errorCode.MEMBER_ID_REQUIRED) return this.#become({ memberId, generationId: -1 })
    if (isStranger) this.#become({ memberId: '', generationId: -1 })
    if (code !== errorCode.NONE) this.#wants = 'joinGroup'
    else if (api.key === apis.joinGroup.key) {
      this.#become({ memberId, generationId })
      this.#assigns = (answer['members'] as readonly Identity[]).map((member) => member.memberId)
      this.#wants = 'syncGroup'
    } else this.#wants = 'heartbeat'
  }

  #become(identity: Identity): void {
    if (this.#is.memberId !== '' && this.#is.generationId > 0) this.#was = this.#is
    this.#is = identity
  }

  #join(): Request {
    const protocols = ['range', 'sticky'].map((name) => ({ name, metadata: Uint8Array.of(this.#metadata) }))
    const said = { protocolType: 'consumer', protocols, reason: null, ...TIMEOUTS }
    const who = { memberId: this.#is.memberId, groupInstanceId: this.#instanceId }
    return { api: apis.joinGroup, body: { groupId: this.#group, ...who, ...said } }
  }

  #sync(as: Identity): Request {
    const assignments = this.#assigns.map((memberId) => ({ memberId, assignment: Uint8Array.of(this.#part) }))
    const protocol = { protocolType: 'consumer', protocolName: 'range', assignments }
    return { api: apis.syncGroup, body: { ...this.#named(as), ...protocol } }
  }

  #heartbeat(as: Identity): Request {
    return { api: apis.heartbeat, body: this.#named(as) }
  }

  #leave(): Request {
    const { memberId } = this.#is
    const members = [{ memberId, groupInstanceId: this.#instanceId, reason: null }]
    this.#become({ memberId: '', generationId: -1 })
    this.#wants = 'joinGroup'
    return { api: apis.leaveGroup, body: { groupId: this.#group, memberId, members } }
  }

  #commit(as: Identity): Request {
    const offset = { committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }
    const topics = [{ name: '__consumer_offsets', partitions: [{ partitionIndex: 0, ...offset }] }]
    const generation = { generationIdOrMemberEpoch: as.generationId, retentionTimeMs: -1, topics }
    return { api: apis.offsetCommit, body: { ...this.#named(as), ...generation } }
  }

  #asBefore(which: number): Request {
    const requests = [this.#heartbeat(this.#was), this.#sync(this.#was)]
    return requests[which % requests.length]!
  }

  #named({ memberId, generationId }: Identity) {
    return { groupId: this.#group, memberId, generationId, groupInstanceId: this.#instanceId }
  }
}
