/** RemoveRaftVoter (key 81), version 0: removes a voter, which may be the leader (KIP-853). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { removeVoter } from '../controller/voter-changes.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'] } as const

export const handleRemoveRaftVoter = handler(
  apis.removeRaftVoter,
  needs,
  ({ controller }, _context, request, answer) => {
    removeVoter(controller, request, (refusal) => answer(refusal ?? { errorCode: errorCode.NONE, errorMessage: null }))
  },
)
