/**
 * The partitions that coordinators assigned to each client, read from their responses. This stands in for the members'
 * own reports in runs whose clients speak the group protocols directly, and keep no history.
 */

import type { BrokerEvent } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import { consumerProtocolAssignment, decodeConsumerProtocol } from '../../../protocol/consumer-protocol.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { SeenResponse } from '../../../sim/facts/wire-tap.ts'
import type { RequestOf, ResponseOf } from '../../../sim/model/groups/call.ts'
import type { Moment } from '../../../sim/run/onlooker.ts'
import type { Step } from '../change.ts'

export class Assignments {
  /** One step for each partition that a client gains or loses, in time order. */
  readonly steps: Step[] = []
  /** By member id. */
  readonly #members = new Map<string, { readonly client: string; readonly partitions: readonly string[] }>()
  readonly #topics = new Map<Uuid, string>()

  onBroker(moment: Moment, event: BrokerEvent): void {
    if (event.type === 'ReplicaRoleChanged') this.#topics.set(event.topicId, event.partition.replace(/-\d+$/, ''))
    if (event.type === 'MemberRemoved') this.#assign(moment, event.memberId, [])
    if (event.type === 'MemberJoined' && event.replacedId) this.#assign(moment, event.replacedId, [])
  }

  onResponse(moment: Moment, { request, body }: SeenResponse): void {
    const client = request.clientId ?? ''
    if (request.api === apis.joinGroup) {
      // A new generation starts without assignments.
      const { errorCode: code, memberId } = body as ResponseOf<'JoinGroup'>
      if (code === errorCode.NONE) this.#assign(moment, memberId, [])
    } else if (request.api === apis.syncGroup) {
      const { memberId, protocolType } = request.body as RequestOf<'SyncGroup'>
      const { assignment } = body as ResponseOf<'SyncGroup'>
      if (assignment.length === 0 || (protocolType ?? 'consumer') !== 'consumer') return
      const { assignedPartitions } = decodeConsumerProtocol(consumerProtocolAssignment, assignment)
      const names = assignedPartitions.flatMap(({ topic, partitions }) =>
        partitions.map((index) => `${topic}-${index}`),
      )
      this.#assign(moment, memberId, names, client)
    } else if (request.api === apis.consumerGroupHeartbeat) {
      const { assignment, memberId } = body as ResponseOf<'ConsumerGroupHeartbeat'>
      if (assignment === null || memberId === null) return
      const names = assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
        partitions.map((index) => `${this.#topics.get(topicId)}-${index}`),
      )
      this.#assign(moment, memberId, names, client)
    }
  }

  #assign(
    moment: Moment,
    memberId: string,
    partitions: readonly string[],
    client = this.#members.get(memberId)?.client,
  ): void {
    if (client === undefined) return
    const before = this.#members.get(memberId)?.partitions ?? []
    this.#members.set(memberId, { client, partitions })
    for (const partition of new Set([...before, ...partitions])) {
      if (before.includes(partition) && partitions.includes(partition)) continue
      const state = partitions.includes(partition) ? 'reading' : 'idle'
      this.steps.push({ ...moment, partition, change: { kind: 'member', client, state, partitions: [partition] } })
    }
  }
}
