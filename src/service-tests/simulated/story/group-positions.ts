/**
 * Describes the positions of an application's groups: where they start, and what the coordinator has stored. They tell a record
 * that was skipped from one that is still unread.
 */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { decodeRecords } from '../../../extension/stored-records.ts'
import { OFFSETS_TOPIC, SPECIAL_TIMESTAMP } from '../../../protocol/constants.ts'
import { decodeGroupRecord } from '../../../protocol/group-records/table.ts'
import { counted } from '../../../render/figures.ts'
import type { FactOf } from '../../../sim/model/facts.ts'
import type { ObservedModel } from '../../../sim/programs/program.ts'
import type { CommittedRecords } from '../run/committed-records.ts'
import type { AddLine } from './process-lines.ts'

export class GroupPositions {
  readonly #model: ObservedModel
  readonly #records: CommittedRecords
  readonly #add: AddLine
  /** The topics of each group. */
  readonly #topics = new Map<string, Set<string>>()
  /** The latest request for each commit, by its description. */
  readonly #requests = new Map<string, FactOf<'OffsetCommitRequest'>>()
  /** The partitions for which a client has found no committed offset, as `CLIENT orders-0`. */
  readonly #unknown = new Set<string>()

  constructor(model: ObservedModel, records: CommittedRecords, add: AddLine) {
    this.#model = model
    this.#records = records
    this.#add = add
    model.listen({
      OffsetFetchResponse: (fact) => this.#fetched(fact),
      ListOffsetsResponse: (fact) => this.#listed(fact),
      OffsetCommitRequest: (fact) => this.#requested(fact),
      BatchesCommitted: (fact) => this.#stored(fact),
    })
  }

  /** One clause for each group and topic: `group billing has committed all of payments`. */
  describe(): readonly string[] {
    const { logs, metadata } = this.#model
    const commits = this.#records.peek(OFFSETS_TOPIC, 'read_committed').flatMap(commitIn)
    const offsets = new Map(commits.map(({ group, name, offset }) => [`${name} ${group}`, offset]))
    return [...this.#topics].flatMap(([group, topics]) =>
      [...topics].map((topic) => {
        const behind = [...logs.values()]
          .filter(({ topicId }) => metadata.topics.get(topicId) === topic)
          .map((log) => ({
            name: log.name,
            at: offsets.get(`${log.name} ${group}`) ?? 0,
            end: this.#records.endOf(log),
          }))
          .filter(({ at, end }) => at < end)
          .map(({ name, at, end }) => `${name} (${at} of ${end})`)
        return behind.length === 0
          ? `group ${group} has committed all of ${topic}`
          : `group ${group} has not committed all of ${behind.sort().join(', ')}`
      }),
    )
  }

  #fetched({ request, body }: FactOf<'OffsetFetchResponse'>): void {
    const groups = body.groups.length > 0 ? body.groups : [{ groupId: request.body.groupId, topics: body.topics }]
    for (const { groupId, topics } of groups) {
      for (const { name, partitions } of topics) {
        this.#topics.set(groupId, (this.#topics.get(groupId) ?? new Set<string>()).add(name))
        for (const { partitionIndex, committedOffset } of partitions) {
          this.#unknown[committedOffset < 0 ? 'add' : 'delete'](`${request.client} ${name}-${partitionIndex}`)
        }
      }
    }
  }

  #listed(fact: FactOf<'ListOffsetsResponse'>): void {
    const { client, body: sent } = fact.request
    for (const { name, partitions } of fact.body.topics) {
      const asked = sent.topics.find((topic) => topic.name === name)?.partitions
      for (const { partitionIndex: index, offset } of partitions) {
        const isReset = offset >= 0 && this.#unknown.delete(`${client} ${name}-${index}`)
        const isLatest = asked?.some(
          ({ partitionIndex, timestamp }) => partitionIndex === index && timestamp === SPECIAL_TIMESTAMP.latest,
        )
        if (!isReset || !isLatest || offset === 0) continue
        this.#add(
          fact,
          'State',
          `has no offset for ${name}-${index}, and starts at the latest: it skips ${counted(Number(offset), 'record')}`,
        )
      }
    }
  }

  #requested(fact: FactOf<'OffsetCommitRequest'>): void {
    const { groupId: group, topics } = fact.body
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, committedOffset } of partitions) {
        this.#requests.set(
          describeCommit({ group, name: `${name}-${partitionIndex}`, offset: Number(committedOffset) }),
          fact,
        )
      }
    }
  }

  #stored({ log, fromOffset }: FactOf<'BatchesCommitted'>): void {
    if (this.#model.topicNames.get(log.topicId) !== OFFSETS_TOPIC) return
    for (const batch of log.batchesFrom(fromOffset).filter(({ header }) => !header.isTransactional)) {
      const clauses = new Map<FactOf<'OffsetCommitRequest'>, string[]>()
      for (const what of decodeRecords(batch, OFFSETS_TOPIC, log.index).flatMap(commitIn).map(describeCommit)) {
        const fact = this.#requests.get(what)
        if (fact === undefined) continue
        clauses.getOrInsert(fact, []).push(`commits ${what}, generation ${fact.body.generationIdOrMemberEpoch}`)
      }
      for (const [fact, own] of clauses) this.#add(fact, 'Commit', own.join('; '))
    }
  }
}

interface Commit {
  readonly group: string
  /** `orders-0`. */
  readonly name: string
  readonly offset: number
}

/** The commit in a record of the offsets topic, if it has one. */
export function commitIn({ key, value }: ConsumedRecord): readonly Commit[] {
  const record = key === null ? undefined : decodeGroupRecord(key, value)
  if (record?.type !== 'OffsetCommit' || record.value === null) return []
  const { group, topic, partition } = record.key
  return [{ group, name: `${topic}-${partition}`, offset: Number(record.value.offset) }]
}

function describeCommit({ group, name, offset }: Commit): string {
  return `offset ${offset} of ${name} for ${group}`
}
