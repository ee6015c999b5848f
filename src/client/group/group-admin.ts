/** Admin calls for consumer groups: listing, describing and deleting them, and reading and setting their offsets. */

import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { DescribeGroupsResponse } from '../../protocol/messages/15-describe-groups.ts'
import type { ListGroupsResponse } from '../../protocol/messages/16-list-groups.ts'
import type { Decoded } from '../../protocol/schema.ts'
import { promised } from '../../world/promises.ts'
import { callApi } from '../api-call.ts'
import { CoordinatorCalls } from '../coordinator-calls.ts'
import { afterIndefinite, type Failure, failureOfCode, type Outcome } from '../outcomes.ts'
import type { Services } from '../services.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { type CommittedOffset, commitOffsets, fetchOffsets } from './committed-offsets.ts'
import { partitionsIn } from './member-metadata.ts'

/** The state of a group that does not exist. */
const DEAD = 'Dead'

/** A broker returns the second if the type of group is disabled. */
const absentCodes: readonly number[] = [errorCode.GROUP_ID_NOT_FOUND, errorCode.UNSUPPORTED_VERSION]

type NewApi = (typeof apis)['consumerGroupDescribe' | 'shareGroupDescribe']

/** A group as ListGroups returns it. */
export interface GroupListing {
  readonly groupId: string
  /** `Stable`, `Empty`, … An empty string if the broker does not report it. */
  readonly state: string
  /** Absent for a consumer group. */
  readonly type?: 'share'
}

export interface GroupDescription extends GroupListing {
  /** The name of the assignor. An empty string until one is chosen. */
  readonly assignor: string
  readonly members: readonly GroupMember[]
}

export interface GroupMember {
  readonly memberId: string
  /** The instance id of a static member. */
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly partitions: readonly TopicPartition[]
}

/** All groups, sorted by name. Fails if any broker does not return its groups. */
export function listGroups(services: Services): Promise<Outcome<readonly GroupListing[]>> {
  const { world, refresher, metadata, settings } = services
  return promised(world.promises, (done) => {
    refresher.refresh(() => {
      const nodes = [...metadata.nodes.keys()]
      const found = new Map<string, GroupListing>()
      let waiting = nodes.length
      let failed: Failure | undefined
      const answered = (failure: Failure | undefined, response: ListGroupsResponse | undefined): void => {
        failed ??= failure
        if (response !== undefined && response.errorCode !== errorCode.NONE) {
          failed ??= failureOfCode(response.errorCode, 'listing the groups', null)
        }
        for (const { groupId, groupState: state, groupType: type } of response?.groups ?? [])
          found.set(groupId, type === 'share' ? { groupId, state, type } : { groupId, state })
        if (--waiting > 0) return
        const groups = [...found.values()].sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
        done(undefined, failed ?? { kind: 'ok', value: groups })
      }
      const isFinal = ({ errorCode: code }: ListGroupsResponse): boolean =>
        code !== errorCode.COORDINATOR_LOAD_IN_PROGRESS && code !== errorCode.COORDINATOR_NOT_AVAILABLE
      const call = { api: apis.listGroups, body: {}, isFinal, timeoutMs: settings.defaultApiTimeoutMs }
      // If no broker is known, a request is sent anyway, so that its failure gives the reason.
      if (nodes.length === 0) waiting = nodes.push(services.connections.pickNode())
      for (const node of nodes) callApi(services, { ...call, pickNode: () => node }, answered)
    })
  })
}

/** Describes a group. As in Kafka, one that does not exist has the state `Dead` and no members. */
export function describeGroup(services: Services, groupId: string): Promise<Outcome<GroupDescription>> {
  const codesOf = ({ groups }: DescribeGroupsResponse): readonly number[] => groups.map((group) => group.errorCode)
  const call = { api: apis.describeGroups, body: { groups: [groupId] }, codesOf }
  return promised(services.world.promises, (done) => {
    new CoordinatorCalls(services, groupId).call(call, (failure, response) => {
      const group = response?.groups[0]
      if (group === undefined) return done(undefined, failure!)
      const { errorCode: code, errorMessage, groupState: state, protocolData: assignor } = group
      if (code !== errorCode.NONE && code !== errorCode.GROUP_ID_NOT_FOUND) {
        return done(undefined, failureOfCode(code, `describing the group ${groupId}`, errorMessage))
      }
      const members = group.members.map((member) => ({
        memberId: member.memberId,
        instanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        partitions: partitionsIn(member.memberAssignment) ?? [],
      }))
      const value = { groupId, state, assignor, members }
      // DescribeGroups reports the newer types of group as dead.
      if (state !== DEAD) return done(undefined, { kind: 'ok', value })
      describeNewGroup(services, groupId, 'consumer', (found) => done(undefined, found ?? { kind: 'ok', value }))
    })
  })
}

