/**
 * Follows the deliveries and acknowledgements of share groups on the wire.
 *
 * The wire does not show an acquisition whose response was never sent. A leader's report of one counts only against an
 * unanswered fetch of that member, and only once for each.
 */

import { DELETED } from '../../../broker/coordinator/share-state-client.ts'
import { CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { ACKNOWLEDGE_TYPE, SHARE_SESSION_EPOCH } from '../../../protocol/messages/79-share-acknowledge.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { Cluster } from '../cluster.ts'
import { DefaultMap } from '../default-map.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf } from '../facts.ts'
import { isOffsetsPartition } from '../groups/stored-group.ts'
import type { PartitionLog } from '../nodes/node.ts'
import { type Acknowledgement, Queue } from './queue.ts'
import { isShareStatePartition, shareRecordsIn } from './state-log.ts'

const TYPE_NAMES = Object.keys(ACKNOWLEDGE_TYPE) as readonly Acknowledgement['type'][]
/** The least real time of a lock's millisecond, because a clock drifts by less than a tenth. */
const LOCK_US_PER_MS = 900
const REFUSALS: readonly number[] = [errorCode.INVALID_RECORD_STATE, errorCode.INVALID_REQUEST]

/** A request of a member, with what its leader knew when it was sent. */
interface Pending {
  readonly member: string
  readonly readsCommitted: boolean
  readonly leaderEpochs: Map<Queue, number>
  /** If it opens a session, the state epochs that every share coordinator knew. */
  readonly stateEpochs: Map<Queue, number>
  readonly acknowledged: { readonly queue: Queue; readonly offset: number; readonly acknowledgement: Acknowledgement }[]
}

export class Queues {
  readonly #model: Cluster
  readonly #bus: FactBus
  readonly #resets = new DefaultMap<string, Set<SeenRequest>>(() => new Set())
  readonly #queues = new DefaultMap(
    (log: PartitionLog) => new DefaultMap((group: string) => new Queue(group, log, this.#resets.of(group))),
  )
  readonly #pending = new Map<SeenRequest, Pending>()
  /** For a request for lags, the lowest high watermark among each partition's leaders when it was sent. */
  readonly #ends = new WeakMap<SeenRequest, ReadonlyMap<PartitionLog, number>>()
  readonly #passedEnds = new Map<Queue, number>()

  constructor(model: Cluster, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    bus.addPart({
      ShareFetchRequest: (fact) => this.#request(fact),
      ShareAcknowledgeRequest: (fact) => this.#request(fact),
      ShareFetchResponse: (fact) => this.#respond(fact),
      ShareAcknowledgeResponse: (fact) => this.#respond(fact),
      ShareRecordsAcquired: (fact) => this.#acquire(fact),
      SharePartitionLoaded: (fact) => this.#queueIn(fact)?.loadedEpochs.set(fact.node, fact.stateEpoch),
      BatchesCommitted: (fact) => this.#commit(fact),
      ShareStartMoved: (fact) => this.#pass(fact.node, this.#queueIn(fact), fact.startOffset),
      DescribeShareGroupOffsetsRequest: ({ request }) =>
        this.#ends.set(request, new Map([...this.#queues.keys()].map((log) => [log, servedEnd(log)]))),
      DescribeShareGroupOffsetsResponse: (fact) => this.#describe(fact),
      AlterShareGroupOffsetsRequest: ({ request, body }) => this.#resets.of(body.groupId).add(request),
      DeleteShareGroupOffsetsRequest: ({ request, body }) => this.#resets.of(body.groupId).add(request),
      AlterShareGroupOffsetsResponse: ({ request, body }) => this.#endReset(request.body.groupId, request, body),
      DeleteShareGroupOffsetsResponse: ({ request, body }) => this.#endReset(request.body.groupId, request, body),
      DeleteGroupsRequest: ({ request, body }) => {
        for (const group of body.groupsNames) this.#resets.of(group).add(request)
      },
      DeleteGroupsResponse: ({ request, body }) => {
        for (const result of body.results) this.#endReset(result.groupId, request, result)
      },
      ReplicaRoleChanged: ({ node, replica: { log } }) => {
        for (const queue of (log && this.#queues.get(log)?.values()) ?? []) queue.roleChangedUs.set(node, model.nowUs)
      },
    })
  }

  /** Returns undefined if the partition is unknown, or if its records or the state of groups may have been lost. */
  #queueOf(group: string | null, topicId: Uuid, index: number): Queue | undefined {
    const { logs, isDamaged } = this.#model
    const log = logs.get(`${topicId}/${index}`)
    if (log === undefined || group === null || isDamaged || log.cuts > 0) return undefined
    for (const { cuts, name } of logs.values())
      if (cuts > 0 && (isShareStatePartition(name) || isOffsetsPartition(name))) return undefined
    return this.#queues.of(log).of(group)
  }

  #queueIn({
    group,
    topicId,
    partition,
  }: FactOf<'ShareStartMoved' | 'ShareRecordsAcquired' | 'SharePartitionLoaded'>): Queue | undefined {
    return this.#queueOf(group, topicId, Number(partition.split('-').at(-1)))
  }

  #request({ node, request, body }: FactOf<'ShareFetchRequest' | 'ShareAcknowledgeRequest'>): void {
    const leader = this.#model.node(node)
    const settings = this.#model.metadataHistory
      .at(leader.imageEnd)
      .configsOf(body.groupId ?? '', CONFIG_RESOURCE.group)
    const pending: Pending = {
      member: body.memberId ?? '',
      readsCommitted: readsCommitted(settings),
      leaderEpochs: new Map(),
      stateEpochs: new Map(),
      acknowledged: [],
    }
    this.#pending.set(request, pending)
    for (const { topicId, partitionIndex, acknowledgementBatches } of partitionsIn(body.topics)) {
      const queue = this.#queueOf(body.groupId, topicId, partitionIndex)
      if (queue === undefined) continue
      pending.leaderEpochs.set(queue, queue.log.replicaAt(node)?.leaderEpoch ?? -1)
      const { state } = queue
      if (body.shareSessionEpoch === SHARE_SESSION_EPOCH.open && state && servedEnd(state.log) > state.offset)
        pending.stateEpochs.set(queue, state.epoch)
      for (const each of [settings, this.#model.metadata.configsOf(queue.group, CONFIG_RESOURCE.group)])
        queue.limits.add(
          Number(each.get('share.delivery.count.limit') ?? leader.setting('group.share.delivery.count.limit')),
        )
      const mayStartNow = !queue.hasDelivered || queue.resets.size > 0
      if (mayStartNow && settings.get('share.auto.offset.reset') !== 'earliest') queue.dueFrom = Infinity
      for (const [offset, { firstOffset, acknowledgeTypes: types }] of offsetsIn(acknowledgementBatches)) {
        const { deliveries, acknowledgements } = queue.records.of(offset)
        const delivery = deliveries.findLast((each) => each.member === pending.member && each.request.server === node)
        if (delivery === undefined) continue
        const acknowledgement = { request, delivery, type: TYPE_NAMES[types[offset - firstOffset] ?? types[0]!]! }
        if (acknowledgement.type !== 'renew') delivery.lockedUntilUs = Math.min(delivery.lockedUntilUs, request.atUs)
        acknowledgements.push(acknowledgement)
        pending.acknowledged.push({ queue, offset, acknowledgement })
      }
    }
  }

  #respond(fact: FactOf<'ShareFetchResponse' | 'ShareAcknowledgeResponse'>): void {
    const { node, request, body } = fact
    const pending = this.#pending.get(request)!
    this.#pending.delete(request)
    const lockedUntilUs = request.atUs + body.acquisitionLockTimeoutMs * LOCK_US_PER_MS
    const results = partitionsIn<{ partitionIndex: number; errorCode: number; acknowledgeErrorCode?: number }>(
      body.responses,
    )
    const byQueue = new Map(
      results.map((each) => [this.#queueOf(request.body.groupId, each.topicId, each.partitionIndex), each]),
    )
    for (const { queue, offset, acknowledgement } of pending.acknowledged) {
      const result = byQueue.get(queue)
      const code = result?.acknowledgeErrorCode ?? result?.errorCode
      const { type, delivery } = acknowledgement
      if (code === undefined || REFUSALS.includes(code)) acknowledgement.outcome = 'refused'
      else if (code === errorCode.NONE)
        acknowledgement.outcome = {
          atUs: this.#model.nowUs,
          leaderEpoch: queue.log.replicaAt(node)?.leaderEpoch ?? Infinity,
        }
      if (code !== undefined && delivery.request.connection === request.connection)
        this.#bus.emit({ type: 'AcknowledgementAnswered', node, queue, offset, acknowledgement })
      // A renewal also succeeds if another member has finished the record.
      if (code === errorCode.NONE && type === 'renew' && !queue.mayBeFinished(offset))
        delivery.lockedUntilUs = lockedUntilUs
    }
    if (fact.type === 'ShareFetchResponse') this.#deliver(fact, pending, lockedUntilUs)
  }

  #deliver({ node, request, body }: FactOf<'ShareFetchResponse'>, pending: Pending, lockedUntilUs: number): void {
    const { member, readsCommitted } = pending
    for (const { topicId, partitionIndex, acquiredRecords } of partitionsIn(body.responses)) {
      const queue = this.#queueOf(request.body.groupId, topicId, partitionIndex)
      if (queue === undefined) continue
      const leaderEpoch = pending.leaderEpochs.get(queue) ?? -1
      for (const [offset, { deliveryCount: count }] of offsetsIn(acquiredRecords)) {
        const delivery = { request, member, atUs: this.#model.nowUs, count, leaderEpoch, lockedUntilUs }
        this.#bus.emit({ type: 'RecordDelivered', node, queue, offset, delivery, readsCommitted })
        queue.records.of(offset).deliveries.push(delivery)
        if (!queue.hasDelivered) queue.dueFrom = Math.min(queue.dueFrom, offset)
        queue.hasDelivered = true
      }
    }
  }

  #acquire(fact: FactOf<'ShareRecordsAcquired'>): void {
    const queue = this.#queueIn(fact)
    if (queue === undefined) return
    const unanswered = [...this.#pending].filter(
      ([{ server }, { member }]) => server === fact.node && member === fact.member,
    )
    const { node, member, ranges } = fact
    const stateEpoch = queue.loadedEpochs.get(node) ?? -1
    const dueEpochs = unanswered.map(([, { stateEpochs }]) => stateEpochs.get(queue) ?? -1)
    const dueEpoch = dueEpochs.length === 0 ? -1 : Math.min(...dueEpochs)
    this.#bus.emit({
      type: 'ShareStateUsed',
      node,
      queue,
      offset: ranges[0]!.firstOffset,
      member,
      stateEpoch,
      dueEpoch,
    })
    for (const [offset] of offsetsIn(ranges)) {
      const { fetches, stateEpochs } = queue.records.of(offset)
      stateEpochs.add(stateEpoch)
      const [request] = unanswered.findLast(([each]) => !fetches.has(each)) ?? []
      if (request !== undefined) fetches.add(request)
    }
  }

  #commit({ log, fromOffset }: FactOf<'BatchesCommitted'>): void {
    if (!isShareStatePartition(log.name)) return
    for (const [offset, record] of shareRecordsIn(log, fromOffset)) {
      const { type, key, value } = record
      const queue = this.#queueOf(key.groupId, key.topicId, key.partition)
      if (queue === undefined) continue
      this.#bus.emit({ type: 'ShareStateCommitted', queue, record })
      if (type === 'ShareSnapshot' && value !== null && value.stateEpoch !== queue.state?.epoch)
        queue.state = {
          epoch: value.stateEpoch,
          isDeleted: value.startOffset === DELETED,
          log,
          offset,
          atUs: this.#model.nowUs,
        }
    }
  }

  #describe({ node, request, body }: FactOf<'DescribeShareGroupOffsetsResponse'>): void {
    for (const { groupId, topics } of body.groups) {
      for (const { topicId, partitionIndex, startOffset, lag, errorCode: code } of partitionsIn(topics)) {
        const queue = this.#queueOf(groupId, topicId, partitionIndex)
        const endOffset = (lag === 0 && queue && this.#ends.get(request)?.get(queue.log)) || 0
        if (code === errorCode.NONE) this.#pass(node, queue, Math.max(startOffset, endOffset))
      }
    }
  }

  #pass(node: number, queue: Queue | undefined, endOffset: number): void {
    if (queue === undefined) return
    const settings = this.#model.metadata.configsOf(queue.group, CONFIG_RESOURCE.group)
    for (let offset = Math.max(queue.dueFrom, this.#passedEnds.get(queue) ?? 0); offset < endOffset; offset++) {
      this.#bus.emit({ type: 'RecordPassed', node, queue, offset, readsCommitted: readsCommitted(settings) })
      this.#passedEnds.set(queue, offset + 1)
    }
  }

  /** After other errors, a coordinator may still complete the reset. */
  #endReset(group: string, request: SeenRequest, result: { readonly errorCode: number }): void {
    if (result.errorCode === errorCode.NON_EMPTY_GROUP) this.#resets.of(group).delete(request)
  }
}

function readsCommitted(settings: ReadonlyMap<string, string>): boolean {
  return settings.get('share.isolation.level') === 'read_committed'
}

function servedEnd({ replicas }: PartitionLog): number {
  const ends = replicas.filter(({ role }) => role === 'leader').map(({ highWatermark }) => highWatermark)
  return ends.length === 0 ? 0 : Math.min(...ends)
}

function partitionsIn<Partition>(
  topics: readonly { readonly topicId: Uuid; readonly partitions: readonly Partition[] }[],
) {
  return topics.flatMap(({ topicId, partitions }) => partitions.map((partition) => ({ topicId, ...partition })))
}

function* offsetsIn<Range extends { readonly firstOffset: number; readonly lastOffset: number }>(
  ranges: readonly Range[],
) {
  for (const range of ranges)
    for (let offset = range.firstOffset; offset <= range.lastOffset; offset++) yield [offset, range] as const
}
