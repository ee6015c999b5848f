/**
 * AddRaftVoter (key 80), versions 0 and 1: makes a controller that has caught up a voter (KIP-853, KIP-1186). As in Kafka, the
 * timeout is ignored.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { addVoter } from '../controller/voter-changes.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'] } as const

export const handleAddRaftVoter = handler(
  apis.addRaftVoter,
  needs,
  ({ controller, voters }, _context, request, answer) => {
    addVoter(controller, voters, request, (refusal) =>
      answer(refusal ?? { errorCode: errorCode.NONE, errorMessage: null }),
    )
  },
)
