import { errorCode } from '../../../../protocol/errors.ts'
import { applicable, type CommitApi, isCommit } from '../../../model/groups/call.ts'
import { topicIn, topicNamed } from '../../../model/groups/catalog.ts'
import { isOfDeletedTopic } from '../../../model/groups/retention.ts'
import { isSamePartition, type StoredOffset } from '../../../model/groups/stored-group.ts'
import type { AnsweredCall } from '../../../model/groups/term.ts'
import { guarantee } from '../../invariant.ts'
import { differenceOf, findProblem, nameOf } from '../messages.ts'

export const committedPositionsStay = guarantee('S17 committed positions stay', {
  statement:
    'A commit is acknowledged only when its offsets are committed in the log. OffsetFetch returns them or later ones, and only ' +
    'those that survive a failover. The offsets of a transaction count from its commit marker on, and never if it aborts. Until ' +
    'the marker, a fetch that requires stable offsets gets UNSTABLE_OFFSET_COMMIT.',
  source: 'KIP-447; KAFKA-5600',
  on: {
    GroupCallAnswered: (_, { node, call }, model) => {
      if (call.error !== errorCode.NONE || (!isCommit(call) && call.api !== 'OffsetFetch')) return undefined
      if (call.errors.includes(errorCode.COORDINATOR_LOAD_IN_PROGRESS)) {
        return `${model.node(node).name} answered ${nameOf(call)} before it had loaded the group`
      }
      if (call.errors.length > 0) return undefined
      const problem =
        call.api === 'OffsetFetch'
          ? problemOfFetch(call)
          : problemOfCommit(call, model.node(node).setting('offset.metadata.max.bytes'))
      return (
        problem === undefined || {
          message: `${model.node(node).name} answered ${nameOf(call)}, but ${problem}`,
          ...(call.term && { partition: call.term.replica.name }),
        }
      )
    },
  },
})

function problemOfCommit(call: AnsweredCall<CommitApi>, metadataMax: number): string | undefined {
  const { body, response, catalog, before, after } = call
  const producerId = call.api === 'TxnOffsetCommit' ? call.body.producerId : -1
  const retentionMs = call.api === 'OffsetCommit' ? Number(call.body.retentionTimeMs) : -1
  return findProblem(body.topics.entries(), ([at, asked]) =>
    findProblem(asked.partitions.entries(), ([place, { partitionIndex: partition, ...committed }]) => {
      const topic = topicIn(catalog, asked)
      const name = `${topic?.name ?? asked.name}-${partition}`
      const [error = errorCode.NONE] = applicable(
        [topic === undefined && call.version >= 10, errorCode.UNKNOWN_TOPIC_ID],
        [partition < 0 || partition >= (topic?.partitions ?? 0), errorCode.UNKNOWN_TOPIC_OR_PARTITION],
        [(committed.committedMetadata?.length ?? 0) > metadataMax, errorCode.OFFSET_METADATA_TOO_LARGE],
      )
      const problem = differenceOf(
        { partitionIndex: partition, errorCode: error },
        response.topics[at]?.partitions[place] ?? {},
        name,
      )
      const stored = after.offsets.find(
        (one) => one.topic === topic?.name && one.partition === partition && !before.offsets.includes(one),
      )
      if (problem !== undefined || error !== errorCode.NONE)
        return problem ?? (stored && `the refused offset of ${name} was stored`)
      if (stored === undefined || !call.term!.isCommitted(stored.recordOffset + 1)) {
        return `the record of offset ${committed.committedOffset} of ${name} is not committed`
      }
      if (stored.producerId !== producerId)
        return `the record of ${name} has producer id ${stored.producerId} instead of ${producerId}`
      // Only the old record format has an expiry time, and only the new one a topic id and a leader epoch.
      const ofFormat =
        retentionMs >= 0
          ? { expireTimestamp: call.wallMs + retentionMs }
          : { topicId: topic?.id, leaderEpoch: committed.committedLeaderEpoch }
      const expected = {
        offset: committed.committedOffset,
        metadata: committed.committedMetadata ?? '',
        commitTimestamp: call.wallMs,
      }
      return differenceOf({ ...expected, ...ofFormat }, stored.value, `the record of ${name}`)
    }),
  )
}

