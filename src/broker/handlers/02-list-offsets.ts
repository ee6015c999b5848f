/**
 * ListOffsets (key 2), versions 1 to 11: looks up offsets by timestamp, or by one of these special values:
 *
 * - −1: the latest. For consumers that is the high watermark, or the last stable offset with `read_committed`.
 * - −2: the earliest.
 * - −3: the record with the largest timestamp (KIP-734). Unlike in Kafka, it is never below the log start offset.
 * - −4: the earliest local offset (KIP-405), which is the same as the earliest.
 * - −5 and −6: the latest tiered (KIP-1005) and the earliest pending upload (KIP-1023). There are none.
 *
 * A consumer gets OFFSET_NOT_AVAILABLE (LEADER_NOT_AVAILABLE before version 5) while the high watermark is below the
 * start of the leader epoch (KIP-207). Replicas see the whole log; so does the debugging replica id −2, which may also
 * ask a follower. Not supported: tiered storage.
 */

import { apis } from '../../protocol/apis.ts'
import { ISOLATION_LEVEL, REPLICA_ID, SPECIAL_TIMESTAMP } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ListOffsetsRequest, ListOffsetsResponseInput } from '../../protocol/messages/02-list-offsets.ts'
import type { DiskError } from '../../world/disk.ts'
import type { TimestampedOffset } from '../log/segments/time-search.ts'
import type { Reader } from '../replication/partition.ts'
import { answerEach, byPartition } from './answer-each.ts'
import { localReplica } from './local-replica.ts'
import { handler, type Services } from './services.ts'

type Wanted = ListOffsetsRequest['topics'][number]['partitions'][number]
type Listed = ListOffsetsResponseInput['topics'][number]['partitions'][number]

/** The first version that supports each special timestamp. */
const sinceVersion: ReadonlyMap<number, number> = new Map([
  [SPECIAL_TIMESTAMP.latest, 1],
  [SPECIAL_TIMESTAMP.earliest, 1],
  [SPECIAL_TIMESTAMP.maxTimestamp, 7],
  [SPECIAL_TIMESTAMP.earliestLocal, 8],
  [SPECIAL_TIMESTAMP.latestTiered, 9],
  [SPECIAL_TIMESTAMP.earliestPendingUpload, 11],
])

/** The parts of a request that apply to all of its partitions. */
interface Question {
  readonly services: Services
  readonly apiVersion: number
  readonly replicaId: number
  readonly reader: Reader
}

function readerOf(replicaId: number, isolationLevel: number): Reader {
  if (replicaId !== REPLICA_ID.consumer) return 'replica'
  return isolationLevel === ISOLATION_LEVEL.read_committed ? 'committed' : 'uncommitted'
}

const needs = { perResource: ['Topic:Describe'] } as const

export const handleListOffsets = handler(
  apis.listOffsets,
  needs,
  (services, { apiVersion, access }, request, answer) => {
    const { replicaId, isolationLevel } = request
    const question = { services, apiVersion, replicaId, reader: readerOf(replicaId, isolationLevel) }
    const denied = request.topics
      .filter(({ name }) => !access.allows('Topic:Describe', name))
      .map(({ name, partitions }) => ({
        name,
        partitions: partitions.map((each) => failure(each, errorCode.TOPIC_AUTHORIZATION_FAILED)),
      }))
    const deniedNames = new Set(denied.map(({ name }) => name))
    const asked = byPartition<{ name: string }, Wanted, Wanted | 'twice'>(
      request.topics.filter(({ name }) => !deniedNames.has(name)),
      ({ partitionIndex }) => partitionIndex,
      (wanted, before) => (before === undefined ? wanted : 'twice'),
    )
    answerEach<Wanted | 'twice', Listed>(
      asked,
      (topic, partitionIndex, wanted, done) => {
        if (wanted === 'twice') done(failure({ partitionIndex }, errorCode.INVALID_REQUEST))
        else list(question, topic, wanted, done)
      },
      (topics) => answer({ topics: [...(apiVersion < 4 ? topics.map(withoutEpochs) : topics), ...denied] }),
    )
  },
)

/** Responses have leader epochs only from version 4. */
function withoutEpochs({ name, partitions }: { readonly name: string; readonly partitions: readonly Listed[] }) {
  return { name, partitions: partitions.map((listed) => ({ ...listed, leaderEpoch: -1 })) }
}

function list(question: Question, topic: string, wanted: Wanted, done: (listed: Listed) => void): void {
  const { services, apiVersion, replicaId, reader } = question
  const { timestamp, partitionIndex: index, currentLeaderEpoch } = wanted
  if (timestamp < 0 && apiVersion < (sinceVersion.get(timestamp) ?? Number.POSITIVE_INFINITY)) {
    return done(failure(wanted, errorCode.UNSUPPORTED_VERSION))
  }
  const who = replicaId === REPLICA_ID.debugging ? 'any' : 'leader'
  const partition = localReplica(services, { topic, index, currentLeaderEpoch }, who)
  if (typeof partition === 'number') return done(failure(wanted, partition))
  const { log } = partition
  const end = partition.readableEnd(reader)
  const notAvailable =
    replicaId === REPLICA_ID.consumer && partition.asLeader.isHighWatermarkLagging ? unavailable(apiVersion) : undefined
  const located = (error: DiskError | undefined, record: TimestampedOffset | undefined): void => {
    if (error !== undefined) return done(failure(wanted, partition.codeOfFailedRead(error)))
    const isShown = record !== undefined && record.offset < end
    if (isShown) return done(found(wanted, record, log.epochs.epochAt(record.offset)))
    done(notAvailable === undefined ? nothing(wanted) : failure(wanted, notAvailable))
  }
  switch (timestamp) {
    case SPECIAL_TIMESTAMP.latest:
      if (notAvailable !== undefined) return done(failure(wanted, notAvailable))
      return done(found(wanted, { offset: end, timestamp: -1 }, partition.leaderEpoch))
    case SPECIAL_TIMESTAMP.earliest:
    case SPECIAL_TIMESTAMP.earliestLocal:
      return done(found(wanted, { offset: log.startOffset, timestamp: -1 }, partition.startEpoch))
    case SPECIAL_TIMESTAMP.maxTimestamp:
      return log.offsetOfMaxTimestamp(located)
    case SPECIAL_TIMESTAMP.latestTiered:
    case SPECIAL_TIMESTAMP.earliestPendingUpload:
      return done(nothing(wanted))
    default:
      return log.offsetForTimestamp(timestamp, located)
  }
}

/** The error for a consumer while this leader's high watermark may be below one that an earlier leader reported. */
function unavailable(apiVersion: number): ErrorCode {
  return apiVersion >= 5 ? errorCode.OFFSET_NOT_AVAILABLE : errorCode.LEADER_NOT_AVAILABLE
}

function found({ partitionIndex }: Wanted, { offset, timestamp }: TimestampedOffset, leaderEpoch: number): Listed {
  return { partitionIndex, errorCode: errorCode.NONE, timestamp, offset, leaderEpoch }
}

function nothing({ partitionIndex }: Wanted): Listed {
  return { partitionIndex, errorCode: errorCode.NONE, timestamp: -1, offset: -1, leaderEpoch: -1 }
}

function failure({ partitionIndex }: Pick<Wanted, 'partitionIndex'>, code: ErrorCode): Listed {
  return { partitionIndex, errorCode: code, timestamp: -1, offset: -1, leaderEpoch: -1 }
}
