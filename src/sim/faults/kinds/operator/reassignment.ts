/** An operator moves a partition to other brokers, or cancels its move (KIP-455). */

import { integer, text } from '../../../checks/checks.ts'
import { planLimits } from '../../../checks/limits.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { optionalNodeSet } from '../node-sets.ts'

export interface Reassignment {
  readonly kind: 'reassignment'
  readonly topic: string
  readonly partition: number
  /** As many brokers as the partition has replicas, or any number for the topic `empty`. If absent, the move is cancelled. */
  readonly nodes?: readonly number[]
}

export const reassignment: FaultKind<Reassignment> = {
  kind: 'reassignment',
  summary: 'a partition is moved, or its move is cancelled',
  fields: { topic: text, partition: integer(0, planLimits.partitions - 1), nodes: optionalNodeSet },
  needs: 'replicas',
  weight: 0,
  draw: (choose, { topics, brokers, replicationFactor }) => {
    const { name, partitions } = choose.pick('topic', topics)
    const nodes = choose.shuffled('replicas', brokers).slice(0, replicationFactor)
    return { topic: name, partition: choose.between('partition', 0, partitions - 1), nodes }
  },
  isAllowed: (_strike, budget) => budget.hasSeveralBrokers,
  inject: ({ topic, partition, nodes }, { operator }) => operator?.reassign(topic, partition, nodes),
  describe: ({ topic, partition, nodes }) =>
    nodes === undefined
      ? `an operator cancels the move of ${topic}-${partition}`
      : `an operator moves ${topic}-${partition} to nodes ${nodes.join(', ')}`,
}
