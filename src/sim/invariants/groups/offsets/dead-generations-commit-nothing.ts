import { errorName } from '../../../../protocol/errors.ts'
import type { Invariant } from '../../invariant.ts'
import { inGroup } from '../messages.ts'

export const deadGenerationsCommitNothing: Invariant = {
  name: 'S17 dead generations commit nothing',
  statement: 'Only a member with the current generation or epoch commits offsets, unless the group has no members.',
  source: 'KIP-62; KIP-848',
  on: {
    GroupWritten: (_, fact) => {
      const { call } = fact
      if (call?.api !== 'OffsetCommit') return undefined
      const [error] = call.errors
      const problem = `the commit of ${call.clientId} in generation ${call.body.generationIdOrMemberEpoch} was accepted`
      return inGroup(fact, error === undefined ? undefined : `${problem}, but it must fail with ${errorName(error)}`)
    },
  },
}
