/** Bytes, records and requests by topic. The sample without a topic is the total, including deleted topics. */

import type { Traffic } from '../../../broker/counters/topic-traffic.ts'
import { type Family, labelText, meter } from '../family.ts'
import type { Reading } from '../reading.ts'

function traffic(name: string, field: keyof Traffic, help: string): Family<Reading> {
  return meter({
    name: `kafka_server_brokertopicmetrics_${name}_total`,
    type: 'counter',
    help,
    labels: ['topic'],
    *samples({ node }) {
      if (!node.place.isBroker) return
      const { all, byTopic } = node.counters.traffic
      yield ['', all[field]]
      // A copy, because a topic that is deleted and created during the scrape would appear twice.
      for (const topic of [...byTopic.keys()]) yield [labelText({ topic }), byTopic.get(topic)?.[field]]
    },
  })
}

export const trafficFamilies: readonly Family<Reading>[] = [
  traffic('bytesin', 'bytesIn', 'Bytes of batches appended as the leader.'),
  traffic('messagesin', 'recordsIn', 'Records appended as the leader, without transaction markers.'),
  traffic('bytesout', 'bytesOut', 'Bytes of batches sent to consumers.'),
  traffic('replicationbytesin', 'replicationBytesIn', 'Bytes of batches appended as a follower.'),
  traffic('replicationbytesout', 'replicationBytesOut', 'Bytes of batches sent to followers.'),
  traffic('totalproducerequests', 'produces', 'Partitions in Produce requests.'),
  traffic(
    'failedproducerequests',
    'failedProduces',
    'Partitions in Produce responses that failed, except for stale metadata.',
  ),
  traffic('totalfetchrequests', 'fetches', 'Partitions in Fetch responses.'),
  traffic(
    'failedfetchrequests',
    'failedFetches',
    'Partitions in Fetch responses that failed, except for stale metadata or offsets.',
  ),
]
