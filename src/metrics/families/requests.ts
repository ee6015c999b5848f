/** The numbers, errors and durations of requests by API. */

import { errorName } from '../../protocol/errors.ts'
import { type Family, labelText, meter, single } from '../family.ts'
import type { Reading } from '../reading.ts'

const PREFIX = 'kafka_network_requestmetrics'
/** As the JMX exporter writes them. */
const QUANTILES = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999']

function durations(part: 'total' | 'local' | 'remote' | 'throttle', help: string): Family<Reading> {
  return {
    name: `${PREFIX}_${part}timems`,
    type: 'summary',
    help,
    labels: ['request', 'quantile'],
    *samples({ node }) {
      for (const [request, { [part]: times }] of node.counters.requests) {
        for (const quantile of QUANTILES) {
          const us = times.quantileUs(Math.round(Number(quantile) * 1000), node.world.clock.monotonicUs())
          yield [labelText({ request, quantile }), (us ?? Number.NaN) / 1000]
        }
        yield [labelText({ request }), times.sumUs / 1000, '_sum']
        yield [labelText({ request }), times.count, '_count']
      }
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
]
