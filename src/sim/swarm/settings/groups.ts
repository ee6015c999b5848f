/**
 * Draws the settings of group coordinators, for plans with members of any kind. Timeouts are so short that they expire while there is
 * traffic. `__consumer_offsets` has few partitions, so that a fault on a partition is likely to hit a coordinator.
 */

import { heartbeatMsOf } from '../../../workloads/actor/group-worker.ts'
import type { MemberProfile } from '../../../workloads/history/operation.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { nodesIn } from '../../plan/topology.ts'
import { type Draft, membersOf, replicationFactorOf, type Settings, shareOperationsOf } from '../draft.ts'
import { always, byCost, sometimes } from './values.ts'

export function drawGroupSettings(choose: Chooser, draft: Draft): Settings {
  const profiles = membersOf(draft).map(({ profile }) => profile)
  if (profiles.length === 0 && shareOperationsOf(draft).length === 0) return {}
  return {
    ...consumerProtocolSettings(profiles),
    ...(migrates(profiles) ? always(choose, { 'group.consumer.migration.policy': policies }) : {}),
    ...drawOffsetsReplicas(choose, draft),
    ...always(choose, {
      'group.min.session.timeout.ms': [100],
      'group.initial.rebalance.delay.ms': [0, 100, 300, 1000],
      'offsets.topic.num.partitions': [1, 2, 3],
      // The record of a group with four members must fit in a segment.
      'offsets.topic.segment.bytes': [1500, 4096, 1_048_576],
      'offsets.commit.timeout.ms': [500, 5000],
      'internal.group.regex.interval.ms': [0, 500, 2000],
    }),
    ...byCost(choose, 2, { 'log.cleaner.backoff.ms': [30, 150, 500] }),
    ...sometimes(choose, 2, {
      'internal.coordinator.load.bytes': [1, 300, 2000],
      'internal.coordinator.slice.records': [1, 5, 50],
      'internal.group.small.members': [0, 2],
      'internal.offsets.unreplicated.changes': [1, 4],
    }),
    ...(draft.workload.writesRecords ? {} : drawLimits(choose)),
    ...sometimes(choose, 8, { 'offsets.topic.compression.codec': [1, 2, 3, 4] }),
  }
}

/** With one controller, the default factor of 3 is lowered to the number of brokers. */
function drawOffsetsReplicas(choose: Chooser, draft: Draft): Settings {
  const factor = replicationFactorOf(draft)
  const isDefault = nodesIn(draft, 'controller').length === 1 && factor === Math.min(3, nodesIn(draft, 'broker').length)
  return sometimes(choose, isDefault ? 3 : 1, { 'offsets.topic.replication.factor': [factor] })
}

/** Settings that refuse members or delete offsets. Members that must process every record could not work with them. */
function drawLimits(choose: Chooser): Settings {
  return {
    ...always(choose, {
      'group.consumer.min.session.timeout.ms': [100],
      'group.consumer.min.heartbeat.interval.ms': [10],
      'group.max.session.timeout.ms': [3200],
      'offsets.retention.check.interval.ms': [200, 1000, 1000, 4000],
      'internal.offsets.retention.ms': [500, 2000, 5000, -1],
      'offsets.retention.minutes': [1],
      'internal.group.small.members': [0, 2, 100],
      // A segment also limits the size of a batch, and the records of a group must usually fit.
      'offsets.topic.segment.bytes': [1500, 4096, 4096, 4096, 1_048_576, 1_048_576],
    }),
    ...sometimes(choose, 4, {
      'group.consumer.assignors': ['range,uniform', 'range,uniform', 'range', 'uniform'],
      'internal.group.new.member.timeout.ms': [300, 1200],
    }),
    // Most of these sizes limit only the larger groups of a plan.
    ...sometimes(choose, 2, {
      'group.max.size': [2, 3, 3, 4, 5],
      'group.consumer.max.size': [2, 3, 3, 4, 5],
      'offset.metadata.max.bytes': [8],
      'internal.group.pending.members': [1, 2],
    }),
  }
}

const policies = [...Array<string>(9).fill('bidirectional'), 'upgrade', 'downgrade', 'disabled']

/** In the consumer protocol, the brokers set the session timeout and the heartbeat interval. */
function consumerProtocolSettings(profiles: readonly MemberProfile[]): Settings {
  const profile = profiles.find(({ protocol }) => protocol === 'consumer')
  if (profile === undefined) return {}
  return {
    'group.consumer.session.timeout.ms': String(profile.sessionMs),
    'group.consumer.heartbeat.interval.ms': String(heartbeatMsOf(profile)),
  }
}

/** Whether some group has members of both protocols. */
function migrates(profiles: readonly MemberProfile[]): boolean {
  return profiles.some((one) =>
    profiles.some(({ group, protocol }) => group === one.group && protocol !== one.protocol),
  )
}
