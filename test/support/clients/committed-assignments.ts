/**
 * Who had which partition, as the records of `__consumer_offsets` tell: every assignment there was, and what two members had at
 * once. In a classic group a generation has one record. In a group of the new protocol each member has its own: a partition that it is
 * still to give back is its own until it has.
 */

import type { Client } from '../../../src/client/client.ts'
import type { Outcome } from '../../../src/client/outcomes.ts'
import { consumerProtocolAssignment, decodeConsumerProtocol } from '../../../src/protocol/consumer-protocol.ts'
import { decodeGroupRecord, type GroupRecord } from '../../../src/protocol/group-records/table.ts'

const TOPIC = '__consumer_offsets'

export interface Assignments {
  readonly count: number
  /** What belonged to two members, in words. */
  readonly doubles: readonly string[]
}

type RecordOf<Type extends GroupRecord['type']> = Extract<GroupRecord, { readonly type: Type }>

/** @throws where the records cannot be read. */
export async function committedAssignments(client: Client): Promise<Assignments> {
  const topics = found(await client.describeTopics([TOPIC]))
  const partitions = topics[0]!.partitions.map(({ partition }) => ({ topic: TOPIC, partition }))
  const ends = found(await client.offsets(partitions, 'latest'))
  const consumer = client.consumer({ maxPollRecords: 10_000 })
  consumer.assign(partitions.map((partition) => ({ ...partition, from: 'earliest' })))
  const judge = new Judge()
  const isAtEnd = (): boolean =>
    ends.every(({ partition, offset }) => (consumer.position(TOPIC, partition) ?? -1) >= offset)
  while (!isAtEnd()) {
    const outcome = await consumer.poll(1000)
    if (outcome.kind === 'failed') throw new Error(outcome.message)
    for (const { key, value } of outcome.records) judge.take(decodeGroupRecord(key!, value))
  }
  return judge
}

function found<T>(outcome: Outcome<T>): T {
  if (outcome.kind === 'failed') throw new Error(outcome.message)
  return outcome.value
}

class Judge implements Assignments {
  count = 0
  readonly doubles: string[] = []
  /** In groups of the new protocol: what each member has now. */
  readonly #owned = new Map<string, Map<string, ReadonlySet<string>>>()

  take(record: GroupRecord | undefined): void {
    if (record?.type === 'GroupMetadata') this.#takeGeneration(record)
    if (record?.type === 'ConsumerGroupCurrentMemberAssignment') this.#takeMember(record)
  }

  #takeGeneration({ key: { group }, value }: RecordOf<'GroupMetadata'>): void {
    if (value === null) return
    this.count++
    const given = value.members.flatMap(({ assignment }) =>
      assignment.length === 0 ? [] : decodeConsumerProtocol(consumerProtocolAssignment, assignment).assignedPartitions,
    )
    const all = given.flatMap(({ topic, partitions }) => partitions.map((partition) => `${topic}-${partition}`))
    const twice = all.filter((one, index) => all.indexOf(one) < index)
    if (twice.length > 0) this.doubles.push(`generation ${value.generation} of ${group} gives ${twice} to two members`)
  }

  #takeMember({ key: { groupId, memberId }, value }: RecordOf<'ConsumerGroupCurrentMemberAssignment'>): void {
    const owned = this.#owned.get(groupId) ?? new Map<string, ReadonlySet<string>>()
    this.#owned.set(groupId, owned)
    owned.delete(memberId)
    if (value === null) return
    this.count++
    const has = [...value.assignedPartitions, ...value.partitionsPendingRevocation].flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => `${topicId}-${partition}`),
    )
    for (const [other, theirs] of owned) {
      const twice = has.filter((one) => theirs.has(one))
      if (twice.length > 0) {
        this.doubles.push(
          `in epoch ${value.memberEpoch} ${memberId} of ${groupId} has ${twice}, which ${other} has too`,
        )
      }
    }
    owned.set(memberId, new Set(has))
  }
}
