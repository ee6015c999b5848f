/** The share sessions and loaded share partitions of one process, and what each request must do with them. Source: KIP-932. */

import type { SharePartitionKey } from '../../../broker/coordinator/share-state-client.ts'
import type { BrokerEvent, TracedRequest } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { ShareFetchRequest } from '../../../protocol/messages/78-share-fetch.ts'
import { SHARE_SESSION_EPOCH, type ShareAcknowledgeRequest } from '../../../protocol/messages/79-share-acknowledge.ts'
import type { TraceOf } from '../../facts/facts.ts'
import type { Cluster } from '../cluster.ts'
import { codesIf, codesOf } from '../error-codes.ts'
import type { Node } from '../nodes/node.ts'
import { type Acknowledged, applyAcknowledgements, areMalformed, ownershipErrors } from './acknowledgements.ts'
import type { LoadedQueue } from './loaded-queue.ts'
import type { Queue } from './queue.ts'
import {
  type AcknowledgedPart,
  closesSession,
  hasAcknowledgements,
  isMalformed,
  type ShareCall,
  type ShareSession,
} from './share-call.ts'
import { partitionsIn } from './state-coordinators.ts'
import { TenantSessions } from './tenant-sessions.ts'

export class ShareLeader {
  readonly node: Node
  readonly sessions = new Set<ShareSession>()
  readonly tenantSessions = new TenantSessions()
  readonly loaded = new Map<Queue, LoadedQueue>()
  readonly calls = new Map<TracedRequest, ShareCall>()
  readonly #model: Cluster
  readonly #queueOf: (key: SharePartitionKey) => Queue

  constructor(model: Cluster, node: number, queueOf: (key: SharePartitionKey) => Queue) {
    this.#model = model
    this.node = model.node(node)
    this.#queueOf = queueOf
  }

  sessionOf(group: string | null, member: string | null): ShareSession | undefined {
    return [...this.sessions].find((one) => one.group === group && one.member === member)
  }

  hasSessionOf(group: string): boolean {
    return [...this.sessions].some((one) => one.group === group)
  }

  /** The unanswered fetches that may still acquire records of a partition for a member. */
  fetchesOf(member: string, queue: Queue): readonly ShareCall[] {
    return [...this.calls.values()].filter(({ session, fetched }) => {
      const { error, acquired } = fetched.get(queue) ?? {}
      return session?.member === member && session.end === undefined && fetched.has(queue) && !error && !acquired
    })
  }

  applyRequest({ api, clientId, correlationId, request }: TraceOf<'RequestStarted'>): ShareCall {
    const { nowUs, metadataHistory } = this.#model
    const body = request!.body as ShareAcknowledgeRequest
    const call: ShareCall = {
      clientId,
      correlationId,
      version: request!.version,
      body,
      fetch: api === apis.shareFetch.key ? (body as ShareFetchRequest) : undefined,
      startedUs: nowUs,
      readUs: this.node.diskReadUs,
      imageEnd: this.node.imageEnd,
      mayBeThrottled: [...metadataHistory.at(this.node.imageEnd).security.quotas.keys()].some((name) =>
        name.startsWith('consumer_byte_rate'),
      ),
      errors: [],
      subscribedUs: 0,
      acknowledged: new Map(),
      fetched: new Map(),
      isAlone: true,
    }
    const isOff = !this.#catalog.state.features.get('share.version')
    call.errors = codesIf({ INVALID_REQUEST: isMalformed(call), UNSUPPORTED_VERSION: isOff })
    if (call.errors.length === 0) this.#joinSession(call)
    if (call.session !== undefined) this.#decideParts(call, call.session)
    this.calls.set(request!, call)
    return call
  }

  applyTenantEvent(event: BrokerEvent): void {
    this.tenantSessions.apply(event, () => this.#hasRoom)
  }

  get #hasRoom(): boolean {
    return this.sessions.size + this.tenantSessions.size < this.node.setting('group.share.max.share.sessions')
  }

