/** The offsets that an application's groups have committed. They tell a record that was skipped from one that is still unread. */

import { errorCode } from '../../protocol/errors.ts'
import type { ObservedModel } from '../../sim/programs/program.ts'

export class GroupPositions {
  readonly #model: ObservedModel
  /** By group, topic and partition. */
  readonly #committed = new Map<string, Map<string, Map<number, number>>>()

  constructor(model: ObservedModel) {
    this.#model = model
    model.listen({
      OffsetFetchRequest: ({ body }) => {
        for (const { groupId, topics } of body.groups.length > 0 ? body.groups : [body]) {
          for (const { name } of topics ?? []) this.#offsetsOf(groupId, name)
        }
      },
      OffsetCommitResponse: ({ request: { body: sent }, body }) => {
        for (const [at, { name, partitions }] of sent.topics.entries()) {
          for (const [index, { partitionIndex, committedOffset }] of partitions.entries()) {
            if (body.topics[at]?.partitions[index]?.errorCode !== errorCode.NONE) continue
            this.#offsetsOf(sent.groupId, name).set(partitionIndex, Number(committedOffset))
          }
        }
      },
    })
  }

  /** One clause for each group and topic: `group billing has committed all of payments`. */
  describe(): readonly string[] {
    const { logs, metadata } = this.#model
    return [...this.#committed].flatMap(([group, topics]) =>
      [...topics].map(([topic, offsets]) => {
        const behind = [...logs.values()]
          .filter(
            ({ topicId, index, endOffset }) =>
              metadata.topics.get(topicId) === topic && (offsets.get(index) ?? 0) < endOffset,
          )
          .map(({ name, index, endOffset }) => `${name} (${offsets.get(index) ?? 0} of ${endOffset})`)
        return behind.length === 0
          ? `group ${group} has committed all of ${topic}`
          : `group ${group} has not committed all of ${behind.sort().join(', ')}`
      }),
    )
  }

  #offsetsOf(group: string, topic: string): Map<number, number> {
    const topics = this.#committed.get(group) ?? new Map<string, Map<number, number>>()
    const offsets = topics.get(topic) ?? new Map<number, number>()
    this.#committed.set(group, topics.set(topic, offsets))
    return offsets
  }
}
