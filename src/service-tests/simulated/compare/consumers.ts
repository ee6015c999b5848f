/** Follows the groups of one run, to tell input that is lost from input that still waits. */

import { apis } from '../../../protocol/apis.ts'
import { batchBaseOffset } from '../../../protocol/record-batch.ts'
import type { OnWire } from '../../../sim/facts/facts.ts'
import type { FactOf } from '../../../sim/model/facts.ts'
import { subscriptionIn } from '../../../sim/model/groups/catalog.ts'
import type { ObservedModel } from '../../../sim/programs/program.ts'
import type { Activity } from '../run/activity.ts'
import type { CommittedRecords } from '../run/committed-records.ts'
import type { Incarnation } from '../run/incarnation.ts'
import type { Instance } from '../run/steps.ts'

/** A working member sends one of these every few seconds. */
const OF_MEMBERS: readonly unknown[] = [apis.heartbeat, apis.joinGroup, apis.consumerGroupHeartbeat]

export class Consumers {
  /** The topics whose offsets each group has asked for. */
  readonly groups = new Map<string, Set<string>>()
  /** The instances that have joined each group. */
  readonly members = new Map<string, Set<Instance | undefined>>()
  /** The most often that one instance has been given the same records. */
  deliveriesMax = 0
  readonly #deliveries = new Map<string, number>()
  readonly #model: ObservedModel
  /** When each incarnation that has joined a group last acted as a consumer. */
  readonly #seenUs = new Map<Incarnation, number>()
  /** Whether each classic group has subscribed to anything. NestJS's producer has one for replies, even if it awaits none. */
  readonly #reads = new Map<string, boolean>()

  /** `onDelivery` gets the instance, the partition, and how often that instance has been given these records. */
  constructor(
    model: ObservedModel,
    instanceOf: (fact: Pick<OnWire, 'request'>) => Instance | undefined,
    onDelivery: (instance: string, partition: string, times: number) => void,
  ) {
    this.#model = model
    const joins = (fact: FactOf<'JoinGroupRequest' | 'ConsumerGroupHeartbeatRequest'>) =>
      this.members.getOrInsert(fact.body.groupId, new Set()).add(instanceOf(fact))
    model.listen({
      JoinGroupRequest: joins,
      ConsumerGroupHeartbeatRequest: joins,
      Request: (fact) => {
        const { api, atUs, body } = fact.request
        const incarnation = instanceOf(fact)?.incarnation
        if (incarnation === undefined) return
        const { groupId } = body as { readonly groupId?: string }
        if (api === apis.joinGroup) this.#noteSubscription(body as FactOf<'JoinGroupRequest'>['body'])
        if (groupId !== undefined && this.#reads.get(groupId) === false) return
        if (OF_MEMBERS.includes(api) || (api === apis.fetch && this.#seenUs.has(incarnation)))
          this.#seenUs.set(incarnation, atUs)
      },
      Fetched: (fact) => {
        const instance = instanceOf(fact)
        if (instance === undefined || fact.records.length === 0) return
        const key = `${instance.name} ${fact.replica.name} ${batchBaseOffset(fact.records, 0)}`
        const times = (this.#deliveries.get(key) ?? 0) + 1
        this.#deliveries.set(key, times)
        this.deliveriesMax = Math.max(this.deliveriesMax, times)
        onDelivery(instance.name, fact.replica.name, times)
      },
      OffsetFetchRequest: ({ body }) => {
        for (const { groupId, topics } of body.groups.length > 0 ? body.groups : [body]) {
          for (const { name } of topics ?? []) this.groups.getOrInsert(groupId, new Set()).add(name)
        }
      },
    })
  }

  /** `the group billing has not got past offset 3 of orders-0`, or undefined if every group has committed all its input. */
  backlog(records: CommittedRecords, activity: Activity): string | undefined {
    const { logs, topicNames } = this.#model
    for (const [group, topics] of this.groups) {
      for (const log of logs.values()) {
        const offset = activity.committedOffset(group, log.name)
        if (topics.has(topicNames.get(log.topicId) ?? '') && offset < records.endOf(log))
          return `the group ${group} has not got past offset ${offset} of ${log.name}`
      }
    }
    return undefined
  }

  /** The name of an instance that lives, although its consumer has sent nothing since this time. */
  silentSince(sinceUs: number): string | undefined {
    return [...this.#seenUs].find(([{ isAlive }, seenUs]) => isAlive && seenUs < sinceUs)?.[0].name
  }

  #noteSubscription({ groupId, protocols }: FactOf<'JoinGroupRequest'>['body']): void {
    const reads = protocols.some(({ metadata }) => subscriptionIn(metadata)?.topics.length !== 0)
    this.#reads.set(groupId, reads || this.#reads.get(groupId) === true)
  }
}