/** The response must match one committed version of the group, which is not older than the high watermark at the request. */
function problemOfFetch(call: AnsweredCall<'OffsetFetch'>): string | undefined {
  const { term, group, before, body } = call
  const { versions } = group!
  const latest = versions.findLastIndex(({ stored }) => stored === before)
  const oldest = versions.findLastIndex(({ endOffset }) => endOffset <= Math.max(call.committedEnd, term!.loadedEnd))
  const candidates = versions.slice(body.requireStable ? latest : Math.min(oldest, latest), latest + 1)
  const problems = candidates.map(
    ({ stored }) => differenceOfOffsets(call, stored.offsets) ?? uncommittedIn(call, stored.offsets),
  )
  return problems.includes(undefined) ? undefined : problems[0]
}

function fetchedBy({ response, groupId, version, catalog }: AnsweredCall<'OffsetFetch'>) {
  const { topics } = version < 8 ? response : response.groups.find((one) => one.groupId === groupId)!
  return topics.flatMap((topic) => {
    const name = topic.name || topicIn(catalog, topic)?.name
    return topic.partitions.map(({ partitionIndex: partition, ...fetched }) => ({
      topic: name ?? '',
      partition,
      ...fetched,
    }))
  })
}

function differenceOfOffsets(call: AnsweredCall<'OffsetFetch'>, offsets: readonly StoredOffset[]): string | undefined {
  const { catalog, body, version } = call
  const fetched = fetchedBy(call)
  const { topics } = version < 8 ? body : body.groups.find(({ groupId }) => groupId === call.groupId)!
  // The offsets of a deleted topic are about to be deleted, so they may or may not be returned.
  const valid = offsets.filter((one) => one.producerId < 0 && isOfDeletedTopic(catalog, one) !== 'yes')
  const asked = topics?.flatMap((topic) =>
    topic.partitionIndexes.map((partition) => ({
      topic: topic.name || (topicIn(catalog, topic)?.name ?? ''),
      partition,
    })),
  )
  const missing = (asked ?? valid).find((one) => !fetched.some((other) => isSamePartition(one, other)))
  if (missing !== undefined) return `${missing.topic}-${missing.partition} is missing`
  return findProblem(fetched, (one) => {
    const name = `${one.topic}-${one.partition}`
    const isUnstable =
      body.requireStable && offsets.some((other) => other.producerId >= 0 && isSamePartition(one, other))
    const [error = errorCode.NONE] = applicable(
      [one.topic === '', errorCode.UNKNOWN_TOPIC_ID],
      [isUnstable, errorCode.UNSTABLE_OFFSET_COMMIT],
    )
    if (isUnstable && one.errorCode === errorCode.NONE) {
      return `it returned a position in ${name} as stable, although an open transaction has an offset for it`
    }
    const stored = (topicNamed(catalog, one.topic) ? valid : offsets).find(
      (other) => other.producerId < 0 && isSamePartition(one, other),
    )
    const { offset = -1, metadata = '', leaderEpoch = -1 } = (error === errorCode.NONE && stored?.value) || {}
    if (one.committedOffset !== offset) {
      const wordOf = (position: number | bigint) => (position === -1 ? 'nothing' : position)
      return `it returned ${wordOf(one.committedOffset)} as the position in ${name}, and the group committed ${wordOf(offset)}`
    }
    return differenceOf(
      { errorCode: error, metadata, committedLeaderEpoch: version >= 5 ? leaderEpoch : -1 },
      one,
      name,
    )
  })
}

function uncommittedIn(call: AnsweredCall<'OffsetFetch'>, offsets: readonly StoredOffset[]): string | undefined {
  const { versions } = call.group!
  const { endOffset } = versions.find(({ stored }) => stored.offsets === offsets)!
  return call.term!.isCommitted(endOffset) ? undefined : 'the offsets that it returned are not committed'
}
