/** The share sessions of this broker, and the share partitions that it leads. */

import type { Queues } from '../../../broker/queues/queues.ts'
import { ACKNOWLEDGE_TYPE } from '../../../protocol/messages/79-share-acknowledge.ts'
import { type Family, labelText, single } from '../family.ts'
import type { Reading } from '../reading.ts'

const { accept, release, reject, renew } = ACKNOWLEDGE_TYPE

function ofBroker<T>(read: (queues: Queues) => T): (reading: Reading) => T | undefined {
  return ({ node }) => (node.place.isBroker ? read(node.queues) : undefined)
}

function countInFlight(queues: Queues): number {
  return queues
    .all()
    .flatMap(({ deliveries }) => deliveries?.inFlight ?? [])
    .reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0)
}

export const queueFamilies: readonly Family<Reading>[] = [
  single(
    'gauge',
    'kafka_server_sharesessioncache_sharesessionscount',
    'Share sessions.',
    ofBroker(({ sessions }) => sessions.size),
  ),
  single(
    'gauge',
    'kafka_server_sharesessioncache_sharepartitionscount',
    'Partitions in share sessions.',
    ofBroker(({ sessions }) => sessions.partitions),
  ),
  {
    type: 'counter',
    name: 'kafka_server_sharegroupmetrics_recordacknowledgements_total',
    help: 'Records that members of share groups have acknowledged.',
    labels: ['acktype'],
    samples: ({ node }) =>
      Object.entries(node.place.isBroker ? { Accept: accept, Release: release, Reject: reject, Renew: renew } : {}).map(
        ([acktype, type]) => [labelText({ acktype }), node.queues.counts.acknowledged[type]!],
      ),
  },
  single(
    'gauge',
    'kafka_server_sharepartitionmetrics_inflightmessagecount',
    'Records in flight in all share partitions of this broker.',
    ofBroker(countInFlight),
  ),
  single(
    'counter',
    'kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total',
    'Records whose acquisition lock has expired.',
    ofBroker(({ counts }) => counts.expired),
  ),
]
