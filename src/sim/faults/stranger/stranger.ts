/**
 * A faulty node or administrator's tool of another implementation. It sends requests to a controller that samsa's own nodes
 * and clients never send, and reports the responses.
 */

import { decodeText } from '../../../broker/log/checkpoint-text.ts'
import { META_PROPERTIES } from '../../../broker/log/directory/file-names.ts'
import { parseMetaProperties } from '../../../broker/log/directory/meta-properties.ts'
import { parseSnapshotFileName } from '../../../broker/quorum/snapshots/snapshot-id.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Encodable, Message } from '../../../protocol/schema.ts'
import type { ClientSecurity } from '../../../wire/client-security.ts'
import { Peers } from '../../../wire/peers.ts'
import type { Address } from '../../../world/network.ts'
import type { World } from '../../../world/world.ts'
import type { SimulatedMachines } from '../../devices/simulated-machines.ts'
import { accessRequests } from './access-requests.ts'
import { brokerRequests } from './broker-requests.ts'
import type { ClusterView, InvalidRequest, LedPartition, Observer, StrangeRequest } from './invalid-request.ts'
import { quorumRequests } from './quorum-requests.ts'
import { settingRequests } from './setting-requests.ts'
import { topicRequests } from './topic-requests.ts'
import { voterRequests } from './voter-requests.ts'

export const STRANGER = { id: 997, hostName: 'stranger' } as const

export const peerRequests = { ...quorumRequests, ...brokerRequests }
export const adminRequests = { ...topicRequests, ...settingRequests, ...accessRequests }
export const invalidRequests = { ...peerRequests, ...adminRequests, ...voterRequests }

export type InvalidRequestName = keyof typeof invalidRequests

const TIMEOUT_MS = 1000

/** The response of a controller that got as far as the flaw of a request. */
export interface Rejection {
  readonly node: number
  readonly api: string
  readonly flaw: string
  readonly expected: number
  readonly error: number
}

export interface StrangerOptions {
  readonly machines: SimulatedMachines
  /** How it authenticates to a controller. */
  readonly security: ClientSecurity
  /** The address of a node's controller listener, if it has one. */
  readonly addressOf: (node: number) => Address | undefined
  /** The committed state of the partitions in a node's cluster whose leaders are not recovering. */
  readonly partitionsAt: (node: number) => readonly LedPartition[]
  readonly observerAt: (node: number) => Observer | undefined
  readonly onResponse: (rejection: Rejection) => void
}

export class Stranger {
  readonly #options: StrangerOptions
  #world: World | undefined

  constructor(options: StrangerOptions) {
    this.#options = options
  }

  /** Sends the requests on one connection, without retries. Does nothing if the node has no controller listener. */
  send(node: number, names: readonly InvalidRequestName[]): void {
    const { machines, security, addressOf, onResponse } = this.#options
    const address = addressOf(node)
    const view = address && this.#viewOf(node, address)
    if (address === undefined || view === undefined) return
    this.#world ??= machines.addNode(STRANGER).startProcess()
    const peers = new Peers({ world: this.#world, clientId: STRANGER.hostName, security, setupTimeoutMs: TIMEOUT_MS })
    let pending = 0
    for (const flaw of names) {
      const { api, body, expected, errorOf }: StrangeRequest & Partial<InvalidRequest> = invalidRequests[flaw]
      const request = body(view) as Encodable<Message> | undefined
      if (request === undefined) continue
      pending++
      peers.request(
        address,
        api,
        () => request,
        TIMEOUT_MS,
        (_failure, response) => {
          const error = response === undefined ? undefined : errorOf?.(response)
          if (error !== undefined && expected !== undefined) onResponse({ node, api: api.name, flaw, expected, error })
          if (--pending === 0) peers.close()
        },
      )
    }
  }

  #viewOf(node: number, address: Address): ClusterView | undefined {
    const { disk } = this.#options.machines.node(node)
    const properties = parseMetaProperties(disk.look('', META_PROPERTIES) ?? new Uint8Array(0))
    if (typeof properties === 'string') return undefined
    const state = decodeText(disk.look(METADATA_PARTITION, 'quorum-state') ?? new Uint8Array(0)) ?? ''
    const epoch = Number(/"leaderEpoch":(\d{1,9})\b/.exec(state)?.[1] ?? 0)
    const snapshots = disk.filesIn(METADATA_PARTITION).flatMap(({ name }) => parseSnapshotFileName(name) ?? [])
    const partition = this.#options.partitionsAt(node).at(-1)
    const { clusterId, directoryId } = properties
    const observer = this.#options.observerAt(node)
    return { clusterId, node, epoch, directoryId, address, observer, snapshot: snapshots.at(-1), partition }
  }
}