/** Describes a consumer group (KIP-848), or else a share group. Gives undefined if there is none, or the broker does not support them. */
function describeNewGroup(
  services: Services,
  groupId: string,
  type: 'consumer' | 'share',
  done: (group: Outcome<GroupDescription> | undefined) => void,
): void {
  const call = {
    api: (type === 'share' ? apis.shareGroupDescribe : apis.consumerGroupDescribe) as Api<
      NewApi['request'],
      NewApi['response']
    >,
    body: { groupIds: [groupId], includeAuthorizedOperations: false },
    codesOf: ({ groups }: Decoded<NewApi['response']>) => groups.map((group) => group.errorCode),
  }
  new CoordinatorCalls(services, groupId).call(call, (failure, response) => {
    // A missing response does not mean that the group does not exist.
    if (failure !== undefined && failure.error !== 'UNSUPPORTED_VERSION') return done(failure)
    const group = response?.groups[0]
    if (group === undefined || absentCodes.includes(group.errorCode))
      return type === 'share' ? done(undefined) : describeNewGroup(services, groupId, 'share', done)
    if (group.errorCode !== errorCode.NONE)
      return done(failureOfCode(group.errorCode, `describing the group ${groupId}`, group.errorMessage))
    const { groupState: state, assignorName: assignor } = group
    const members = group.members.map(({ memberId, clientId, clientHost, assignment, ...others }) => ({
      memberId,
      instanceId: 'instanceId' in others ? others.instanceId : null,
      clientId,
      clientHost,
      partitions: assignment.topicPartitions.flatMap(({ topicName: topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    }))
    done({ kind: 'ok', value: { groupId, state, assignor, members, ...(type === 'share' && { type }) } })
  })
}

/** All committed offsets of a group. */
export function committedOffsets(
  services: Services,
  groupId: string,
  requireStable = true,
): Promise<Outcome<readonly CommittedOffset[]>> {
  const { world, settings } = services
  return promised(world.promises, (done) => {
    const calls = new CoordinatorCalls(services, groupId)
    fetchOffsets(calls, groupId, requireStable ? 'all' : 'all-unstable', settings.defaultApiTimeoutMs, (outcome) =>
      done(undefined, outcome),
    )
  })
}

/** Sets offsets of a group. The broker refuses this if the group has members. */
export function setCommittedOffsets(
  services: Services,
  groupId: string,
  offsets: readonly CommittedOffset[],
): Promise<Outcome<readonly CommittedOffset[]>> {
  const { world, settings } = services
  const committer = { groupId, memberId: '', generation: -1, groupInstanceId: null }
  return promised(world.promises, (done) => {
    const calls = new CoordinatorCalls(services, groupId)
    commitOffsets(calls, committer, offsets, settings.defaultApiTimeoutMs, (outcome) => done(undefined, outcome))
  })
}

/** Deletes an empty group with all its offsets. */
export function deleteGroup(services: Services, groupId: string): Promise<Outcome<undefined>> {
  const codesOf = ({ results }: Decoded<typeof apis.deleteGroups.response>) => results.map((result) => result.errorCode)
  const call = { api: apis.deleteGroups, body: { groupsNames: [groupId] }, codesOf }
  return new CoordinatorCalls(services, groupId).ask(call, (response, isUnknown) => {
    const code = response.results[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR
    if (code === errorCode.NONE) return { kind: 'ok', value: undefined }
    const refused = failureOfCode(code, `deleting the group ${groupId}`, null)
    return isUnknown ? afterIndefinite(refused) : refused
  })
}
