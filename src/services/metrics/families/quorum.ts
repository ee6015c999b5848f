/** This node's part in the quorum, and how far it has applied the metadata log. */

import type { MonitoredNode } from '../../../broker/broker.ts'
import type { ClientTraffic } from '../../../wire/client-connection.ts'
import { type Family, labelText, single } from '../family.ts'
import type { Reading } from '../reading.ts'
import { latencies } from './statistics.ts'

type Read = (node: MonitoredNode) => number | undefined

const RAFT = 'kafka_server_raftmetrics'

function ofQuorum(name: string, help: string, read: Read): Family<Reading> {
  return single('gauge', `${RAFT}_${name}`, help, ({ node }) => read(node))
}

function ofChannel(name: string, field: keyof ClientTraffic, help: string): Family<Reading> {
  return single(
    'counter',
    `kafka_server_raftchannelmetrics_${name}_total`,
    help,
    ({ node }) => node.counters.quorum.channel[field],
  )
}

function ofController(name: string, help: string, read: Read): Family<Reading> {
  return single('gauge', `kafka_controller_kafkacontroller_${name}`, help, ({ node }) =>
    node.place.isController ? read(node) : undefined,
  )
}

function ofBroker(name: string, help: string, read: Read): Family<Reading> {
  return single('gauge', `kafka_server_brokermetadatametrics_${name}`, help, ({ node }) =>
    node.place.isBroker ? read(node) : undefined,
  )
}

/** The active controller cannot be behind. A single node writes nothing while it is idle, so its last record may be old. */
function lagMs({ controller, counters, world }: MonitoredNode): number | undefined {
  const { appliedTimestamp } = counters.quorum
  if (controller.isActive) return 0
  return appliedTimestamp === undefined ? undefined : Math.max(world.clock.wallMs() - appliedTimestamp, 0)
}

const raftFamilies: readonly Family<Reading>[] = [
  {
    name: `${RAFT}_current_state`,
    type: 'gauge',
    help: '1 for the role of this node in the quorum, such as leader, follower or observer.',
    labels: ['current_state'],
    samples({ node: { quorum, place } }) {
      const role = place.isController ? quorum.state?.role.kind : 'observer'
      return role === undefined ? [] : [[labelText({ current_state: role }), 1]]
    },
  },
  ofQuorum(
    'current_leader',
    'The id of the leader of the quorum, or -1.',
    ({ quorum }) => quorum.state?.election.leaderId,
  ),
  ofQuorum('current_epoch', 'The epoch of the quorum.', ({ quorum }) => quorum.state?.election.epoch),
  ofQuorum(
    'current_vote',
    'The id for which this node voted in the epoch, or -1.',
    ({ quorum }) => quorum.state?.election.votedFor?.id ?? -1,
  ),
  ofQuorum('high_watermark', 'The high watermark of the metadata log.', ({ quorum }) => quorum.highWatermark),
  ofQuorum('log_end_offset', 'The end offset of the metadata log.', ({ quorum }) => quorum.logEndOffset),
  ofQuorum(
    'append_records_rate',
    'Metadata records appended as the leader, per second.',
    ({ counters }) => counters.quorum.appendedRecords.statistics().rate,
  ),
  ofQuorum(
    'fetch_records_rate',
    'Records fetched from the leader, per second.',
    ({ counters }) => counters.quorum.fetchedRecords.statistics().rate,
  ),
  ...latencies(
    `${RAFT}_commit_latency`,
    'from an append as the leader to its commit',
    ({ node }) => node.counters.quorum.commitMs,
  ),
  ...latencies(
    `${RAFT}_election_latency`,
    'for which this node knew no leader',
    ({ node }) => node.counters.quorum.electionMs,
  ),
]

const OFFSET = 'The offset of the last applied metadata record.'
const TIMESTAMP = 'The timestamp of the last applied metadata record, in Unix milliseconds.'

export const quorumFamilies: readonly Family<Reading>[] = [
  ...raftFamilies.map((family) => ({
    ...family,
    confluentName: family.name.replace(RAFT, 'kafka_server_raft_metrics'),
  })),
  ofChannel('request', 'requests', 'Requests that this node sent to voters.'),
  ofChannel('outgoing_byte', 'requestBytes', 'Bytes of the requests to voters.'),
  ofChannel('response', 'responses', 'Responses that this node received from voters.'),
  ofChannel('incoming_byte', 'responseBytes', 'Bytes of the responses from voters.'),
  ofController(
    'metadataerrorcount',
    'Appends to the metadata log that failed because of the disk or of corrupt records.',
    ({ counters }) => counters.quorum.errors,
  ),
  ofController(
    'lastappliedrecordlagms',
    'The age of the last applied metadata record, in milliseconds. 0 on the active controller.',
    lagMs,
  ),
  ofController('lastappliedrecordoffset', OFFSET, ({ image }) => image.endOffset - 1),
  ofController('lastappliedrecordtimestamp', TIMESTAMP, ({ counters }) => counters.quorum.appliedTimestamp),
  ofBroker('last_applied_record_offset', OFFSET, ({ image }) => image.endOffset - 1),
  ofBroker('last_applied_record_timestamp', TIMESTAMP, ({ counters }) => counters.quorum.appliedTimestamp),
]