  get #catalog() {
    return this.#model.catalogs.at(this.node.imageEnd)
  }

  #joinSession(call: ShareCall): void {
    const { groupId, memberId, shareSessionEpoch: epoch } = call.body
    const known = this.sessionOf(groupId, memberId)
    if (epoch === SHARE_SESSION_EPOCH.open && call.fetch !== undefined) {
      if (known !== undefined) this.sessions.delete(Object.assign(known, { end: 'replaced' }))
      call.errors = codesIf({ SHARE_SESSION_LIMIT_REACHED: !this.#hasRoom })
      if (call.errors.length > 0) return
      call.session = { group: groupId!, member: memberId!, epoch: 1, targets: new Map(), subscribedUs: 0 }
      return void this.sessions.add(call.session)
    }
    call.errors = codesIf({
      SHARE_SESSION_NOT_FOUND: known === undefined && epoch !== SHARE_SESSION_EPOCH.open,
      INVALID_SHARE_SESSION_EPOCH:
        epoch === SHARE_SESSION_EPOCH.open || (known !== undefined && !closesSession(call) && epoch !== known.epoch),
    })
    if (call.errors.length > 0) return
    call.session = known!
    if (!closesSession(call)) known!.epoch++
  }

  #decideParts(call: ShareCall, session: ShareSession): void {
    const { body, fetch } = call
    const { group: groupId, member, targets } = session
    // If a partition is listed twice, the last entry counts.
    const listed = new Map(
      partitionsIn(body.topics).map(({ topicId, partitionIndex: partition, acknowledgementBatches }) => [
        this.#queueOf({ groupId, topicId, partition }),
        acknowledgementBatches,
      ]),
    )
    if (fetch === undefined || hasAcknowledgements(body))
      for (const [queue, batches] of listed)
        call.acknowledged.set(queue, this.#acknowledge(queue, { member, batches }, body.isRenewAck))
    if (fetch === undefined) return
    const others = [...this.calls.values()].filter((other) => other.session === session && other.fetch)
    for (const queue of listed.keys()) {
      if (targets.has(queue)) continue
      targets.set(queue, true)
      session.subscribedUs = call.startedUs
      for (const other of others) other.isAlone = false
    }
    for (const { topicId, partitions } of fetch.forgottenTopicsData)
      for (const partition of partitions) targets.delete(this.#queueOf({ groupId, topicId, partition }))
    call.subscribedUs = session.subscribedUs
    if (closesSession(call) || fetch.isRenewAck) return
    for (const other of others) other.isAlone = call.isAlone = false
    for (const queue of targets.keys()) {
      const loaded = this.loaded.get(queue)
      const { unloadedUs } = queue.loadings.of(this.node.id)
      call.fetched.set(queue, {
        error: this.#leaderError(queue),
        loaded,
        readableEnd: loaded?.readableEnd ?? 0,
        unloadedUs,
      })
    }
  }

  #acknowledge(queue: Queue, acknowledged: Acknowledged, isRenewAck: boolean): AcknowledgedPart {
    const hasBatches = acknowledged.batches.length > 0
    const error = this.#leaderError(queue)
    const early = [
      ...(error === undefined ? [] : [error]),
      ...codesIf({ INVALID_REQUEST: areMalformed(acknowledged.batches, isRenewAck) }),
    ]
    if (early.length > 0 || !hasBatches) return { errors: early, hasBatches }
    const loaded = this.loaded.get(queue)
    // The second error means that the state is being loaded.
    if (loaded === undefined)
      return { errors: codesOf('UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_RECORD_STATE'), hasBatches }
    const errors = ownershipErrors(loaded, acknowledged)
    const acknowledgement =
      errors.length > 0 ? undefined : applyAcknowledgements(loaded, acknowledged, this.#model.nowUs)
    return { errors, hasBatches, loaded, acknowledgement }
  }

  #leaderError({ topicId, key, log }: Queue): number | undefined {
    const topic = this.#catalog.topicNamed('', topicId)
    if (topic === undefined) return errorCode.UNKNOWN_TOPIC_ID
    if (log?.replicaAt(this.node.id)?.role === 'leader') return undefined
    return topic.keys.includes(key) ? errorCode.NOT_LEADER_OR_FOLLOWER : errorCode.UNKNOWN_TOPIC_OR_PARTITION
  }
}
