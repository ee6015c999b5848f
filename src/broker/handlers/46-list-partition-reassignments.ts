/**
 * ListPartitionReassignments (key 46), version 0: lists the committed reassignments that are in progress (KIP-455).
 * Only the active controller serves it. As in Kafka, the timeout is ignored.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { ListPartitionReassignmentsRequest } from '../../protocol/messages/46-list-partition-reassignments.ts'
import { ongoingReassignments } from '../controller/partitions/reassignments.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

const needs = {
  required: ['Cluster:Describe'],
  denied: (denial: Denial, { topics }: ListPartitionReassignmentsRequest) => ({
    ...denial,
    topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        replicas: [],
        addingReplicas: [],
        removingReplicas: [],
      })),
    })),
  }),
} as const

export const handleListPartitionReassignments = handler(
  apis.listPartitionReassignments,
  needs,
  ({ controller }, _context, { topics: asked }, answer) => {
    controller.perform(() => {
      const topics = ongoingReassignments(controller.state, asked)
      controller.whenCommitted((refusal) => {
        if (refusal === undefined) return answer({ errorCode: errorCode.NONE, errorMessage: null, topics })
        answer({ errorCode: refusal.errorCode, errorMessage: refusal.errorMessage, topics: [] })
      })
    })
  },
)
