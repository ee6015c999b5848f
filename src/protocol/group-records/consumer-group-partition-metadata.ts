/**
 * ConsumerGroupPartitionMetadata (type 4): a group's topics, as stored before Kafka 4.1. samsa only reads and deletes
 * it.
 *
 * The value has version 0 only.
 */

import { array, int32, message, string, uuid } from '../schema.ts'

/** The key's schema. */
export const consumerGroupPartitionMetadataKey = message(
  { name: 'ConsumerGroupPartitionMetadataKey', apiKey: 4, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
  },
)

/** Racks that have a replica of a partition. */
const partitionMetadata = {
  partition: int32({ versions: '0+' }),
  racks: array('string', { versions: '0+' }),
}

const topicMetadata = {
  topicId: uuid({ versions: '0+' }),
  topicName: string({ versions: '0+' }),
  numPartitions: int32({ versions: '0+' }),
  partitionMetadata: array(partitionMetadata, { versions: '0+' }),
}

/** The value's schema. */
export const consumerGroupPartitionMetadataValue = message(
  { name: 'ConsumerGroupPartitionMetadataValue', apiKey: 4, versions: '0', flexible: '0+' },
  {
    topics: array(topicMetadata, { versions: '0+' }),
  },
)
