/** A node fails to apply the next metadata record to its controller's state or to its image. */

import type { MetadataRecord } from '../../../../protocol/metadata-records/table.ts'
import { oneOf, optional, text } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface FailedApply {
  readonly kind: 'failed-apply'
  readonly to: 'controller' | 'image'
  /** The type of the record. Default: any record that changes something. */
  readonly of?: string
}

export const failedApply: FaultKind<FailedApply> = {
  kind: 'failed-apply',
  summary: 'metadata cannot be applied',
  fields: { to: oneOf('controller', 'image'), of: optional(text) },
  needs: 'several-nodes',
  weight: 3,
  draw: (choose) => {
    const of = choose.pick('of', recordTypes)
    return { to: choose.pick('to', ['controller', 'image']), ...(of === undefined ? {} : { of }) }
  },
  isAllowed: (_strike, budget, node) => budget.allowsCrash(node),
  inject: ({ to, of }, target) => target.victim().failApply(to, of),
  describe: (_strike, victim) => `${victim.name} cannot apply a metadata record`,
}

/** Without a type, the next record is usually about a broker. */
const recordTypes: readonly (MetadataRecord['type'] | undefined)[] = [
  ...([
    'TopicRecord',
    'RemoveTopicRecord',
    'PartitionRecord',
    'PartitionChangeRecord',
    'PartitionChangeRecord',
  ] as const),
  ...(['ConfigRecord', 'RegisterBrokerRecord', 'ProducerIdsRecord', undefined, undefined] as const),
]
