/** The offsets that an application's groups have committed. They tell a record that was skipped from one that is still unread. */

import type { EndOffset } from '../../../client/topic-partition.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { FactOf } from '../../../sim/model/facts.ts'
import type { ObservedModel } from '../../../sim/programs/program.ts'
import type { CommittedRecords } from './committed-records.ts'

interface Position extends EndOffset {
  readonly group: string
}

type Commit = FactOf<'OffsetCommitResponse' | 'TxnOffsetCommitResponse'>

export class GroupPositions {
  readonly #model: ObservedModel
  readonly #records: CommittedRecords
  /** By group, topic and partition. */
  readonly #committed = new Map<string, Map<string, Map<number, number>>>()
  /** The offsets of open transactions, by producer id. */
  readonly #pending = new Map<number, Position[]>()

  constructor(model: ObservedModel, records: CommittedRecords) {
    this.#model = model
    this.#records = records
    model.listen({
      OffsetFetchRequest: ({ body }) => {
        for (const { groupId, topics } of body.groups.length > 0 ? body.groups : [body]) {
          for (const { name } of topics ?? []) this.#offsetsOf(groupId, name)
        }
      },
      OffsetCommitResponse: (fact) => this.#commit(positionsOf(fact)),
      TxnOffsetCommitResponse: (fact) => {
        const producerId = Number(fact.request.body.producerId)
        this.#pending.set(producerId, [...(this.#pending.get(producerId) ?? []), ...positionsOf(fact)])
      },
    })
  }

  endTransaction(producerId: number, isCommitted: boolean): void {
    if (isCommitted) this.#commit(this.#pending.get(producerId) ?? [])
    this.#pending.delete(producerId)
  }

  /** One clause for each group and topic: `group billing has committed all of payments`. */
  describe(): readonly string[] {
    const { logs, metadata } = this.#model
    return [...this.#committed].flatMap(([group, topics]) =>
      [...topics].map(([topic, offsets]) => {
        const behind = [...logs.values()]
          .filter(({ topicId }) => metadata.topics.get(topicId) === topic)
          .map((log) => ({ name: log.name, at: offsets.get(log.index) ?? 0, end: this.#records.endOf(log) }))
          .filter(({ at, end }) => at < end)
          .map(({ name, at, end }) => `${name} (${at} of ${end})`)
        return behind.length === 0
          ? `group ${group} has committed all of ${topic}`
          : `group ${group} has not committed all of ${behind.sort().join(', ')}`
      }),
    )
  }

  #commit(positions: readonly Position[]): void {
    for (const { group, topic, partition, offset } of positions) this.#offsetsOf(group, topic).set(partition, offset)
  }

  #offsetsOf(group: string, topic: string): Map<number, number> {
    const topics = this.#committed.get(group) ?? new Map<string, Map<number, number>>()
    const offsets = topics.get(topic) ?? new Map<number, number>()
    this.#committed.set(group, topics.set(topic, offsets))
    return offsets
  }
}

/** The offsets that the coordinator has accepted. */
function positionsOf({ request: { body: sent }, body }: Commit): readonly Position[] {
  return sent.topics.flatMap(({ name: topic, partitions }, at) =>
    partitions.flatMap(({ partitionIndex: partition, committedOffset }, index) =>
      body.topics[at]?.partitions[index]?.errorCode === errorCode.NONE
        ? [{ group: sent.groupId, topic, partition, offset: Number(committedOffset) }]
        : [],
    ),
  )
}
