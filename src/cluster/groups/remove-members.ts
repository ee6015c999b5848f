/** Removes members from a consumer group of either protocol, which then rebalances as if their sessions had expired. */

import { CoordinatorCalls } from '../../client/coordinator-calls.ts'
import type { GroupMember } from '../../client/group/group-admin.ts'
import type { Failure } from '../../client/outcomes.ts'
import type { Services } from '../../client/services.ts'
import { apis } from '../../protocol/apis.ts'

const TIMEOUT_MS = 5000
const reason = 'a test has stopped its process'

/** A member that has left already is no failure. */
export function removeMembers(
  services: Services,
  groupId: string,
  removed: readonly Pick<GroupMember, 'memberId' | 'instanceId'>[],
  done: (failure: Failure | undefined) => void,
): void {
  const members = removed.map(({ memberId, instanceId }) => ({ memberId, groupInstanceId: instanceId, reason }))
  const call = {
    api: apis.leaveGroup,
    body: { groupId, members },
    timeoutMs: TIMEOUT_MS,
    codesOf: (response: { readonly errorCode: number }) => [response.errorCode],
  }
  new CoordinatorCalls(services, groupId).call(call, done)
}
