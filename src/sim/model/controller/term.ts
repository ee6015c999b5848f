/**
 * What an active controller knows during its term: the metadata including its uncommitted decisions, the requests that it has not
 * responded to, and the brokers' sessions. A controller handles requests in the order of their arrival, but not always at once.
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { BrokerRegistrationRequest } from '../../../protocol/messages/62-broker-registration.ts'
import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from '../../../protocol/messages/63-broker-heartbeat.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Decoded, Message } from '../../../protocol/schema.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { TraceOf } from '../../facts/facts.ts'
import type { Cluster } from '../cluster.ts'
import type { MIN_IN_SYNC } from '../metadata/cluster-state.ts'
import { MetadataHistory, type PastState } from '../metadata/metadata-history.ts'
import type { Node } from '../nodes/node.ts'
import type { View } from '../view.ts'

type Needs = Pick<Cluster, 'nowUs' | 'metadata' | 'settings' | 'node'>

export interface ControllerRequest<Body = unknown> {
  readonly api: number
  readonly version: number
  readonly body: Body
  readonly arrivedUs: number
  /** The end of the controller's log, and the sessions, when the request arrived. */
  readonly endOffset: number
  readonly sessions: ReadonlyMap<number, Session>
  /** The brokers that the controller may fence first: their sessions may have expired, or a pending heartbeat asks for it. */
  readonly fenceable: number[]
}

export interface Session {
  readonly brokerEpoch: number
  /** When the last heartbeat arrived, or else when the term began. */
  readonly contactUs: number
  /** The offset in the last heartbeat, or −1 if there was none in this term. */
  readonly metadataOffset: number
  /** Two heartbeats were a session timeout apart, so the controller may be about to fence the broker. */
  readonly hadGap: boolean
  /** When the controller began a fencing that may include this broker. */
  readonly fencingUs?: number | undefined
  /**
   * The last heartbeat overlapped another heartbeat or a registration of this broker. The model does not follow the order in which
   * they took effect, so the session may be alive or over.
   */
  readonly isUncertain: boolean
  /** The offset that all active brokers must apply before this one may stop, or −1 outside a controlled shutdown. */
  readonly shutdownOffset: number
}

export type Term = View<TermState>

export class TermState {
  readonly node: Node
  readonly epoch: number
  readonly startedUs: number
  readonly history: MetadataHistory
  /** The last offset of the snapshot that the node has loaded, or −1. The controller assigns this offset to all its records. */
  readonly snapshotOffset: number
  readonly sessions = new Map<number, Session>()
  /** When each broker's last heartbeat got its response. Its session may last from then on. */
  readonly answeredUs = new Map<number, number>()
  readonly #model: Needs
  readonly #pending = new Map<unknown, ControllerRequest>()
  /** When each unanswered request arrived, including those of tenants, which the rest of the model does not see. */
  readonly #work = new Map<object, number>()
  /** The brokers that a heartbeat has fenced between the slices of their fencing, whose last slice may still follow. */
  readonly #overtaken = new Set<number>()

  constructor(model: Needs, node: number, epoch: number, snapshotOffset: number) {
    this.#model = model
    this.node = model.node(node)
    this.epoch = epoch
    this.startedUs = model.nowUs
    this.history = new MetadataHistory(model.metadata)
    this.snapshotOffset = snapshotOffset
    for (const [id, { brokerEpoch, isFenced }] of model.metadata.brokers) {
      if (!isFenced) this.sessions.set(id, newSession(brokerEpoch, model.nowUs))
    }
  }

  get sessionUs(): number {
    return this.node.setting('broker.session.timeout.ms') * 1000
  }

