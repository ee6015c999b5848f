/**
 * Draws the settings of group coordinators, for plans with members. Timeouts are so short that they expire while there is
 * traffic. `__consumer_offsets` has few partitions, so that a fault on a partition is likely to hit a coordinator.
 */

import { heartbeatMsOf } from '../../../workloads/actor/group-worker.ts'
import type { MemberProfile } from '../../../workloads/history/operation.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { type Draft, membersOf, replicationFactorOf, type Settings } from '../draft.ts'
import { always } from './values.ts'

export function drawGroupSettings(choose: Chooser, draft: Draft): Settings {
  const profiles = membersOf(draft).map(({ profile }) => profile)
  if (profiles.length === 0) return {}
  return {
    ...consumerProtocolSettings(profiles),
    ...(migrates(profiles) ? always(choose, { 'group.consumer.migration.policy': policies }) : {}),
    ...always(choose, {
      'group.min.session.timeout.ms': [100],
      'group.initial.rebalance.delay.ms': [0, 100, 1000],
      'offsets.topic.num.partitions': [1, 2, 3],
      'offsets.topic.replication.factor': [replicationFactorOf(draft)],
      'offsets.topic.segment.bytes': [1000, 4096, 1_048_576],
      'offsets.commit.timeout.ms': [500, 5000],
      'log.cleaner.backoff.ms': [20, 100, 15_000],
    }),
  }
}

const policies = ['bidirectional', 'bidirectional', 'bidirectional', 'upgrade', 'downgrade', 'disabled']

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
