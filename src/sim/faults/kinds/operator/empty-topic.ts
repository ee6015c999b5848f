/**
 * An operator creates the topic `empty`, or changes its settings if it exists. Nobody writes to it, so it allows changes that
 * could lose the records of other topics: unclean elections, and any replication factor.
 */

import { integer, trueOrFalse } from '../../../checks/checks.ts'
import { planLimits } from '../../../checks/limits.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { EMPTY_TOPIC, type EmptyTopicShape } from '../../target.ts'

export interface EmptyTopic extends EmptyTopicShape {
  readonly kind: 'empty-topic'
}

export const emptyTopic: FaultKind<EmptyTopic> = {
  kind: 'empty-topic',
  summary: 'a topic without records is created or reconfigured',
  fields: {
    partitions: integer(1, planLimits.partitions),
    replicas: integer(1, planLimits.nodes),
    minInSync: integer(1, planLimits.nodes),
    isUnclean: trueOrFalse,
  },
  needs: 'several-nodes',
  weight: 0,
  draw: (choose, { brokers }) => ({
    partitions: choose.between('partitions', 2, 4),
    replicas: Math.max(1, Math.min(brokers.length, choose.pick('replicas', [2, 2, 3]))),
    minInSync: choose.pick('min-in-sync', [1, 2, 2, 3]),
    isUnclean: choose.oneIn('unclean', 2),
  }),
  isAllowed: (_strike, budget) => budget.hasSeveralBrokers,
  inject: (shape, { operator }) => operator?.provideEmptyTopic(shape),
  describe: ({ minInSync, isUnclean }) =>
    `an operator sets up the topic ${EMPTY_TOPIC} with min.insync.replicas ${minInSync} and ${isUnclean ? '' : 'no '}unclean elections`,
}
