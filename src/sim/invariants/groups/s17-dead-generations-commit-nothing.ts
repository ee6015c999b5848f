/**
 * S17: nobody commits for a group who is out of it. A member that slept through a rebalance would put back positions that others have
 * passed. Sources: KIP-62; KIP-848, STALE_MEMBER_EPOCH.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { OffsetCommitRequest, OffsetCommitResponse } from '../../../protocol/messages/08-offset-commit.ts'
import type { GroupInvariant } from './group-invariant.ts'
import { whyNoMember } from './why-no-member.ts'

export function deadGenerationsCommitNothing(): GroupInvariant {
  return {
    name: 'S17 dead generations commit nothing',
    source: 'KIP-62; KIP-848',
    onResponse(judged, response) {
      if (response.request.api !== apis.offsetCommit) return
      const { groupId, memberId, generationIdOrMemberEpoch } = response.request.body as OffsetCommitRequest
      const { topics } = response.body as OffsetCommitResponse
      const isTaken = topics.some(({ partitions }) => partitions.some((one) => one.errorCode === errorCode.NONE))
      const known = judged.known(response, groupId)
      if (!isTaken || known === undefined) return
      const problem = whyNoMember(known, groupId, { memberId, generationId: generationIdOrMemberEpoch })
      if (problem === undefined) return
      judged.broken(
        `${judged.nameOf(response.request.server)} accepted a commit from ${memberId} for the group ${groupId}, but ${problem}`,
        { partition: known.records.log.name },
      )
    },
  }
}
