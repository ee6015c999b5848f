/**
 * A network for one client, on which requests fail far more often than faults make them. A request is lost, loses its response, or
 * is refused with an error that Kafka may return for its API. A refused request never reaches the broker: ApiVersions is sent in its
 * place, so that the responses keep their order.
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import { joined } from '../../../protocol/bytes.ts'
import { errorAnswer } from '../../../protocol/error-answer.ts'
import { errorCode } from '../../../protocol/errors.ts'
import {
  correlationIdOf,
  decodeRequestBody,
  decodeRequestHeader,
  encodeRequest,
  encodeResponse,
} from '../../../protocol/headers.ts'
import { FRAME_BYTES_MAX, FrameReceiver } from '../../../wire/frame-receiver.ts'
import type { Address, Connection, ConnectionOwner, Network } from '../../../world/network.ts'
import type { Dice } from '../dice.ts'

type ErrorName = keyof typeof errorCode
type Mishap = ErrorName | 'lost-request' | 'lost-response'

const LENGTH_BYTES = 4
const ofLeader = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED'] as const
const ofCoordinator = ['NOT_COORDINATOR', 'COORDINATOR_LOAD_IN_PROGRESS'] as const
const ofGroup = [...ofCoordinator, 'GROUP_AUTHORIZATION_FAILED'] as const
const ofMember = [...ofGroup, 'UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS'] as const
const ofId = [...ofCoordinator, 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'] as const
const ofTransaction = [...ofId, 'PRODUCER_FENCED', 'INVALID_PRODUCER_ID_MAPPING'] as const

/** The requests of other APIs pass. */
const errors = new Map<Api | undefined, readonly ErrorName[]>([
  [apis.metadata, []],
  [apis.produce, [...ofLeader, 'NOT_ENOUGH_REPLICAS', 'UNKNOWN_PRODUCER_ID', 'INVALID_RECORD']],
  [apis.fetch, ['FETCH_SESSION_ID_NOT_FOUND', 'INVALID_FETCH_SESSION_EPOCH']],
  [apis.listOffsets, [...ofLeader, 'OFFSET_NOT_AVAILABLE']],
  [apis.deleteRecords, ofLeader],
  [apis.describeProducers, ofLeader],
  [apis.describeConfigs, ['TOPIC_AUTHORIZATION_FAILED']],
  [apis.findCoordinator, ['COORDINATOR_NOT_AVAILABLE']],
  [apis.joinGroup, [...ofGroup, 'UNKNOWN_MEMBER_ID', 'GROUP_MAX_SIZE_REACHED']],
  [apis.syncGroup, ofMember],
  [apis.heartbeat, ofMember],
  [apis.consumerGroupHeartbeat, [...ofGroup, 'UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH']],
  [apis.offsetCommit, [...ofGroup, 'UNKNOWN_MEMBER_ID']],
  [apis.offsetFetch, ofGroup],
  [apis.describeGroups, ofGroup],
  [apis.listGroups, ['COORDINATOR_LOAD_IN_PROGRESS']],
  [apis.initProducerId, [...ofCoordinator, 'CLUSTER_AUTHORIZATION_FAILED']],
  [apis.addPartitionsToTxn, ofTransaction],
  [apis.endTxn, ofTransaction],
  [apis.describeTransactions, ofId],
  [apis.listTransactions, ['COORDINATOR_LOAD_IN_PROGRESS']],
])

/** Half of the APIs fail. Some mishaps repeat for so long that a call times out. */
export function unreliableNetwork(network: Network, dice: Dice): Network {
  const coming = new Map([...errors.keys()].filter(() => dice.oneIn(2)).map((api) => [api, [] as Mishap[]]))
  const mishapOf = (api: Api | undefined): Mishap | undefined => {
    const queue = coming.get(api)
    if (queue?.length === 0 && dice.oneIn(3)) {
      const mishap = dice.pick<Mishap>(['lost-request', 'lost-response', ...errors.get(api)!])
      queue.push(...Array<Mishap>(dice.mostly(1, [5])).fill(mishap))
    }
    return queue?.pop()
  }
  return {
    listen: (...given) => network.listen(...given),
    ownName: (done) => network.ownName(done),
    connect: (address, owner) => connect(network, address, owner, mishapOf),
  }
}

/** The owner must send one request at a time. */
function connect(
  network: Network,
  address: Address,
  owner: ConnectionOwner,
  mishapOf: (api: Api | undefined) => Mishap | undefined,
): Connection {
  /** What the owner receives in place of a response, by correlation id. */
  const replacements = new Map<number, readonly Uint8Array[] | 'reset'>()
  const receiver = new FrameReceiver(FRAME_BYTES_MAX, (frame) => {
    const length = Uint8Array.of(frame.length >>> 24, frame.length >>> 16, frame.length >>> 8, frame.length)
    const parts = replacements.get(correlationIdOf(frame)) ?? [length, frame]
    if (parts === 'reset') reset()
    else deliver(owner, joined(parts))
  })
  const connection = network.connect(address, {
    connected: () => owner.connected(),
    receiveBuffer: () => receiver.receiveBuffer(),
    received: (count) => void receiver.received(count),
    writable: () => owner.writable(),
    ended: () => owner.ended(),
    closed: (error) => owner.closed(error),
  })
  const reset = (): void => {
    receiver.stop()
    connection.reset()
  }
  const send = (parts: readonly Uint8Array[]): boolean => {
    const frame = joined(parts).subarray(LENGTH_BYTES)
    const { api, apiVersion, correlationId, clientId, bodyStart } = decodeRequestHeader(frame)
    const mishap = mishapOf(api)
    if (mishap === undefined || api === undefined) return connection.send(parts)
    const request = decodeRequestBody(api, apiVersion, frame, bodyStart)
    const isLost = mishap === 'lost-request' || mishap === 'lost-response' || request['acks'] === 0
    replacements.set(
      correlationId,
      isLost
        ? 'reset'
        : encodeResponse(api, apiVersion, correlationId, errorAnswer(api, apiVersion, request, errorCode[mishap])),
    )
    return connection.send(
      mishap === 'lost-response' ? parts : [encodeRequest(apis.apiVersions, 0, correlationId, clientId, {})],
    )
  }
  return {
    remote: address,
    get unsentBytes() {
      return connection.unsentBytes
    },
    send,
    reset,
    pause: () => connection.pause(),
    resume: () => connection.resume(),
    end: () => connection.end(),
  }
}

function deliver(owner: ConnectionOwner, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length; ) {
    const buffer = owner.receiveBuffer()
    const piece = bytes.subarray(at, at + buffer.length)
    buffer.set(piece)
    at += piece.length
    owner.received(piece.length)
  }
}
