/** The groups that this broker coordinates. Offsets and lag have the names of kafka_exporter. */

import { type Family, labelText, single } from '../family.ts'
import type { Reading } from '../reading.ts'
import { latencies } from './statistics.ts'

const COUNT = 'kafka_coordinator_group_groupmetadatamanager_numgroups'

function offsets(name: string, help: string, field: 'offset' | 'lag'): readonly Family<Reading>[] {
  return (['partitions', 'topics'] as const).map((level) => ({
    ...(level === 'partitions'
      ? { name, type: 'gauge', help, labels: ['consumergroup', 'topic', 'partition'] }
      : {
          name: `${name}_sum`,
          type: 'untyped',
          help: `The sum of ${name} over the topic.`,
          labels: ['consumergroup', 'topic'],
        }),
    *samples({ groups }) {
      for (const each of groups[level]) yield [each.labels, each[field]]
    },
  }))
}

function inState(state: string): Family<Reading> {
  return single(
    'gauge',
    `${COUNT}${state.toLowerCase()}`,
    `Groups in the state ${state}.`,
    ({ groups }) => groups.states.get(state) ?? 0,
  )
}

export const groupFamilies: readonly Family<Reading>[] = [
  ...offsets('kafka_consumergroup_lag', 'Offsets between the committed offset and the high watermark.', 'lag'),
  ...offsets('kafka_consumergroup_current_offset', 'The committed offset.', 'offset'),
  {
    name: 'kafka_consumergroup_members',
    type: 'gauge',
    help: 'Members of the group.',
    labels: ['consumergroup'],
    *samples({ groups }) {
      for (const { labels, members } of groups.groups) yield [labels, members]
    },
  },
  single('gauge', COUNT, 'Groups of both protocols.', ({ groups }) =>
    [...groups.states.values()].reduce((sum, count) => sum + count, 0),
  ),
  ...['Stable', 'Empty', 'PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'].map(inState),
  ...latencies(
    'kafka_server_group_coordinator_metrics_partition_load_time',
    'for loading a partition of groups',
    ({ node }) => (node.place.isBroker ? node.counters.groupLoadMs : undefined),
  ),
  {
    name: 'kafka_server_group_coordinator_metrics_share_group_count',
    type: 'untyped',
    help: 'Share groups in the state.',
    labels: ['state'],
    samples: ({ groups }) =>
      ['Stable', 'Empty'].map((state) => [labelText({ state }), groups.shareStates.get(state) ?? 0]),
  },
  single(
    'untyped',
    'kafka_server_group_coordinator_metrics_share_group_rebalance_count',
    'Rebalances of share groups.',
    ({ node }) => node.counters.shareRebalances,
  ),
  single(
    'counter',
    'kafka_server_share_coordinator_metrics_write_total',
    'Changes to the stored state of share partitions.',
    ({ node }) => node.counters.shareStateWrites,
  ),
  ...latencies(
    'kafka_server_share_coordinator_metrics_partition_load_time',
    'for loading a partition of share state',
    ({ node }) => (node.place.isBroker ? node.counters.shareStateLoadMs : undefined),
  ),
  single(
    'gauge',
    'samsa_metrics_omitted_groups',
    'Groups that this scrape left out because there are too many.',
    ({ groups }) => groups.omitted,
  ),
]
