/**
 * AlterPartitionReassignments (key 45), versions 0 to 1: responds for each partition once the change is committed
 * (KIP-455). From version 1, a request can forbid a change of the replication factor (KIP-860); the response echoes
 * that flag if the request lists any topic. The timeout limits the time until processing begins.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { deadlineIn } from '../controller/deadline.ts'
import { alterReassignments } from '../controller/partitions/reassignments.ts'
import { Refusal } from '../controller/refusal.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'] } as const

export const handleAlterPartitionReassignments = handler(
  apis.alterPartitionReassignments,
  needs,
  ({ controller }, _context, { topics, allowReplicationFactorChange, timeoutMs }, answer) => {
    const deadline = deadlineIn(controller, timeoutMs)
    alterReassignments(controller, { topics, mayChangeFactor: allowReplicationFactorChange, deadline }, (outcome) => {
      if (!(outcome instanceof Refusal)) {
        const repeated =
          topics.length === 0 ? { errorMessage: '' } : { errorMessage: null, allowReplicationFactorChange }
        return answer({ errorCode: errorCode.NONE, ...repeated, responses: outcome })
      }
      const { errorCode: code, errorMessage } = outcome
      const responses = topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: code, errorMessage })),
      }))
      answer({ errorCode: code, errorMessage, responses })
    })
  },
)
