import { errorName } from '../../../../protocol/errors.ts'
import { isCommit } from '../../../model/groups/call.ts'
import { guarantee } from '../../invariant.ts'
import { inGroup } from '../messages.ts'

export const deadGenerationsCommitNothing = guarantee('S17 dead generations commit nothing', {
  statement:
    'Only a member with the current generation or epoch commits offsets, unless the group has no members. ' +
    'The same holds for a transaction that names a member.',
  source: 'Kafka protocol guide, ILLEGAL_GENERATION; KIP-447; KIP-848',
  on: {
    GroupWritten: (_, fact) => {
      const { call } = fact
      if (call === undefined || !isCommit(call)) return undefined
      const [error] = call.errors
      const [commit, generation] =
        call.api === 'OffsetCommit'
          ? ['commit', call.body.generationIdOrMemberEpoch]
          : ['transactional commit', call.body.generationId]
      const problem = `the ${commit} of ${call.clientId} in generation ${generation} was accepted`
      return inGroup(fact, error === undefined ? undefined : `${problem}, but it must fail with ${errorName(error)}`)
    },
  },
})
