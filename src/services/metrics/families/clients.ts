/** Connections, authentication, the use of quotas, and the metrics that clients push. */

import type { MonitoredNode } from '../../../broker/broker.ts'
import type { QuotaKey } from '../../../broker/config/quota-settings.ts'
import type { ConnectionCounts } from '../../../broker/counters/counters.ts'
import { PERCENT_US, type QuotaUsage } from '../../../broker/quotas/client-quotas.ts'
import { type Family, labelText, single } from '../family.ts'
import type { Reading } from '../reading.ts'

function socketNames(name: string): Pick<Family<Reading>, 'name' | 'confluentName'> {
  return {
    name: `kafka_server_socket_server_metrics_${name}`,
    confluentName: `kafka_server_socketservermetrics_${name}`,
  }
}

function connections(name: string, help: string, read: (counts: ConnectionCounts) => number): Family<Reading> {
  return {
    ...socketNames(name),
    type: name.endsWith('_total') ? 'counter' : 'untyped',
    help,
    labels: ['listener'],
    samples: ({ node: { counters, place } }) =>
      [...place.listeners.broker, ...place.listeners.controller].map(({ name: listener }) => [
        labelText({ listener }),
        read(counters.connectionsOf(listener)),
      ]),
  }
}

function authentications(
  name: string,
  field: keyof MonitoredNode['authenticator']['counts'],
  help: string,
): Family<Reading> {
  return {
    ...single<Reading>('counter', name, help, ({ node }) => node.authenticator.counts[field]),
    ...socketNames(name),
  }
}

function usage(name: string, key: QuotaKey, help: string, read: (usage: QuotaUsage) => number): Family<Reading> {
  return {
    name: `kafka_server_${name}`,
    type: 'gauge',
    help,
    labels: ['user', 'client_id'],
    // A map, because an empty client id has the same label as a quota of the whole user.
    samples: ({ quotas }) =>
      new Map(
        quotas
          .filter(({ quota }) => quota.key === key)
          .map((each) => [labelText({ user: each.quota.user, client_id: each.quota.clientId }), read(each)]),
      ),
  }
}

function throttleTime(kind: string, key: QuotaKey): Family<Reading> {
  const help = `The mean throttle time because of ${key} in the quota window, in milliseconds.`
  return usage(`${kind}_throttle_time`, key, help, ({ throttleMs }) => throttleMs)
}

export const clientFamilies: readonly Family<Reading>[] = [
  connections('connection_count', 'Open connections.', ({ opened, closed }) => opened.total - closed.total),
  connections('connection_creation_total', 'Accepted connections.', ({ opened }) => opened.total),
  connections('connection_close_total', 'Closed connections.', ({ closed }) => closed.total),
  connections('connection_creation_rate', 'Accepted connections per second.', ({ opened }) => opened.statistics().rate),
  connections('connection_close_rate', 'Closed connections per second.', ({ closed }) => closed.statistics().rate),
  {
    name: 'kafka_server_socket_server_metrics_connections_software',
    confluentName: 'kafka_server_socketservermetrics_connections',
    type: 'gauge',
    help: 'Open connections by the software that the client reports.',
    labels: ['client_software_name', 'client_software_version', 'listener'],
    samples: (reading) => reading.connections.bySoftware,
  },
  authentications('successful_authentication_total', 'successful', 'Successful SASL authentications.'),
  authentications('failed_authentication_total', 'failed', 'Failed SASL authentications.'),
  authentications('successful_reauthentication_total', 'reauthenticated', 'Successful re-authentications.'),
  authentications('failed_reauthentication_total', 'failedReauthentications', 'Failed re-authentications.'),
  {
    ...authentications(
      'expired_connections_killed_count',
      'expiredConnections',
      'Connections closed because their session expired.',
    ),
    type: 'untyped',
  },
  usage(
    'produce_byte_rate',
    'producer_byte_rate',
    'Bytes per second that count against producer_byte_rate.',
    ({ perSecond }) => perSecond,
  ),
  usage(
    'fetch_byte_rate',
    'consumer_byte_rate',
    'Bytes per second that count against consumer_byte_rate.',
    ({ perSecond }) => perSecond,
  ),
  usage(
    'request_request_time',
    'request_percentage',
    'The percentage of time that counts against request_percentage.',
    ({ perSecond }) => perSecond / PERCENT_US,
  ),
  throttleTime('produce', 'producer_byte_rate'),
  throttleTime('fetch', 'consumer_byte_rate'),
  throttleTime('request', 'request_percentage'),
  {
    name: 'samsa_client_metric',
    type: 'untyped',
    help: 'The last value that a client has pushed. Its attributes are further labels.',
    labels: ['name', 'client_id', 'client_instance_id'],
    samples: ({ pushed }) => pushed,
  },
]
