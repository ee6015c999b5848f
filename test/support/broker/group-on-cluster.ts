/** A group that reads a topic of four partitions on real brokers, with members that record their assignments. */

import { correctRules } from '../../../src/broker/rules.ts'
import type { GroupConsumer, GroupPollOutcome } from '../../../src/client/group/group-consumer.ts'
import type { GroupConsumerOptions } from '../../../src/client/group/group-options.ts'
import { BrokerCluster } from './broker-cluster.ts'

const SETTINGS = { 'offsets.topic.num.partitions': '3', 'controller.quorum.voters': '' }

export class GroupOnCluster {
  readonly cluster: BrokerCluster
  readonly #options: Partial<GroupConsumerOptions>

  private constructor(cluster: BrokerCluster, options: Partial<GroupConsumerOptions>) {
    this.cluster = cluster
    this.#options = options
  }

  /** With twenty records in the topic. `options` are those of every member. */
  static async start(
    settings: Readonly<Record<string, string>>,
    options: Partial<GroupConsumerOptions>,
    rules = correctRules,
  ): Promise<GroupOnCluster> {
    const cluster = await BrokerCluster.start({ brokers: 1, rules, settings: { ...SETTINGS, ...settings } })
    await cluster.run(cluster.client.createTopics([{ name: 'events', numPartitions: 4, replicationFactor: 1 }]))
    const group = new GroupOnCluster(cluster, options)
    await group.send(0, 20)
    return group
  }

  /** Numbers as records, spread over the partitions. */
  async send(from: number, to: number): Promise<void> {
    const producer = this.cluster.client.producer()
    const sending = Array.from({ length: to - from }, (_, index) =>
      producer.send({ topic: 'events', partition: (from + index) % 4, key: null, value: Uint8Array.of(from + index) }),
    )
    await this.cluster.run(Promise.all(sending))
    producer.close()
  }

  join(options: Partial<GroupConsumerOptions> = {}): Member {
    const consumer = { groupId: 'readers', topics: ['events'], ...this.#options, ...options }
    return new Member(this.cluster.client.groupConsumer(consumer))
  }

  /** All of them poll, side by side, until that holds. */
  async pollUntil(holds: () => boolean, ...members: readonly Member[]): Promise<void> {
    for (let rounds = 0; !holds(); rounds++) {
      if (rounds > 200) throw new Error(`the polls did not succeed: ${JSON.stringify(members)}`)
      await this.cluster.run(Promise.all(members.map((member) => member.poll())))
    }
  }
}

export class Member {
  readonly consumer: GroupConsumer
  readonly read: number[] = []
  /** `assigned 0 1`, `revoking 1`, … and the names of failures. */
  readonly told: string[] = []

  constructor(consumer: GroupConsumer) {
    this.consumer = consumer
  }

  get partitions(): number[] {
    return this.consumer.assignment.map(({ partition }) => partition).sort()
  }

  async poll(maxWaitMs = 300): Promise<void> {
    this.#note(await this.consumer.poll(maxWaitMs))
  }

  #note(outcome: GroupPollOutcome): void {
    if (outcome.kind === 'failed') this.told.push(outcome.error)
    else if (outcome.kind === 'records') this.read.push(...outcome.records.map(({ value }) => value![0]!))
    else this.told.push([outcome.kind, ...outcome.partitions.map(({ partition }) => partition)].join(' '))
  }
}

/** Whether each of them has an equal part, and nothing is left. */
export function isShared(...members: readonly Member[]): boolean {
  return members.every(({ partitions }) => partitions.length === 4 / members.length)
}
