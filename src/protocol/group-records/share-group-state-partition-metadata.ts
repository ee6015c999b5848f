/**
 * ShareGroupStatePartitionMetadata (type 15): the partitions whose state in the share coordinator is being created,
 * exists, or is being deleted.
 *
 * The value has version 0 only.
 */

import { array, message, string, uuid } from '../schema.ts'

/** The key's schema. */
export const shareGroupStatePartitionMetadataKey = message(
  { name: 'ShareGroupStatePartitionMetadataKey', apiKey: 15, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
  },
)

const topicPartitionsInfo = {
  topicId: uuid({ versions: '0+' }),
  topicName: string({ versions: '0+' }),
  partitions: array('int32', { versions: '0+' }),
}

const topicInfo = {
  topicId: uuid({ versions: '0+' }),
  topicName: string({ versions: '0+' }),
}

/** The value's schema. */
export const shareGroupStatePartitionMetadataValue = message(
  { name: 'ShareGroupStatePartitionMetadataValue', apiKey: 15, versions: '0', flexible: '0+' },
  {
    initializingTopics: array(topicPartitionsInfo, { versions: '0+' }),
    initializedTopics: array(topicPartitionsInfo, { versions: '0+' }),
    deletingTopics: array(topicInfo, { versions: '0+' }),
  },
)
