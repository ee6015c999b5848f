/** Requests of an administrator that a run needs. They are best effort, because brokers may be down at the same time. */

import { callApi } from '../../client/api-call.ts'
import { Client } from '../../client/client.ts'
import type { Services } from '../../client/services.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { ElectLeadersResponse } from '../../protocol/messages/43-elect-leaders.ts'
import type { Cluster } from '../cluster.ts'
import { removeMembers, removeShareMember } from '../groups/remove-members.ts'
import { OWN_CLIENT_ID } from '../requests/client-requests.ts'

const TIMEOUT_MS = 5000

/** A member of a group of any type. */
export interface Membership {
  readonly groupId: string
  readonly memberId: string
  /** The instance id of a static member. */
  readonly instanceId: string | null
  readonly isOfShareGroup: boolean
}

/** Removes a member from its group, which then rebalances as if the member's session had expired. */
export function removeMember(cluster: Cluster, member: Membership): Promise<void> {
  const { groupId, memberId, isOfShareGroup } = member
  return withServices(cluster, (services, done) => {
    if (isOfShareGroup) void removeShareMember(cluster, services, groupId, memberId).then(() => done())
    else removeMembers(services, groupId, [member], () => done())
  })
}

/** Aborts the transaction of this id if it is open, as its timeout would. */
export async function abortOpenTransaction(cluster: Cluster, transactionalId: string): Promise<void> {
  const client = cluster.client({ clientId: OWN_CLIENT_ID, retryBackoffMs: 10, defaultApiTimeoutMs: TIMEOUT_MS })
  const described = await client.describeTransaction(transactionalId)
  if (described.kind === 'ok' && described.value.state === 'Ongoing') await client.fenceProducer(transactionalId)
  client.close()
}

/** The first look-up of a coordinator creates its topic and fails. librdkafka would wait a second before the next one. */
export async function createOffsetsTopic(cluster: Cluster): Promise<void> {
  const client = cluster.client({ clientId: OWN_CLIENT_ID, retryBackoffMs: 5, defaultApiTimeoutMs: TIMEOUT_MS })
  await client.committedOffsets(OWN_CLIENT_ID)
  client.close()
}

/** Gives each partition back to its preferred leader, if that is in sync. Returns whether any leadership has moved. */
export function electPreferredLeaders(cluster: Cluster): Promise<boolean> {
  const hasMoved = ({ replicaElectionResults }: ElectLeadersResponse): boolean =>
    replicaElectionResults.some(({ partitionResult }) =>
      partitionResult.some((each) => each.errorCode === errorCode.NONE),
    )
  return withServices(cluster, (services, done) => {
    const call = {
      api: apis.electLeaders,
      body: { topicPartitions: null, timeoutMs: TIMEOUT_MS },
      timeoutMs: TIMEOUT_MS,
      pickNode: () => services.connections.pickNode(),
      isFinal: (response: ElectLeadersResponse) => response.errorCode === errorCode.NONE,
    }
    callApi(services, call, (_, response) => done(response !== undefined && hasMoved(response)))
  })
}

/** The promise stays pending if the cluster is closed first. */
function withServices<T = void>(
  cluster: Cluster,
  call: (services: Services, done: (value: T) => void) => void,
): Promise<T> {
  const services = Client.openServices(
    cluster.client({ clientId: OWN_CLIENT_ID, retryBackoffMs: 10, requestTimeoutMs: 1000 }),
  )
  return new Promise<T>((resolve) => call(services, resolve)).finally(() => services.connections.close())
}
