/**
 * ElectLeaders (key 43), versions 0 to 2: elects the preferred leader (KIP-183) or, from version 1, any live replica
 * even if records are lost (KIP-460). Responds once the elections are committed. The timeout limits the time until they
 * begin.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { deadlineIn } from '../controller/deadline.ts'
import { electLeaders } from '../controller/partitions/elections.ts'
import { Refusal } from '../controller/refusal.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'] } as const

export const handleElectLeaders = handler(
  apis.electLeaders,
  needs,
  ({ controller }, { apiVersion }, request, answer) => {
    const { electionType, topicPartitions, timeoutMs } = request
    const elections = { electionType, targets: topicPartitions, deadline: deadlineIn(controller, timeoutMs) }
    electLeaders(controller, elections, (outcome) => {
      if (!(outcome instanceof Refusal)) return answer({ errorCode: errorCode.NONE, replicaElectionResults: outcome })
      const { errorCode: code, errorMessage } = outcome
      // Version 0 has no top-level error code, so each requested partition carries the error.
      const replicaElectionResults = (topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode: code, errorMessage })),
      }))
      answer({ errorCode: apiVersion < 1 ? errorCode.NONE : code, replicaElectionResults })
    })
  },
)
