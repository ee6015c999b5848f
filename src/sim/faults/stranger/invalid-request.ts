/** A request that has the same outcome at a controller in any state, and that outcome. It is nearly always an error. */

import type { Api } from '../../../protocol/apis.ts'
import type { ErrorCode } from '../../../protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../../protocol/schema.ts'
import { type Uuid, uuidFromBytes } from '../../../protocol/uuid.ts'
import type { Address } from '../../../world/network.ts'

/** No plan has a node with this id. */
export const UNKNOWN_NODE = 77
export const UNKNOWN_PARTITION = 1_000_000
export const UNKNOWN_ID: Uuid = uuidFromBytes(new Uint8Array(16).fill(7))
export const OTHER_CLUSTER = 'b3RoZXItY2x1c3Rlci0wMQ'

/** What the sender knows when it builds a request. It may be outdated when the request arrives. */
export interface ClusterView {
  readonly clusterId: string
  /** The controller that receives the request, its quorum epoch, directory and address, and its newest snapshot. */
  readonly node: number
  readonly epoch: number
  readonly directoryId: Uuid | undefined
  readonly address: Address
  readonly snapshot: { readonly endOffset: number; readonly epoch: number } | undefined
  /** A partition with a leader that is not recovering, and the leader's broker epoch. */
  readonly partition: LedPartition | undefined
  readonly observer: Observer | undefined
}

/** A node that is not among the committed voters. */
export interface Observer {
  readonly voterId: number
  readonly voterDirectoryId: Uuid
}

export interface LedPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly leader: number
  readonly replicas: readonly number[]
  readonly brokerEpoch: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  /** A registered broker that is not the leader. */
  readonly other: { readonly brokerId: number; readonly brokerEpoch: number } | undefined
}

export interface StrangeRequest {
  readonly api: Api
  /** Returns undefined if the cluster has nothing that the request could refer to. */
  readonly body: (view: ClusterView) => object | undefined
}

export interface InvalidRequest extends StrangeRequest {
  readonly expected: ErrorCode
  /** Returns undefined if the response says that the controller did not get as far as the flaw. */
  readonly errorOf: (response: unknown) => number | undefined
}

/** Returns a function that defines requests of one API. */
export function requestsOf<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  errorOf: (response: Decoded<Response>) => number | undefined,
  inconclusive: readonly number[],
): (expected: ErrorCode, body: (view: ClusterView) => Encodable<Request> | undefined) => InvalidRequest {
  return (expected, body) => ({
    api,
    body,
    expected,
    errorOf: (response) => {
      const error = errorOf(response as Decoded<Response>)
      return error !== expected && error !== undefined && inconclusive.includes(error) ? undefined : error
    },
  })
}
