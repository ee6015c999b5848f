/** The numbers, errors and durations of requests by API. */

import { errorName } from '../../../protocol/errors.ts'
import { type Family, labelText, meter, single } from '../family.ts'
import type { Reading } from '../reading.ts'
import { summaryOf } from './statistics.ts'

const PREFIX = 'kafka_network_requestmetrics'

type Part = 'total' | 'local' | 'remote' | 'throttle' | 'requestQueue' | 'responseQueue' | 'responseSend'

function durations(part: Part, help: string): Family<Reading> {
  return {
    name: `${PREFIX}_${part.toLowerCase()}timems`,
    type: 'summary',
    help,
    labels: ['request', 'quantile'],
    *samples(reading) {
      for (const [request, counts] of reading.node.counters.requests)
        yield* summaryOf(counts[part], reading, { request })
    },
  }
}

export const requestFamilies: readonly Family<Reading>[] = [
  meter({
    name: `${PREFIX}_requests_total`,
    type: 'counter',
    help: 'Completed requests. A Fetch also counts as FetchConsumer or FetchFollower.',
    labels: ['request', 'version'],
    *samples({ node }) {
      for (const [request, { byVersion }] of node.counters.requests) {
        for (const [version, count] of byVersion) yield [labelText({ request, version }), count]
      }
    },
  }),
  meter({
    name: `${PREFIX}_errors_total`,
    type: 'counter',
    help: 'Error codes in responses, including NONE. A response may have one for each partition.',
    labels: ['request', 'error'],
    *samples({ node }) {
      for (const [request, { byErrorCode }] of node.counters.requests) {
        for (const [code, count] of byErrorCode) yield [labelText({ request, error: errorName(code) }), count]
      }
    },
  }),
  durations('total', 'Milliseconds from the start of decoding a request until its response is ready to be sent.'),
  durations('local', 'Milliseconds of the total before the request first had to wait.'),
  durations('remote', 'Milliseconds of the total after that: for records, replicas, the disk or the controller.'),
  durations('throttle', 'Milliseconds for which the connection was muted because of a quota.'),
  durations(
    'requestQueue',
    'Milliseconds before the total, in which a received request waited for its turn on its connection.',
  ),
  durations('responseQueue', 'Milliseconds after the total, in which the response waited for earlier ones.'),
  durations(
    'responseSend',
    'Milliseconds after that, until the socket had accepted the response. This includes reading its records.',
  ),
  single(
    'gauge',
    'kafka_network_requestchannel_requestqueuesize',
    'Received requests that have not started.',
    ({ connections }) => connections.waitingRequests,
  ),
  single(
    'gauge',
    'kafka_network_requestchannel_responsequeuesize',
    'Responses that their sockets have not accepted yet.',
    ({ connections }) => connections.waitingResponses,
  ),
  {
    name: 'kafka_server_delayedoperationpurgatory_purgatorysize',
    type: 'gauge',
    help: 'Requests that are waiting for records or replicas.',
    labels: ['delayedoperation'],
    samples: ({ node: { partitions } }) =>
      Object.entries({
        Produce: partitions.produces,
        Fetch: partitions.fetches,
        DeleteRecords: partitions.deletions,
      }).map(([delayedoperation, { size }]) => [labelText({ delayedoperation }), size]),
  },
  single(
    'gauge',
    'kafka_server_fetchsessioncache_numincrementalfetchsessions',
    'Fetch sessions.',
    ({ node }) => node.fetchSessions.size,
  ),
  single(
    'gauge',
    'kafka_server_fetchsessioncache_numincrementalfetchpartitionscached',
    'Partitions in fetch sessions.',
    ({ node }) => node.fetchSessions.partitions,
  ),
  meter(
    single(
      'counter',
      'kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total',
      'Fetch sessions that had to make room for new ones.',
      ({ node }) => node.fetchSessions.evictions,
    ),
  ),
]
