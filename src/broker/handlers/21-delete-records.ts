/**
 * DeleteRecords (key 21), versions 0 to 2: the leader advances the log start offset to the given offset, or for −1 to
 * the high watermark (KIP-107). An offset at or below the log start offset changes nothing.
 *
 * Kafka persists the new log start offset within a minute. Here it is persisted before the response, so that
 * acknowledged deletions are permanent. All replicas that are live or could be elected must then persist it too, within
 * the request's timeout.
 */

import { apis } from '../../protocol/apis.ts'
import { isInternalTopic, UP_TO_HIGH_WATERMARK } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { DeleteRecordsResponseInput } from '../../protocol/messages/21-delete-records.ts'
import { mayDeleteRecords } from '../config/topic-settings.ts'
import type { Partition } from '../replication/partition.ts'
import { answerEach, byPartition } from './answer-each.ts'
import { handler, type Services } from './services.ts'

type Answered = DeleteRecordsResponseInput['topics'][number]['partitions'][number]

const needs = { perResource: ['Topic:Delete'] } as const

export const handleDeleteRecords = handler(apis.deleteRecords, needs, (services, { access }, request, answer) => {
  const { topics, timeoutMs } = request
  // If a partition is listed twice, the last entry counts.
  const asked = byPartition(
    topics,
    ({ partitionIndex }) => partitionIndex,
    ({ offset }) => offset,
  )
  answerEach<number, Answered>(
    asked,
    (topic, partitionIndex, offset, done) => {
      if (access.allows('Topic:Delete', topic)) deleteFrom(services, { topic, partitionIndex, offset, timeoutMs }, done)
      else done({ partitionIndex, errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED, lowWatermark: -1 })
    },
    (answered) => answer({ topics: answered }),
  )
})

interface Deletion {
  readonly topic: string
  readonly partitionIndex: number
  readonly offset: number
  /** How long to wait for the other replicas. */
  readonly timeoutMs: number
}

function deleteFrom(
  services: Services,
  { topic, partitionIndex, offset: asked, timeoutMs }: Deletion,
  done: (answered: Answered) => void,
): void {
  const refuse = (code: ErrorCode): void => done({ partitionIndex, errorCode: code, lowWatermark: -1 })
  const partition = deletable(services, topic, partitionIndex)
  if (typeof partition === 'number') return refuse(partition)
  const offset = asked === UP_TO_HIGH_WATERMARK ? partition.highWatermark : asked
  if (offset < 0 || offset > partition.highWatermark) return refuse(errorCode.OFFSET_OUT_OF_RANGE)
  services.partitions.deleteRecords(partition, offset, (outcome) => {
    if ('errorCode' in outcome) return refuse(outcome.errorCode)
    const answered = (code: ErrorCode): void => {
      const lowWatermark = Math.min(outcome.lowWatermark, partition.asLeader.lowWatermark)
      partition.asLeader.noteDeleted(lowWatermark)
      done({ partitionIndex, errorCode: code, lowWatermark })
    }
    const operation = {
      tryComplete(): boolean {
        const isLed = partition.isLeader
        if (isLed && partition.asLeader.lowWatermark < offset) return false
        if (isLed) answered(errorCode.NONE)
        else refuse(partition.isRemoved ? errorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode.NOT_LEADER_OR_FOLLOWER)
        return true
      },
      expire: () => answered(errorCode.REQUEST_TIMED_OUT),
    }
    services.partitions.deletions.tryElseWatch(operation, [partition], Math.max(timeoutMs, 0))
  })
}

/** Returns the partition if its records may be deleted, or else the error, in Kafka's order of checks. */
function deletable({ image, partitions }: Services, topic: string, index: number): Partition | ErrorCode {
  if (image.topic(topic)?.partitions[index] === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  if (isInternalTopic(topic)) return errorCode.INVALID_TOPIC_EXCEPTION
  const partition = partitions.led(topic, index)
  if (typeof partition === 'number') return partition
  return mayDeleteRecords(partition.log.config) ? partition : errorCode.POLICY_VIOLATION
}
