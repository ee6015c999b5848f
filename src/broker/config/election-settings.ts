/** The settings for partition leader elections. Part of `brokerSettings`. */

import type { Setting } from './setting.ts'

/** Kafka's names and defaults. */
export const electionSettings = {
  'unclean.leader.election.enable': {
    type: 'boolean',
    default: false,
    doc: 'Whether a replica that was not in sync may lead if no other is alive, even if acknowledged records are lost.',
  },
  'unclean.leader.election.interval.ms': {
    type: 'long',
    default: 300_000,
    min: 1,
    isToldOnlyWhereSet: true,
    doc: 'How often the controller looks for partitions that nobody leads, and that somebody could by now.',
  },
  'auto.leader.rebalance.enable': {
    type: 'boolean',
    default: true,
    doc: 'Whether the controller gives partitions back to their preferred leaders by itself.',
  },
  'leader.imbalance.check.interval.seconds': {
    type: 'long',
    default: 300,
    min: 1,
    doc: 'How often it looks for partitions that their preferred leaders could lead and do not.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
