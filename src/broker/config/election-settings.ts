/** The settings for partition leader elections. Part of `brokerSettings`. */

import type { Setting } from './setting.ts'

/** Kafka's names and defaults. */
export const electionSettings = {
  'unclean.leader.election.enable': {
    type: 'boolean',
    default: false,
    doc: 'Whether an out-of-sync replica may become leader if no other is alive, even if acknowledged records are lost.',
  },
  'unclean.leader.election.interval.ms': {
    type: 'long',
    default: 300_000,
    min: 1,
    isHiddenUnlessSet: true,
    doc: 'How often the controller tries to elect leaders for partitions that have none.',
  },
  'auto.leader.rebalance.enable': {
    type: 'boolean',
    default: true,
    doc: 'Whether the controller automatically moves leadership back to the preferred replicas.',
  },
  'leader.imbalance.check.interval.seconds': {
    type: 'long',
    default: 300,
    min: 1,
    doc: 'How often the controller checks whether preferred replicas can take leadership back.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
