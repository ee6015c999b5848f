/**
 * AlterReplicaLogDirs (key 34), versions 1 to 2: moves replicas between the log directories of a broker (KIP-113). A
 * broker has only one directory here, so nothing ever moves.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { AlterReplicaLogDirsRequest } from '../../protocol/messages/34-alter-replica-log-dirs.ts'
import { getOrInsert } from '../../world/maps.ts'
import type { Denial } from './needs.ts'
import { handler, type Services } from './services.ts'

/** The longest file name that Kafka assumes a file system to accept. */
const NAME_LENGTH_MAX = 255

const needs = {
  required: ['Cluster:Alter'],
  denied: ({ errorCode: code }: Denial, { dirs }: AlterReplicaLogDirsRequest) => ({
    results: dirs
      .flatMap(({ topics }) => topics)
      .map(({ name: topicName, partitions }) => ({
        topicName,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode: code })),
      })),
  }),
} as const

export const handleAlterReplicaLogDirs = handler(
  apis.alterReplicaLogDirs,
  needs,
  (services, _context, { dirs }, answer) => {
    const paths = new Map<string, Map<number, string>>()
    for (const { path, topics } of dirs) {
      for (const { name, partitions } of topics) {
        if (partitions.length === 0) continue
        const wanted = getOrInsert(paths, name, () => new Map())
        // If a partition is listed twice, the last entry counts.
        for (const partitionIndex of partitions) wanted.set(partitionIndex, path)
      }
    }
    const results = [...paths].map(([topicName, wanted]) => ({
      topicName,
      partitions: [...wanted].map(([partitionIndex, path]) => ({
        partitionIndex,
        errorCode: codeOf(services, path, topicName, partitionIndex),
      })),
    }))
    answer({ results })
  },
)

/** The length of a moving replica's directory name, which has the topic, the partition, an id and a suffix. */
function futureNameLength(topic: string, index: number): number {
  return `${topic}-${index}.`.length + 32 + '-future'.length
}

function codeOf(
  { partitions, image, logDirectoryPath }: Services,
  path: string,
  topic: string,
  index: number,
): ErrorCode {
  if (futureNameLength(topic, index) > NAME_LENGTH_MAX) return errorCode.INVALID_TOPIC_EXCEPTION
  if (path !== logDirectoryPath) return errorCode.LOG_DIR_NOT_FOUND
  if (partitions.get(topic, index) !== undefined) return errorCode.NONE
  const isElsewhere = image.topic(topic)?.partitions[index] !== undefined
  return isElsewhere ? errorCode.REPLICA_NOT_AVAILABLE : errorCode.UNKNOWN_TOPIC_OR_PARTITION
}