  /** The requests of one API that have no response yet, oldest first. */
  pending<Request extends Message>(api: Api<Request, Message>): readonly ControllerRequest<Decoded<Request>>[] {
    return [...this.#pending.values()].filter((request) => request.api === api.key) as never
  }

  /** Whether a request that arrived before this time has no response yet. A heartbeat is no work that others could wait for. */
  hasWorkFromBefore(timeUs: number): boolean {
    return [...this.#work.values()].some((arrivedUs) => arrivedUs < timeUs)
  }

  noteWork(request: object): void {
    this.#work.set(request, this.#model.nowUs)
  }

  /** The pending heartbeats of a broker's registration in this state. */
  heartbeats(state: PastState, id: number): readonly BrokerHeartbeatRequest[] {
    const bodies = this.pending(apis.brokerHeartbeat).map(({ body }) => body)
    return bodies.filter((one) => one.brokerId === id && one.brokerEpoch === state.brokers.get(id)?.brokerEpoch)
  }

  mayHaveExpired(id: number): boolean {
    const session = this.sessions.get(id)
    return session !== undefined && (session.hadGap || this.node.mayHaveWaited(session.contactUs, this.sessionUs))
  }

  /** Whether a broker's silence may get it fenced now. A fencing that has begun is completed, whatever the broker does meanwhile. */
  mayFence(id: number): boolean {
    return this.mayHaveExpired(id) || this.#overtaken.has(id)
  }

  /** Whether the controller has a reason to take a broker's leaderships and ISR memberships away. */
  mayRemove(state: PastState, id: number): boolean {
    const isOther = ({ brokerId, incarnationId }: BrokerRegistrationRequest): boolean =>
      brokerId === id && incarnationId !== state.brokers.get(id)?.incarnationId
    return (
      this.mayFence(id) ||
      this.#asksToLeave(state, id) ||
      this.pending(apis.brokerRegistration).some(({ body }) => isOther(body)) ||
      this.pending(apis.unregisterBroker).some(({ body }) => body.brokerId === id)
    )
  }

  #asksToLeave(state: PastState, id: number): boolean {
    return this.heartbeats(state, id).some(({ wantFence, wantShutDown }) => wantFence || wantShutDown)
  }

  /** A topic's setting as the controller resolves it. The setting has the same name for brokers. */
  topicSetting(state: PastState, topicId: Uuid, name: typeof MIN_IN_SYNC | 'unclean.leader.election.enable'): string {
    return (
      state.configsOf(state.topics.get(topicId) ?? '').get(name) ??
      state.configsOf(String(this.node.id), CONFIG_RESOURCE.broker).get(name) ??
      state.configsOf('', CONFIG_RESOURCE.broker).get(name) ??
      this.#model.settings.brokerValue(this.node.id, name, 0)
    )
  }

  allowsUnclean(state: PastState, topicId: Uuid): boolean {
    return this.topicSetting(state, topicId, 'unclean.leader.election.enable').trim().toLowerCase() === 'true'
  }

  applyRequest({ api, version, request: body }: TraceOf<'ControllerRequestStarted'>): void {
    const { nowUs } = this.#model
    const { endOffset, brokers } = this.history.current
    const sessions = new Map(this.sessions)
    const asking = this.pending(apis.brokerHeartbeat).flatMap(({ body }) => (body.wantFence ? [body.brokerId] : []))
    const fenceable = [...asking, ...[...sessions.keys()].filter((id) => this.mayFence(id))]
    this.#pending.set(body, { api, version, body, arrivedUs: nowUs, endOffset, sessions, fenceable })
    if (api !== apis.brokerHeartbeat.key) return this.noteWork(body)
    const { brokerId, brokerEpoch, currentMetadataOffset: metadataOffset } = body as BrokerHeartbeatRequest
    const broker = brokers.get(brokerId)
    if (broker?.brokerEpoch !== brokerEpoch) return
    const hadGap = !broker.isFenced && this.mayHaveExpired(brokerId)
    const session = this.sessions.get(brokerId) ?? newSession(brokerEpoch, nowUs)
    const requests = [...this.pending(apis.brokerHeartbeat), ...this.pending(apis.brokerRegistration)]
    const isUncertain = requests.some((other) => other.body !== body && other.body.brokerId === brokerId)
    this.sessions.set(brokerId, { ...session, contactUs: nowUs, metadataOffset, hadGap, isUncertain })
  }

  /** Returns the request, unless it arrived before this term. */
  applyResponse({ api, request: body, response }: TraceOf<'ControllerRequestAnswered'>): ControllerRequest | undefined {
    const request = this.#pending.get(body)
    const { brokerId, brokerEpoch, wantShutDown } = body as BrokerHeartbeatRequest
    const { errorCode: code, shouldShutDown } = response as BrokerHeartbeatResponse
    // The other requests may have been decided between the slices of a departure that has now failed.
    if (code === errorCode.KAFKA_STORAGE_ERROR && this.mayRemove(this.history.latest, brokerId))
      for (const { fenceable } of this.#pending.values()) fenceable.push(brokerId)
    this.#pending.delete(body)
    this.#work.delete(body)
    if (api !== apis.brokerHeartbeat.key || request === undefined) return request
    const session = this.sessions.get(brokerId)
    if (session?.brokerEpoch === brokerEpoch) this.answeredUs.set(brokerId, this.#model.nowUs)
    if (code !== errorCode.NONE || session?.brokerEpoch !== brokerEpoch) return request
    if (shouldShutDown) {
      if (session.isUncertain) this.sessions.set(brokerId, { ...session, shutdownOffset: -1 })
      else this.sessions.delete(brokerId)
    } else if (wantShutDown && session.shutdownOffset < 0) {
      this.sessions.set(brokerId, { ...session, shutdownOffset: this.history.current.endOffset - 1 })
    }
    return request
  }

  applyFencing(): void {
    this.#overtaken.clear()
    for (const [id, session] of this.sessions)
      this.sessions.set(id, { ...session, fencingUs: this.mayHaveExpired(id) ? this.#model.nowUs : undefined })
  }

  applyDecision({ records, after }: { readonly records: readonly MetadataRecord[]; readonly after: PastState }): void {
    for (const record of records) {
      if (!('brokerId' in record)) continue
      const id = record.brokerId
      const session = this.sessions.get(id)
      const broker = after.brokers.get(id)
      if (session === undefined) continue
      if (session.brokerEpoch !== broker?.brokerEpoch) {
        this.sessions.delete(id)
        this.#overtaken.delete(id)
      } else if (broker.isFenced) {
        const isRequested = this.#asksToLeave(after, id)
        if (isRequested && session.fencingUs !== undefined) this.#overtaken.add(id)
        else if (!isRequested && 'fenced' in record && record.fenced === 1) this.#overtaken.delete(id)
        this.sessions.set(id, { ...session, hadGap: false, fencingUs: undefined })
      }
    }
  }
}

function newSession(brokerEpoch: number, contactUs: number): Session {
  return { brokerEpoch, contactUs, metadataOffset: -1, hadGap: false, isUncertain: false, shutdownOffset: -1 }
}
