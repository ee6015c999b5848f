/** Removes members from a group of any type, which then rebalances as if their sessions had expired. */

import { callApi } from '../../client/api-call.ts'
import { CoordinatorCalls } from '../../client/coordinator-calls.ts'
import type { GroupMember } from '../../client/group/group-admin.ts'
import type { Failure } from '../../client/outcomes.ts'
import type { Services } from '../../client/services.ts'
import { apis } from '../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../protocol/constants.ts'
import { SHARE_SESSION_EPOCH } from '../../protocol/messages/79-share-acknowledge.ts'
import type { ClusterView } from '../cluster-view.ts'

const TIMEOUT_MS = 5000
const reason = 'a test has stopped its process'
const codesOf = (response: { readonly errorCode: number }) => [response.errorCode]

/** A member that has left already is no failure. */
export function removeMembers(
  services: Services,
  groupId: string,
  removed: readonly Pick<GroupMember, 'memberId' | 'instanceId'>[],
  done: (failure: Failure | undefined) => void,
): void {
  const members = removed.map(({ memberId, instanceId }) => ({ memberId, groupInstanceId: instanceId, reason }))
  const call = { api: apis.leaveGroup, body: { groupId, members }, timeoutMs: TIMEOUT_MS, codesOf }
  new CoordinatorCalls(services, groupId).call(call, done)
}

/** Leaves in the member's name, and closes its share sessions, which releases its records. */
export async function removeShareMember(
  cluster: ClusterView,
  services: Services,
  groupId: string,
  memberId: string,
): Promise<Failure | undefined> {
  const leave = {
    api: apis.shareGroupHeartbeat,
    body: { groupId, memberId, memberEpoch: MEMBER_EPOCH.leave },
    timeoutMs: TIMEOUT_MS,
    codesOf,
  }
  const close = {
    api: apis.shareAcknowledge,
    body: { groupId, memberId, shareSessionEpoch: SHARE_SESSION_EPOCH.close, topics: [] },
    timeoutMs: TIMEOUT_MS,
  }
  await new Promise<void>((done) => services.refresher.refresh(() => done()))
  const reachable = cluster.brokers.filter(
    ({ id, isRunning, isPaused }) => isRunning && !isPaused && services.metadata.nodes.has(id),
  )
  const failures = await Promise.all([
    new Promise<Failure | undefined>((done) => new CoordinatorCalls(services, groupId).call(leave, done)),
    ...reachable.map(
      ({ id }) => new Promise<Failure | undefined>((done) => callApi(services, { pickNode: () => id, ...close }, done)),
    ),
  ])
  return failures.find((failure) => failure !== undefined)
}
