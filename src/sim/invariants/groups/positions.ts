import { errorCode } from '../../../protocol/errors.ts'
import { firstCode } from '../../model/error-codes.ts'
import { type CommitApi, isCommit } from '../../model/groups/call.ts'
import { isOfDeletedTopic } from '../../model/groups/retention.ts'
import { isSamePartition, type StoredOffset } from '../../model/groups/stored-group.ts'
import type { AnsweredCall } from '../../model/groups/term.ts'
import { without } from '../../model/metadata/node-lists.ts'
import type { Node } from '../../model/nodes/node.ts'
import { entriesOf } from '../../model/topic-lists.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { guarantee } from '../invariant.ts'
import { nameOf } from './listeners.ts'

export const committedPositionsStay = guarantee('S17 committed positions stay', {
  statement:
    'A commit is acknowledged only when its offsets are committed in the log. OffsetFetch returns them or later ones, and only ' +
    'those that survive a failover. The offsets of a transaction count from its commit marker on, and never if it aborts. Until ' +
    'the marker, a fetch that requires stable offsets gets UNSTABLE_OFFSET_COMMIT.',
  source: 'KIP-447; KAFKA-5600',
  GroupCallAnswered: (_, { node: id, call }, model) => {
    if (call.error !== errorCode.NONE || (!isCommit(call) && call.api !== 'OffsetFetch')) return undefined
    const node = model.node(id)
    if (call.errors.includes(errorCode.COORDINATOR_LOAD_IN_PROGRESS))
      return `${node.name} answered ${nameOf(call)} before it had loaded the group`
    if (call.errors.length > 0) return undefined
    const problem = call.api === 'OffsetFetch' ? problemOfFetch(call) : problemOfCommit(call, node)
    const place = call.term && { partition: call.term.replica.name }
    return !problem || { message: `${node.name} answered ${nameOf(call)}, but ${problem}`, ...place }
  },
})

function problemOfCommit(call: AnsweredCall<CommitApi>, node: Node): Finding {
  const { body, response, catalog, before, after, wallMs } = call
  const written = without(after.offsets, before.offsets)
  const producerId = call.api === 'TxnOffsetCommit' ? call.body.producerId : -1
  const retentionMs = call.api === 'OffsetCommit' ? Number(call.body.retentionTimeMs) : -1
  const results = entriesOf<(typeof response.topics)[number]>(response)
  return findProblem(entriesOf<(typeof body.topics)[number]>(body).entries(), ([at, committed]) => {
    const topic = catalog.topicNamed(committed.topic, committed.topicId)
    const name = `${topic?.name ?? committed.topic}-${committed.index}`
    const { index: partition, committedOffset: offset, committedLeaderEpoch: leaderEpoch } = committed
    const metadata = committed.committedMetadata ?? ''
    const error = firstCode({
      UNKNOWN_TOPIC_ID: topic === undefined && call.version >= 10,
      UNKNOWN_TOPIC_OR_PARTITION: !topic?.keys[partition],
      OFFSET_METADATA_TOO_LARGE: metadata.length > node.setting('offset.metadata.max.bytes'),
    })
    const problem = differenceOf({ partitionIndex: partition, errorCode: error }, results[at] ?? {}, name)
    const stored = written.find((one) => one.topic === topic?.name && one.partition === partition)
    if (problem || error !== errorCode.NONE) return problem || (stored && `the refused offset of ${name} was stored`)
    if (stored === undefined || !call.term!.isCommitted(stored.recordOffset + 1))
      return `the record of offset ${offset} of ${name} is not committed`
    // Only the old record format has an expiry time, and only the new one a topic id and a leader epoch.
    const extra = retentionMs >= 0 ? { expireTimestamp: wallMs + retentionMs } : { topicId: topic?.id, leaderEpoch }
    const value = { offset, metadata, commitTimestamp: wallMs, ...extra }
    return differenceOf({ producerId, value }, stored, `the record of ${name}`)
  })
}

/** The response must match one committed version of the group, which is not older than the high watermark at the request. */
function problemOfFetch(call: AnsweredCall<'OffsetFetch'>): Finding {
  const { term, group, before, body } = call
  const { versions } = group!
  const latest = versions.findLastIndex(({ stored }) => stored === before)
  const oldest = versions.findLastIndex(({ endOffset }) => endOffset <= Math.max(call.committedEnd, term!.loadedEnd))
  const candidates = versions.slice(body.requireStable ? latest : Math.min(oldest, latest), latest + 1)
  const problems = candidates.map(({ stored: { offsets } }) => {
    const isCommitted = term!.isCommitted(versions.find(({ stored }) => stored.offsets === offsets)!.endOffset)
    return differenceOfOffsets(call, offsets) || (!isCommitted && 'the offsets that it returned are not committed')
  })
  return problems.every(Boolean) && problems[0]
}

function differenceOfOffsets(call: AnsweredCall<'OffsetFetch'>, offsets: readonly StoredOffset[]): Finding {
  const { catalog, body, response, version } = call
  const { topics } = version < 8 ? body : body.groups.find(({ groupId }) => groupId === call.groupId)!
  const result = version < 8 ? response : response.groups.find(({ groupId }) => groupId === call.groupId)!
  const named = (one: { name: string; topicId?: string }) => catalog.topicNamed(one.name, one.topicId)?.name ?? one.name
  const asked = topics?.flatMap((one) => one.partitionIndexes.map((partition) => ({ topic: named(one), partition })))
  const fetched = result.topics.flatMap((topic) =>
    topic.partitions.map((one) => ({ topic: named(topic), partition: one.partitionIndex, ...one })),
  )
  // The offsets of a deleted topic are about to be deleted, so they may or may not be returned.
  const valid = offsets.filter((one) => one.producerId < 0 && isOfDeletedTopic(catalog, one) !== 'yes')
  const missing = (asked ?? valid).find((one) => !fetched.some((other) => isSamePartition(one, other)))
  if (missing !== undefined) return `${missing.topic}-${missing.partition} is missing`
  return findProblem(fetched, (one) => {
    const name = `${one.topic}-${one.partition}`
    const own = offsets.filter((other) => isSamePartition(one, other))
    const isUnstable = body.requireStable && own.some(({ producerId }) => producerId >= 0)
    const code = firstCode({ UNKNOWN_TOPIC_ID: one.topic === '', UNSTABLE_OFFSET_COMMIT: isUnstable })
    if (isUnstable && one.errorCode === errorCode.NONE)
      return `it returned a position in ${name} as stable, although an open transaction has an offset for it`
    const stored = own.find((other) => (catalog.topicNamed(one.topic) ? valid.includes(other) : other.producerId < 0))
    const { offset = -1, metadata = '', leaderEpoch = -1 } = (code === errorCode.NONE && stored?.value) || {}
    const [returned, due] = [one.committedOffset, offset].map((position) => (position === -1 ? 'nothing' : position))
    if (returned !== due) return `it returned ${returned} as the position in ${name}, and the group committed ${due}`
    return differenceOf({ errorCode: code, metadata, committedLeaderEpoch: version >= 5 ? leaderEpoch : -1 }, one, name)
  })
}
