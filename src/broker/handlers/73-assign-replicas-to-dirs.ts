/** AssignReplicasToDirs (key 73), version 0: a broker reports the log directory of its replicas (KIP-858). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { assignDirectories } from '../controller/partitions/replica-directories.ts'
import { Refusal } from '../controller/refusal.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

const needs = {
  required: ['Cluster:ClusterAction'],
  denied: ({ errorCode: code }: Denial) => ({ errorCode: code, directories: [] }),
} as const

export const handleAssignReplicasToDirs = handler(
  apis.assignReplicasToDirs,
  needs,
  ({ controller }, _context, request, answer) => {
    assignDirectories(controller, request, (outcome) => {
      if (outcome instanceof Refusal) answer({ errorCode: outcome.errorCode, directories: [] })
      else answer({ errorCode: errorCode.NONE, directories: outcome })
    })
  },
)
